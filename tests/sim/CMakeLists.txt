add_custom_target(simulator)  # For tests in virtual time. Where it builds nothing, they run in real time.
if(NOT CMAKE_SYSTEM_PROCESSOR MATCHES "^(x86_64|amd64|AMD64)$" OR CLEW_SANITIZE)
  return()
endif()

clew_program(clew-simulate SOURCES simulate_main.cpp USES clew_sim)
add_dependencies(simulator clew-simulate)
clew_program(clew-guest SOURCES guest_main.cpp USES Threads::Threads)
fast_code(clew-guest)

clew_python_test(Simulator simulator_test.py RUNS clew clew-guest clew-simulate)
clew_python_test(Portable portable_test.py RUNS clew)
clew_python_test(KnownIssues known_issues_test.py RUNS clew)
clew_python_test(Diagram diagram_test.py RUNS clew)
clew_python_test(VerifyFix verify_fix_test.py RUNS clew)
clew_python_test(Differential differential_test.py RUNS clew clew-disk clew-simulate)
clew_python_test(Election election_test.py RUNS clew)
clew_python_test(MachineModel machine_model_test.py RUNS clew clew-disk)
clew_python_test(Explore explore_test.py RUNS clew clew-subjects)
