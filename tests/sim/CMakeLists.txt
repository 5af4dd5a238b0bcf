if(NOT CMAKE_SYSTEM_PROCESSOR MATCHES "^(x86_64|amd64|AMD64)$" OR CLEW_SANITIZE)
  return()
endif()

clew_program(clew-simulate SOURCES simulate_main.cpp USES clew_sim)
clew_program(clew-guest SOURCES guest_main.cpp USES Threads::Threads)
fast_code(clew-guest)

# A simulation does not care how busy the machine is, so these run beside the real clusters.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
foreach(suite Calls Guests Isolation Replay Faults Bugs Systems Ending)
  add_test(NAME Simulator.${suite}
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/simulator_test.py ${suite})
  set_tests_properties(Simulator.${suite} PROPERTIES
    TIMEOUT 900 SKIP_RETURN_CODE 77 LABELS whole ENVIRONMENT CLEW_BINARY=${PROJECT_BINARY_DIR}/clew)
endforeach()
foreach(suite Findings Shards Options)
  add_test(NAME Explore.${suite}
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/explore_test.py ${suite})
  set_tests_properties(Explore.${suite} PROPERTIES
    TIMEOUT 900 SKIP_RETURN_CODE 77 LABELS whole ENVIRONMENT CLEW_BINARY=${PROJECT_BINARY_DIR}/clew)
endforeach()
