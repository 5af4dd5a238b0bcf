# Small servers of our own that are put to the test.
add_subdirectory(raft)

# clew with them: `build/release/clew-subjects test raft --bug M4`.
clew_program(clew-subjects SOURCES ${PROJECT_SOURCE_DIR}/harness/commands/main.cpp quorum_store.cpp
  USES clew_plugins clew_raft_system)
add_dependencies(clew-subjects clew-disk)

# A store on a Raft library that we did not write, defined by TOML alone.
add_test(NAME Subjects.HashicorpRaftStoreIsLinearizable
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/hashicorp/run-test ${PROJECT_BINARY_DIR}/clew ${CMAKE_CURRENT_BINARY_DIR}/hashicorp)
set_tests_properties(Subjects.HashicorpRaftStoreIsLinearizable PROPERTIES
  TIMEOUT 600 LABELS whole RESOURCE_LOCK cluster COST 100 SKIP_RETURN_CODE 77)

add_test(NAME Subjects.MinimizeKeepsItsResultAtCtrlC
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/minimize-test $<TARGET_FILE:clew-subjects>)
set_tests_properties(Subjects.MinimizeKeepsItsResultAtCtrlC PROPERTIES
  TIMEOUT 400 LABELS whole RESOURCE_LOCK cluster SKIP_RETURN_CODE 77)

add_dependencies(clew-subjects clew-verify)
add_test(NAME Subjects.CertifyResumesCollectsAndVerifies
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/certify_test.py $<TARGET_FILE:clew-subjects>)
set_tests_properties(Subjects.CertifyResumesCollectsAndVerifies PROPERTIES
  TIMEOUT 600 LABELS whole RESOURCE_LOCK cluster SKIP_RETURN_CODE 77)
