clew_library(clew_schedule
  SOURCES adaptation.cpp given_rounds.cpp ordinary_faults.cpp scenario_profile.cpp snapshot_absence.cpp upgrade_rounds.cpp)
