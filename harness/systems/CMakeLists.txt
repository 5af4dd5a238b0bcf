# What systems are made with.
clew_library(clew_system_tools
  SOURCES
    attached_system.cpp
    description_format.cpp
    existing_cluster.cpp
    features.cpp
    go_alarms.cpp
    group_survey.cpp
    large_value.cpp
    leftovers.cpp
    log_fields.cpp
    node_http.cpp
    read_modify_write.cpp
    readiness.cpp
    runtime_alarms.cpp
    servers.cpp
    setup_command.cpp
    stacks.cpp
    stored_value.cpp
    txn_parts.cpp
    txn_steps.cpp
    access.cpp
    client_connection.cpp complaint.cpp
  USES clew_net clew_node clew_secrets
  PRIVATE nlohmann_json::nlohmann_json)
# Their `Kind` is an operation's, that of servers.cpp a server's.
set_source_files_properties(servers.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

foreach(folder fetch images external described compose etcd sql consul galera kubernetes nats redis rethinkdb tidb zookeeper)
  add_subdirectory(${folder})
endforeach()
target_link_libraries(clew_systems INTERFACE clew_etcd)
