clew_library(clew_explore
  SOURCES chains.cpp confirm.cpp corpus.cpp novelty.cpp palette.cpp scenario_deck.cpp search.cpp search_folder.cpp shrinker.cpp subject.cpp tally.cpp
    trial.cpp
  USES clew_certify clew_exploration)
