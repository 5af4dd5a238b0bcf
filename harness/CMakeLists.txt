find_library(PCRE2_LIBRARY libpcre2-8.a REQUIRED)  # Static, for the agent.

# The plug-in interfaces and their vocabulary.
clew_library(clew_harness
  SOURCES
    cluster.cpp cpu_wait.cpp log_cursors.cpp
    error.cpp
    network.cpp
    options.cpp
    promise.cpp
    cause.cpp
    fault_record.cpp
    fault_effects.cpp
    fault_uses.cpp
    footprint.cpp
    known_issue.cpp
    regex.cpp
    roles.cpp
    system.cpp
  HOT_SOURCES clock.cpp generator.cpp history.cpp line_matcher.cpp op.cpp records/groups.cpp rng.cpp
    value.cpp value_json.cpp verbs.cpp
  PRIVATE nlohmann_json::nlohmann_json ${PCRE2_LIBRARY})

foreach(folder util io store net node lab sim raft ssh secrets systems doctor checks run analysis cli campaigns commands)
  add_subdirectory(${folder})
endforeach()
