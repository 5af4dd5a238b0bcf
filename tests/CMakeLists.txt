find_package(GTest REQUIRED)
include(GoogleTest)
add_compile_options(-Wno-deprecated-declarations)  # Tests also use the interfaces as older plug-ins do.

# Tests that need no other machine part than a processor: they also run under the sanitizers.
add_custom_target(unit_tests)

# The libraries below the plug-ins.
add_library(clew_base INTERFACE)
target_link_libraries(clew_base INTERFACE clew_external_client clew_lab clew_net_all clew_store clew_system_tools)

# clew_test(name SOURCES... LIBS libraries... [UNIT]): one executable of tests, each found by ctest.
# Without UNIT they run clusters and the like: one at a time, from the start on, beside the others.
function(clew_test name)
  cmake_parse_arguments(ARG "UNIT" "" "SOURCES;LIBS" ${ARGN})
  set(how LABELS whole RESOURCE_LOCK cluster COST 100)
  if(ARG_UNIT)
    set(how LABELS unit)
    add_dependencies(unit_tests ${name})
  endif()
  add_executable(${name} ${ARG_SOURCES})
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
