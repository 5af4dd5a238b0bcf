clew_test(clew_raft_traffic_tests UNIT SOURCES raft_traffic_test.cpp
  LIBS clew_raft_safety clew_raft_traffic nlohmann_json::nlohmann_json)
