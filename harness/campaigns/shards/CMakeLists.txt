clew_library(clew_campaigns SOURCES scheduler.cpp shard.cpp shard_folders.cpp USES clew_campaign_reports)
