clew_library(clew_campaigns
  SOURCES launcher.cpp process_tree.cpp run_journal.cpp run_progress.cpp scratch.cpp secret_digest.cpp
    test_identity.cpp
  USES clew_cli_all)
