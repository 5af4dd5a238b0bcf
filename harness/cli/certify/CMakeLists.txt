clew_embed(example_schedules harness/cli/certify/example_schedules.h
  two_removals_schedule=${PROJECT_SOURCE_DIR}/nemesis/schedules/two-removals.toml)
clew_library(clew_certify
  SOURCES
    # Pure functions.
    ${example_schedules}
    claims.cpp
    journal.cpp
    planner.cpp
    recipe_schedules.cpp
    recipes.cpp
    run_summary.cpp
    # Files and processes.
    campaign.cpp
    campaign_folder.cpp
    checksums.cpp
    children.cpp
    subject.cpp
    verify.cpp
  USES clew_batch clew_certification
  PRIVATE OpenSSL::Crypto)
