clew_library(clew_campaigns
  SOURCES bisect_builds.cpp bisection.cpp bug_writer.cpp collection.cpp published_bug.cpp recorded_rate.cpp regression_suite.cpp
    repetition.cpp reproduction.cpp verification.cpp verify_fix.cpp verify_replay.cpp
  USES clew_cli_all)

clew_embed_texts(clew_campaigns bug_files ${PROJECT_SOURCE_DIR}/nemesis/bugs/*.toml)
clew_embed_texts(clew_campaigns description_files ${PROJECT_SOURCE_DIR}/harness/systems/described/example/pysyncobj*)
