clew_library(clew_schedule
  SOURCES administration.cpp catch_up.cpp cell_state.cpp chain.cpp chooser.cpp crashes.cpp draft.cpp fault_turns.cpp file_steps.cpp
    fit_steps.cpp generated_rounds.cpp handovers.cpp member_walk.cpp operations.cpp races.cpp random_schedule.cpp round_kind.cpp round_variations.cpp
    scenario_turns.cpp succession.cpp swarm.cpp sweep.cpp sweep_cells.cpp timed_operations.cpp)
