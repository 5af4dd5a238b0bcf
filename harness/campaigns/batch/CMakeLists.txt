clew_library(clew_campaigns
  SOURCES batch_folder.cpp failure_history.cpp matrix.cpp publisher.cpp
  USES clew_cli_all)
