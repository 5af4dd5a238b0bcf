# What needs no server of a third party: the HTTP client, the cluster that tests run on.
clew_test(clew_http_tests UNIT
  SOURCES base64_test.cpp http_test.cpp wire_test.cpp
    ${PROJECT_SOURCE_DIR}/tests/support/http_server.cpp
  LIBS clew_base OpenSSL::SSL)
clew_test(clew_servers_tests UNIT
  SOURCES servers_test.cpp ${PROJECT_SOURCE_DIR}/tests/support/http_server.cpp
  LIBS clew_base)
clew_test(clew_described_tests UNIT
  SOURCES described_test.cpp described_version_test.cpp redirect_test.cpp
    close_delimited_test.cpp described_features_test.cpp ${PROJECT_SOURCE_DIR}/tests/support/http_server.cpp
  LIBS clew_described)
clew_test(clew_loopback_tests
  SOURCES assertion_file_test.cpp loopback_cluster_test.cpp readiness_test.cpp
    ${PROJECT_SOURCE_DIR}/tests/support/loopback_cluster.cpp
  LIBS clew_base)
clew_test(clew_etcd_client_tests UNIT
  SOURCES etcd_client_test.cpp etcd_errors_test.cpp etcd_grpc_client_test.cpp etcd_log_test.cpp
    etcd_api_checks_test.cpp etcd_watch_test.cpp
    ${PROJECT_SOURCE_DIR}/tests/support/http_server.cpp
  LIBS clew_systems clew_base)
clew_test(clew_external_client_tests UNIT
  SOURCES client_check_test.cpp external_client_test.cpp
  LIBS clew_base)
clew_test(clew_consul_client_tests UNIT
  SOURCES consul_client_test.cpp consul_errors_test.cpp
    ${PROJECT_SOURCE_DIR}/tests/support/http_server.cpp
  LIBS clew_systems clew_base)
clew_test(clew_kubernetes_client_tests UNIT
  SOURCES kubernetes_client_test.cpp kubernetes_deadline_test.cpp
    ${PROJECT_SOURCE_DIR}/tests/support/http_server.cpp
  LIBS clew_systems clew_base)
clew_test(clew_scripted_client_tests UNIT
  SOURCES nats_client_test.cpp redis_client_test.cpp stored_value_test.cpp zookeeper_client_test.cpp
  LIBS clew_systems clew_base)
clew_test(clew_rethinkdb_client_tests UNIT
  SOURCES rethinkdb_client_test.cpp
  LIBS clew_systems clew_base)
clew_test(clew_sql_client_tests UNIT
  SOURCES galera_test.cpp sql_client_test.cpp ${PROJECT_SOURCE_DIR}/tests/support/loopback_cluster.cpp
  LIBS clew_systems clew_base)
clew_test(clew_existing_tests UNIT
  SOURCES leftovers_test.cpp protocol_error_test.cpp sql_systems_test.cpp
    ${PROJECT_SOURCE_DIR}/tests/support/http_server.cpp
  LIBS clew_systems clew_described clew_base)
clew_test(clew_declared_isolation_tests UNIT
  SOURCES transactions_test.cpp
  LIBS clew_systems clew_described clew_faults clew_oracles_all clew_transactions clew_base)
clew_test(clew_rejoining_member_tests UNIT
  SOURCES rejoining_member_test.cpp transfer_check_test.cpp
    ${PROJECT_SOURCE_DIR}/tests/support/loopback_cluster.cpp
  LIBS clew_faults clew_oracles clew_run clew_schedule clew_base)

# Real servers.
clew_test(clew_etcd_tests
  SOURCES etcd_test.cpp ${PROJECT_SOURCE_DIR}/tests/support/loopback_cluster.cpp
  LIBS clew_systems clew_base nlohmann_json::nlohmann_json)
clew_test(clew_other_systems_tests
  SOURCES consul_test.cpp redis_test.cpp ${PROJECT_SOURCE_DIR}/tests/support/loopback_cluster.cpp
  LIBS clew_systems clew_base)
