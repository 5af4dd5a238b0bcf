clew_embed(example_schedules harness/campaigns/certify/example_schedules.h
  two_removals_schedule=${PROJECT_SOURCE_DIR}/nemesis/schedules/two-removals.toml
  lying_fsync_schedule=${CMAKE_CURRENT_SOURCE_DIR}/lying-fsync.toml)
clew_library(clew_campaigns
  SOURCES
    # Pure functions.
    ${example_schedules}
    bug_outcomes.cpp
    bug_recipes.cpp
    campaign_gaps.cpp
    certificates.cpp
    claims.cpp
    earlier_editions.cpp
    experiment_evidence.cpp
    journal.cpp
    loaded_code.cpp
    planner.cpp
    recipes.cpp
    run_summary.cpp
    scenario_evidence.cpp
    # Files and processes.
    campaign.cpp
    campaign_folder.cpp
    checksums.cpp
    seal.cpp
    simulated_search.cpp
    subject.cpp
    verify.cpp
  USES clew_campaign_reports
  PRIVATE OpenSSL::Crypto)
