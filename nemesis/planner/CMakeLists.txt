clew_library(clew_planner SOURCES adaptation.cpp round_planner.cpp scenario_profile.cpp snapshot_absence.cpp
  USES clew_schedule)
