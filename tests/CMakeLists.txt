find_package(GTest REQUIRED)
include(GoogleTest)
add_compile_options(-Wno-deprecated-declarations)  # Tests also use the interfaces as older plug-ins do.

# Tests that need no other machine part than a processor: they also run under the sanitizers.
add_custom_target(unit_tests)

# The libraries below the plug-ins.
add_library(clew_base INTERFACE)
target_link_libraries(clew_base INTERFACE clew_external_client clew_lab clew_net_all clew_store clew_system_tools)

# Test files instantiate the same templates, so batches halve their compile time. Their private names would clash
# there; a copy of each gets a namespace of its own. Files of another shape are compiled alone.
function(batch_test_sources result target)
  foreach(source ${ARGN})
    get_filename_component(path ${source} ABSOLUTE)
    get_filename_component(stem ${source} NAME_WE)
    file(READ ${path} text)
    string(REGEX MATCHALL "\nnamespace [a-z_]* ?{" spaces "${text}")
    list(LENGTH spaces count)
    if(CLEW_UNITY AND count EQUAL 2 AND NOT text MATCHES "return clew::"
       AND text MATCHES "\nnamespace clew {\nnamespace {\n.*}  // namespace\n}  // namespace clew\n$")
      set(source ${CMAKE_CURRENT_BINARY_DIR}/${target}_${stem}.cpp)
      add_custom_command(OUTPUT ${source} DEPENDS ${path} VERBATIM
        COMMAND sed -e "1i#line 1 \"${path}\"" -e "s/^namespace {$/namespace ${stem} {/" ${path} > ${source})
    else()
      set_source_files_properties(${source} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
    endif()
    list(APPEND sources ${source})
  endforeach()
  set(${result} ${sources} PARENT_SCOPE)
endfunction()

# clew_test(name SOURCES... LIBS libraries... [UNIT]): one executable of tests, each found by ctest.
# Without UNIT they run clusters and the like: one at a time, from the start on, beside the others.
function(clew_test name)
  cmake_parse_arguments(ARG "UNIT" "" "SOURCES;LIBS" ${ARGN})
  set(how LABELS whole RESOURCE_LOCK cluster COST 100)
  if(ARG_UNIT)
    set(how LABELS unit)
    add_dependencies(unit_tests ${name})
  endif()
  batch_test_sources(sources ${name} ${ARG_SOURCES})
  add_executable(${name} ${sources})
  set_target_properties(${name} PROPERTIES UNITY_BUILD ${CLEW_UNITY})
  target_compile_definitions(${name} PRIVATE CLEW_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
  target_link_libraries(${name} PRIVATE ${ARG_LIBS} GTest::gtest_main)
  gtest_discover_tests(${name} PROPERTIES TIMEOUT 600 ${how} DISCOVERY_TIMEOUT 60)
endfunction()

foreach(folder subjects harness sim checkers nemesis workloads reports cli library docs package bench)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/CMakeLists.txt)
    add_subdirectory(${folder})
  endif()
endforeach()

clew_test(clew_tidy_tests UNIT SOURCES tidy_test.cpp LIBS Threads::Threads)
