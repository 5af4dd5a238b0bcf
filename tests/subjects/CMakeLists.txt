# Small servers of our own that are put to the test.
add_subdirectory(raft)
clew_library(clew_quorum_store PLUGINS SOURCES quorum_store.cpp USES clew_base)

# clew with them: `build/release/clew-subjects test raft --bug M4`.
clew_program(clew-subjects USES clew_main clew_plugins clew_quorum_store clew_raft_system)
add_dependencies(clew-subjects clew-disk clew-verify)

# A store on a Raft library that we did not write, defined by TOML alone.
clew_script_test(Subjects.HashicorpRaftStoreIsLinearizable
  hashicorp/run-test $<TARGET_FILE:clew> ${CMAKE_CURRENT_BINARY_DIR}/hashicorp RUNS clew)

clew_script_test(Subjects.MinimizeKeepsItsResultAtCtrlC minimize-test $<TARGET_FILE:clew-subjects> RUNS clew-subjects)
clew_python_test(MissingMechanisms missing_mechanisms_test.py RUNS clew clew-subjects)
clew_python_test(Experiments experiments_test.py RUNS clew clew-subjects)
clew_python_test(Certify certify_test.py RUNS clew clew-subjects)
