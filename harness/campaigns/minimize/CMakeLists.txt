clew_library(clew_campaigns
  SOURCES amplifier.cpp episodes.cpp minimizer.cpp no_return_search.cpp recorded_failure.cpp
    run_plan.cpp shrinker.cpp stall_places.cpp stored_plan.cpp trial.cpp variants.cpp
  USES clew_cli_all)
