clew_library(clew_schedule
  SOURCES administration.cpp catch_up.cpp chain.cpp chooser.cpp crashes.cpp draft.cpp handovers.cpp member_walk.cpp operations.cpp races.cpp
    random_schedule.cpp round_variations.cpp scenario_round.cpp source.cpp succession.cpp sweep.cpp sweep_cells.cpp)
