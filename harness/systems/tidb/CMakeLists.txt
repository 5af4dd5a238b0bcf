clew_library(clew_systems PLUGINS
  SOURCES pd_client.cpp regions.cpp tidb.cpp tidb_cluster.cpp tidb_mode.cpp tiup.cpp
  USES clew_etcd)
