clew_test(clew_systems_tests
  UNIT
    base64_test.cpp client_check_test.cpp close_delimited_test.cpp consul_client_test.cpp consul_errors_test.cpp
    described_features_test.cpp described_test.cpp described_version_test.cpp etcd_api_checks_test.cpp
    etcd_client_test.cpp etcd_errors_test.cpp etcd_grpc_client_test.cpp etcd_log_test.cpp etcd_watch_test.cpp
    external_client_test.cpp galera_test.cpp http_test.cpp kubernetes_client_test.cpp kubernetes_deadline_test.cpp
    leftovers_test.cpp nats_client_test.cpp protocol_error_test.cpp redirect_test.cpp redis_client_test.cpp
    rejoining_member_test.cpp rethinkdb_client_test.cpp servers_test.cpp setup_command_test.cpp sql_client_test.cpp
    sql_systems_test.cpp stored_value_test.cpp transactions_test.cpp transfer_check_test.cpp wire_test.cpp zookeeper_client_test.cpp
  WHOLE
    assertion_file_test.cpp consul_test.cpp etcd_test.cpp loopback_cluster_test.cpp readiness_test.cpp redis_test.cpp
  LIBS clew_described clew_faults clew_oracles_all clew_run clew_systems clew_transactions OpenSSL::SSL)
