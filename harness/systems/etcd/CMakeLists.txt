clew_library(clew_etcd PLUGINS
  SOURCES
    etcd.cpp
    etcd_client.cpp
    etcd_directory_client.cpp
    etcd_errors.cpp
    etcd_api_checks.cpp etcd_api_session.cpp etcd_watch_checks.cpp
    etcd_expiry.cpp
    etcd_grpc_client.cpp
    etcd_known_bugs.cpp
    etcd_limits.cpp
    etcd_log.cpp
    etcd_protobuf.cpp
    etcd_settings.cpp
    etcd_upkeep.cpp
    etcd_versions.cpp
    etcd_auth.cpp
    etcd_query.cpp
    etcd_watch.cpp
  USES clew_system_tools
  PRIVATE nlohmann_json::nlohmann_json)
