# Files, encodings and histories on disk. Nothing here knows a run folder.
clew_library(clew_io HOT
  SOURCES
    atomic_file.cpp
    file_lock.cpp
    base64.cpp
    event_batches.cpp
    event_reader.cpp
    event_stream.cpp
    history_file.cpp
    history_parts.cpp
    input.cpp
    ordered_events.cpp
    packed_events.cpp
    read_limits.cpp
    regular_file.cpp
    sha256.cpp
    toml_file.cpp
    spill_file.cpp
    json_fields.cpp
    json_lines.cpp
  USES clew_harness
  PRIVATE LibArchive::LibArchive OpenSSL::Crypto simdjson::simdjson tomlplusplus ZLIB::ZLIB)
set_source_files_properties(event_reader.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)  # Its private names are common words.
