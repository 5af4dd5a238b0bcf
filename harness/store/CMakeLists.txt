clew_library(clew_store HOT
  SOURCES
    alarm_times.cpp
    coverage_file.cpp
    cpu_wait.cpp
    history_folder.cpp
    json_lines.cpp
    known_issues_file.cpp
    member_journal.cpp
    failed_trial.cpp
    member_lists_file.cpp
    transfers_file.cpp
    crash_states_file.cpp
    raft_check_file.cpp
    server_exits.cpp
    simulation_file.cpp
    phases.cpp
    replica_journal.cpp
    store.cpp

    compressed_run.cpp
    retention.cpp
    sparse_file.cpp
    stored_runs.cpp
    tar_file.cpp
  USES clew_io
  PRIVATE LibArchive::LibArchive ZLIB::ZLIB)
