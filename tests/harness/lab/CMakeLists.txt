clew_test(clew_process_tests SOURCES process_test.cpp LIBS clew_base)
clew_test(clew_lab_tests
  SOURCES
    capabilities_test.cpp capture_test.cpp client_in_lab_test.cpp fuse_disk_test.cpp lab_test.cpp sandbox_test.cpp
    remedies_test.cpp retransmissions_test.cpp severed_connection_test.cpp switch_test.cpp
  LIBS clew_base)
add_dependencies(clew_lab_tests clew-disk)
