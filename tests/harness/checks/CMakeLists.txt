clew_test(clew_checks_tests UNIT
  SOURCES crashes_test.cpp equal_members_test.cpp one_leader_test.cpp replicas_test.cpp server_health_test.cpp
    state_watch_test.cpp
    ${PROJECT_SOURCE_DIR}/tests/support/loopback_cluster.cpp ${PROJECT_SOURCE_DIR}/tests/support/timeline.cpp
  LIBS clew_checks clew_faults)
