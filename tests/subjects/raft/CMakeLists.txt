add_library(clew_raft STATIC
  codec.cpp
  consensus.cpp
  http_request.cpp
  journal.cpp
  log.cpp
  peer_link.cpp
  replica.cpp
  server.cpp
  socket.cpp
  store.cpp
)
target_link_libraries(clew_raft PRIVATE ZLIB::ZLIB)
fast_code(clew_raft)
add_executable(clew-raft main.cpp)
target_link_libraries(clew-raft PRIVATE clew_raft)

# What clew needs to test it.
add_library(clew_raft_system OBJECT raft_system.cpp)
target_compile_definitions(clew_raft_system PRIVATE CLEW_RAFT_BINARY="$<TARGET_FILE:clew-raft>")
target_link_libraries(clew_raft_system PUBLIC clew_base PRIVATE nlohmann_json::nlohmann_json)
add_dependencies(clew_raft_system clew-raft)

clew_test(clew_raft_tests UNIT
  SOURCES consensus_test.cpp journal_test.cpp random_run.cpp schedules_test.cpp simulated_cluster.cpp simulation_test.cpp
    message_rules_test.cpp
  LIBS clew_raft clew_raft_safety clew_schedule clew_models clew_oracles)
fast_code(clew_raft_tests)

clew_test(clew_raft_cluster_tests SOURCES cluster_test.cpp LIBS clew_base)
target_compile_definitions(clew_raft_cluster_tests PRIVATE
  CLEW_SUBJECTS_BINARY="$<TARGET_FILE:clew-subjects>")
add_dependencies(clew_raft_cluster_tests clew-subjects)
