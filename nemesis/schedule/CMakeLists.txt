clew_library(clew_schedule
  SOURCES
    conductor.cpp
    events.cpp failed_steps.cpp
    fault_deck.cpp
    fsync_watch.cpp
    journal.cpp
    leader_watch.cpp
    log_watch.cpp
    optional_steps.cpp
    plan.cpp
    recovery_check.cpp
    round_planner.cpp
    rounds.cpp
    scenario_profile.cpp
    scenarios.cpp
    schedule.cpp
    schedule_file.cpp
    situations.cpp
    snapshot_absence.cpp
  USES clew_nemesis clew_store
  PRIVATE tomlplusplus)

clew_embed_texts(clew_schedule scenario_files ${PROJECT_SOURCE_DIR}/nemesis/scenarios/*.toml)
