clew_library(clew_formats HOT
  SOURCES comments.cpp edn.cpp export.cpp
  LATER
    detect.cpp
    elle_shorthand.cpp
    import.cpp
    import_edn.cpp
    import_jepsen_log.cpp
    import_jsonl.cpp
    import_keys.cpp
    import_plume.cpp
    import_txn.cpp
    json_split.cpp
    last_value.cpp
    line_import.cpp
    lines.cpp
    missing_processes.cpp
    poll_results.cpp
    porcupine_fields.cpp
    porcupine_operations.cpp
    processes.cpp
    quick_edn.cpp
    refusals.cpp
    time_unit.cpp
    utf16.cpp
  USES clew_io)
clew_batch_sources(clew_formats_all 11)  # line_import.cpp would inline all of import_edn.cpp.
