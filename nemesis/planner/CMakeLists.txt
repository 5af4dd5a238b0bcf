clew_library(clew_schedule
  SOURCES adaptation.cpp given_rounds.cpp round_planner.cpp scenario_profile.cpp snapshot_absence.cpp upgrade_rounds.cpp)
