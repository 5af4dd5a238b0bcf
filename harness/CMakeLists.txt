# The plug-in interfaces and their vocabulary. clew-agent links only the first unity batch.
clew_library(clew_harness HOT
  SOURCES
    clock.cpp
    cluster.cpp
    error.cpp
    network.cpp
    options.cpp
    promise.cpp
    regex.cpp
    rng.cpp
    verbs.cpp
    cause.cpp
    fault_record.cpp
    fault_effects.cpp
    footprint.cpp
    generator.cpp
    history.cpp
    known_issue.cpp
    op.cpp
    system.cpp
    value.cpp
    value_json.cpp
    system_facts.cpp
  USES clew_util
  PRIVATE nlohmann_json::nlohmann_json)

foreach(folder util io store net node lab sim raft ssh secrets systems checks run analysis cli campaigns commands)
  add_subdirectory(${folder})
endforeach()
