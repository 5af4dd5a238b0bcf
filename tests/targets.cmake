# The functions that the CMakeLists.txt of each test folder calls. suites.toml says when and how each test runs.

# clew_test(NAME [NO_SUPPORT] UNIT files... WHOLE files... LIBS libraries... RUNS [MACRO=]targets...)
#   UNIT   tests that need only a processor. They also run under the sanitizers.
#   WHOLE  tests that start clew, servers or namespaces.
#   RUNS   the programs that they start. MACRO is defined as the program's path.
function(clew_test name)
  cmake_parse_arguments(ARG "NO_SUPPORT" "" "UNIT;WHOLE;LIBS;RUNS" ${ARGN})
  _clew_batchable(sources ${ARG_UNIT} ${ARG_WHOLE})
  add_executable(${name} ${sources})
  clew_batch_sources(${name} 24)
  target_compile_definitions(${name} PRIVATE CLEW_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
  target_link_libraries(${name} PRIVATE ${ARG_LIBS} clew_test_main)
  if(NOT ARG_NO_SUPPORT)
    target_link_libraries(${name} PRIVATE clew_test_support)
  endif()
  foreach(program ${ARG_RUNS})
    if(program MATCHES "(.+)=(.+)")
      set(program ${CMAKE_MATCH_2})
      target_compile_definitions(${name} PRIVATE ${CMAKE_MATCH_1}="$<TARGET_FILE:${program}>")
    endif()
    add_dependencies(${name} ${program})
  endforeach()
  _clew_describe(gtest ${name} $<TARGET_FILE:${name}> ${name} "${ARG_UNIT}" "${ARG_WHOLE}")
endfunction()

# clew_python_test(GROUP FILE RUNS targets...): each unittest of FILE, as GROUP.Class.name. It costs no compilation.
function(clew_python_test group file)
  cmake_parse_arguments(ARG "" "" "RUNS" ${ARGN})
  _clew_describe(unittest ${group} ${CMAKE_CURRENT_SOURCE_DIR}/${file} "${ARG_RUNS}" "" "")
endfunction()

# clew_script_test(NAME SCRIPT arguments... RUNS targets...): one test. It skips with "skipped: WHY" and exit code 77.
function(clew_script_test name)
  cmake_parse_arguments(ARG "" "" "RUNS" ${ARGN})
  _clew_describe(script ${name} "${CMAKE_CURRENT_SOURCE_DIR}/${ARG_UNPARSED_ARGUMENTS}" "${ARG_RUNS}" "" "")
endfunction()

# clew_tool(NAME SOURCES files... LIBS libraries...): a benchmark or fuzz driver, built by its name or as part of `tools`.
add_custom_target(tools)
function(clew_tool name)
  cmake_parse_arguments(ARG "" "" "SOURCES;LIBS" ${ARGN})
  add_executable(${name} EXCLUDE_FROM_ALL ${ARG_SOURCES})
  target_link_libraries(${name} PRIVATE ${ARG_LIBS})
  add_dependencies(tools ${name})
endfunction()

# Test files instantiate the same templates, so batches halve their compile time. Their private names would clash
# there, so a copy of each gets a namespace of its own.
function(_clew_batchable result)
  foreach(source ${ARGN})
    if(CLEW_UNITY)
      get_filename_component(path ${source} ABSOLUTE)
      string(MAKE_C_IDENTIFIER "in_${source}" space)
      set(source ${CMAKE_CURRENT_BINARY_DIR}/${space}.cpp)
      add_custom_command(OUTPUT ${source} DEPENDS ${path} VERBATIM
        COMMAND sed -e "1i#line 1 \"${path}\"" -e "s/^namespace {$/namespace ${space} {/" ${path} > ${source})
    endif()
    list(APPEND sources ${source})
  endforeach()
  set(${result} ${sources} PARENT_SCOPE)
endfunction()

# A line of programs.tsv, which runner/catalog.py reads.
function(_clew_describe kind name command targets unit whole)
  set_property(GLOBAL APPEND_STRING PROPERTY CLEW_TEST_PROGRAMS
    "${kind}\t${name}\t${CMAKE_CURRENT_SOURCE_DIR}\t${command}\t${targets}\t${unit}\t${whole}\n")
endfunction()

# The absolute path of each source of each target, a line each.
function(_clew_list_sources result)
  clew_targets_below(targets ${PROJECT_SOURCE_DIR})
  foreach(target ${targets})
    get_target_property(folder ${target} SOURCE_DIR)
    get_target_property(sources ${target} SOURCES)
    list(FILTER sources INCLUDE REGEX "\\.cpp$")
    list(TRANSFORM sources PREPEND ${folder}/ REGEX "^[^/]")
    list(APPEND all ${sources})
  endforeach()
  list(JOIN all "\n" ${result})
  return(PROPAGATE ${result})
endfunction()

# ctest asks the catalog at each start, so it knows exactly the tests that the programs have.
function(register_tests_with_ctest)
  get_property(programs GLOBAL PROPERTY CLEW_TEST_PROGRAMS)
  file(GENERATE OUTPUT programs.tsv CONTENT "${programs}")
  _clew_list_sources(sources)
  file(GENERATE OUTPUT sources.txt CONTENT "${sources}")
  file(CONFIGURE OUTPUT catalog.cmake @ONLY CONTENT [[
execute_process(COMMAND "@Python3_EXECUTABLE@" -B "@CMAKE_CURRENT_SOURCE_DIR@/runner/catalog.py" ctest "@PROJECT_BINARY_DIR@"
  OUTPUT_VARIABLE tests COMMAND_ERROR_IS_FATAL ANY)
cmake_language(EVAL CODE "${tests}")
]])
  set_property(DIRECTORY PROPERTY TEST_INCLUDE_FILES ${CMAKE_CURRENT_BINARY_DIR}/catalog.cmake)
endfunction()
