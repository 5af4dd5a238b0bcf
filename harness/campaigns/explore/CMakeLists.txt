clew_library(clew_campaigns
  SOURCES administration.cpp entered_functions.cpp races.cpp masked_failures.cpp member_walk.cpp repeats.cpp
    catch_up.cpp chain.cpp confirm.cpp corpus.cpp crashes.cpp draft.cpp handovers.cpp novelty.cpp palette.cpp scenario_deck.cpp scenario_round.cpp schedules.cpp
    costs.cpp doubts.cpp search.cpp search_folder.cpp subject.cpp succession.cpp tally.cpp trial.cpp
  USES clew_campaign_reports)
