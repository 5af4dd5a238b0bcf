# What systems are made with; most of its time goes by while it waits. Static libraries may need each other.
add_library(clew_system_tools STATIC
  ${CMAKE_CURRENT_LIST_DIR}/attached_system.cpp
  ${CMAKE_CURRENT_LIST_DIR}/client_check.cpp
  ${CMAKE_CURRENT_LIST_DIR}/client_log.cpp
  ${CMAKE_CURRENT_LIST_DIR}/client_program.cpp
  ${CMAKE_CURRENT_LIST_DIR}/conda_package.cpp
  ${CMAKE_CURRENT_LIST_DIR}/debian_package.cpp
  ${CMAKE_CURRENT_LIST_DIR}/existing_cluster.cpp
  ${CMAKE_CURRENT_LIST_DIR}/external_client.cpp
  ${CMAKE_CURRENT_LIST_DIR}/fetched.cpp
  ${CMAKE_CURRENT_LIST_DIR}/go_alarms.cpp
  ${CMAKE_CURRENT_LIST_DIR}/go_module.cpp
  ${CMAKE_CURRENT_LIST_DIR}/node_http.cpp
  ${CMAKE_CURRENT_LIST_DIR}/redis_connection.cpp
  ${CMAKE_CURRENT_LIST_DIR}/read_modify_write.cpp
  ${CMAKE_CURRENT_LIST_DIR}/readiness.cpp
  ${CMAKE_CURRENT_LIST_DIR}/servers.cpp
  ${CMAKE_CURRENT_LIST_DIR}/stored_value.cpp
  ${CMAKE_CURRENT_LIST_DIR}/txn_parts.cpp
  ${CMAKE_CURRENT_LIST_DIR}/wheel.cpp
  ${CMAKE_CURRENT_LIST_DIR}/../net/grpc.cpp
)
target_link_libraries(clew_system_tools PUBLIC clew_harness PRIVATE nlohmann_json::nlohmann_json nghttp2)
target_link_libraries(clew_harness INTERFACE clew_system_tools)
joined_code(clew_system_tools)

# Their `Kind` is an operation's, that of servers.cpp a server's.
set_source_files_properties(${CMAKE_CURRENT_LIST_DIR}/read_modify_write.cpp ${CMAKE_CURRENT_LIST_DIR}/txn_parts.cpp
  TARGET_DIRECTORY clew_harness PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

# By itself: the first test of most people needs no other.
add_library(clew_etcd OBJECT
  ${CMAKE_CURRENT_LIST_DIR}/etcd.cpp
  ${CMAKE_CURRENT_LIST_DIR}/etcd_client.cpp
  ${CMAKE_CURRENT_LIST_DIR}/etcd_errors.cpp
  ${CMAKE_CURRENT_LIST_DIR}/etcd_grpc_client.cpp
  ${CMAKE_CURRENT_LIST_DIR}/etcd_log.cpp
  ${CMAKE_CURRENT_LIST_DIR}/etcd_upkeep.cpp
  ${CMAKE_CURRENT_LIST_DIR}/etcd_versions.cpp
)
target_link_libraries(clew_etcd PUBLIC clew_harness PRIVATE nlohmann_json::nlohmann_json)
joined_code(clew_etcd)

add_library(clew_systems OBJECT
  ${CMAKE_CURRENT_LIST_DIR}/consul.cpp
  ${CMAKE_CURRENT_LIST_DIR}/consul_client.cpp
  ${CMAKE_CURRENT_LIST_DIR}/consul_errors.cpp
  ${CMAKE_CURRENT_LIST_DIR}/nats.cpp
  ${CMAKE_CURRENT_LIST_DIR}/nats_client.cpp
  ${CMAKE_CURRENT_LIST_DIR}/nats_connection.cpp
  ${CMAKE_CURRENT_LIST_DIR}/nats_errors.cpp
  ${CMAKE_CURRENT_LIST_DIR}/galera.cpp
  ${CMAKE_CURRENT_LIST_DIR}/galera_client.cpp
  ${CMAKE_CURRENT_LIST_DIR}/kubernetes.cpp
  ${CMAKE_CURRENT_LIST_DIR}/kubernetes_client.cpp
  ${CMAKE_CURRENT_LIST_DIR}/kubernetes_deadline.cpp
  ${CMAKE_CURRENT_LIST_DIR}/kubernetes_errors.cpp
  ${CMAKE_CURRENT_LIST_DIR}/kubernetes_versions.cpp
  ${CMAKE_CURRENT_LIST_DIR}/mysql_connection.cpp
  ${CMAKE_CURRENT_LIST_DIR}/redis.cpp
  ${CMAKE_CURRENT_LIST_DIR}/redis_client.cpp
  ${CMAKE_CURRENT_LIST_DIR}/redis_errors.cpp
  ${CMAKE_CURRENT_LIST_DIR}/rethinkdb.cpp
  ${CMAKE_CURRENT_LIST_DIR}/rethinkdb_client.cpp
  ${CMAKE_CURRENT_LIST_DIR}/rethinkdb_connection.cpp
  ${CMAKE_CURRENT_LIST_DIR}/rethinkdb_errors.cpp
  ${CMAKE_CURRENT_LIST_DIR}/rethinkdb_terms.cpp
  ${CMAKE_CURRENT_LIST_DIR}/sql_client.cpp
  ${CMAKE_CURRENT_LIST_DIR}/sql_errors.cpp
  ${CMAKE_CURRENT_LIST_DIR}/tidb.cpp
  ${CMAKE_CURRENT_LIST_DIR}/zookeeper.cpp
  ${CMAKE_CURRENT_LIST_DIR}/zookeeper_client.cpp
  ${CMAKE_CURRENT_LIST_DIR}/zookeeper_connection.cpp
  ${CMAKE_CURRENT_LIST_DIR}/zookeeper_errors.cpp
)
target_link_libraries(clew_systems PUBLIC clew_harness PRIVATE nlohmann_json::nlohmann_json OpenSSL::Crypto
  INTERFACE clew_etcd $<TARGET_OBJECTS:clew_etcd>)
joined_code(clew_systems)

include(${CMAKE_CURRENT_LIST_DIR}/described/described.cmake)
