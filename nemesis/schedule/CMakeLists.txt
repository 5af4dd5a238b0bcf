clew_library(clew_schedule
  SOURCES
    fault_deck.cpp
    named_rounds.cpp
    optional_steps.cpp
    plan.cpp
    recovery_check.cpp
    scenarios.cpp
    schedule.cpp
    schedule_file.cpp
    situations.cpp
    varied_triggers.cpp
  USES clew_nemesis clew_secrets clew_store
  PRIVATE tomlplusplus)

clew_embed_texts(clew_schedule scenario_files ${PROJECT_SOURCE_DIR}/nemesis/scenarios/*.toml)
clew_embed_texts(clew_schedule regression_files ${PROJECT_SOURCE_DIR}/nemesis/scenarios/regressions/*.toml)
clew_embed_texts(clew_schedule experiment_files ${PROJECT_SOURCE_DIR}/nemesis/experiments/*.toml)
clew_embed_texts(clew_schedule part_files ${PROJECT_SOURCE_DIR}/nemesis/scenarios/parts/parts.toml)
