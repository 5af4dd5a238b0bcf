clew_library(clew_executor
  SOURCES calm.cpp events.cpp executor.cpp fsync_watch.cpp journal.cpp leader_watch.cpp log_watch.cpp round_player.cpp
    timeline.cpp
  USES clew_schedule)
