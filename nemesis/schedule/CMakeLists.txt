clew_library(clew_schedule
  SOURCES
    fault_deck.cpp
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
