clew_library(clew_workloads PLUGINS
  SOURCES
    at_each_node.cpp directory_client.cpp
    directory_load.cpp
    expiry_load.cpp
    families.cpp
    fit.cpp
    mixed_load.cpp
    query_load.cpp
    register.cpp
    register_canaries.cpp
    register_load.cpp
    unusual_keys.cpp
    unusual_values.cpp
  LATER
    append.cpp
    bank.cpp
    config.cpp
    counter.cpp
    discovery.cpp
    election.cpp
    fixed_keys.cpp
    lock.cpp
    log.cpp
    queue.cpp
    replayed_reads.cpp
    set.cpp
    total_queue.cpp
    txn_load.cpp
    txn_workloads.cpp
    watch.cpp
    write_skew.cpp
  USES clew_checkers clew_directories clew_system_tools)
target_link_libraries(clew_workloads_all INTERFACE clew_messaging clew_models clew_transactions)
