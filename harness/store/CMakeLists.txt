clew_library(clew_store HOT
  SOURCES
    alarm_times.cpp
    atomic_file.cpp
    coverage_file.cpp
    cpu_wait.cpp
    event_batches.cpp
    event_reader.cpp
    history_file.cpp
    history_folder.cpp
    history_parts.cpp
    input.cpp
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
    ordered_events.cpp
    phases.cpp
    read_limits.cpp
    regular_file.cpp
    replica_journal.cpp
    store.cpp

    compressed_run.cpp
    packed_events.cpp
    retention.cpp
    sparse_file.cpp
    spill_file.cpp
    stored_runs.cpp
    tar_file.cpp
  USES clew_harness
  PRIVATE LibArchive::LibArchive simdjson::simdjson ZLIB::ZLIB)
set_source_files_properties(event_reader.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)  # Its private names are common words.
