clew_library(clew_schedule
  SOURCES calm.cpp events.cpp executor.cpp fsync_watch.cpp journal.cpp leader_watch.cpp log_watch.cpp moment_watch.cpp
    round_player.cpp)
