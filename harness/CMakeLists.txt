add_library(clew_harness STATIC
  atomic_file.cpp
  cluster.cpp
  cpu_wait.cpp
  event_reader.cpp
  fault_record.cpp
  generator.cpp
  history.cpp
  history_file.cpp
  huge_pages.cpp
  input.cpp
  member_state.cpp
  nearest.cpp
  net/base64.cpp
  net/byte_stream.cpp
  net/dial.cpp
  net/http.cpp
  net/http_server.cpp
  net/relay.cpp
  net/scram.cpp
  net/wire.cpp
  network.cpp
  op.cpp
  options.cpp
  priority.cpp
  promise.cpp
  read_limits.cpp
  regular_file.cpp
  run/cpu_wait_watch.cpp
  run/recorder.cpp
  run/runner.cpp
  run/setup.cpp
  store.cpp
  system.cpp
  systems/large_value.cpp
  value.cpp
  value_json.cpp
  verbs.cpp
)
target_link_libraries(clew_harness PUBLIC Threads::Threads PRIVATE nlohmann_json::nlohmann_json
  simdjson::simdjson ZLIB::ZLIB OpenSSL::SSL OpenSSL::Crypto)
joined_code(clew_harness)
fast_code(clew_harness)

include(node/node.cmake)
include(lab/lab.cmake)
include(ssh/ssh.cmake)
include(systems/systems.cmake)
