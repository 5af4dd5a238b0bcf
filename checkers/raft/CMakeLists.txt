clew_library(clew_raft_safety HOT
  SOURCES raft_safety.cpp voters.cpp
  USES clew_harness)
