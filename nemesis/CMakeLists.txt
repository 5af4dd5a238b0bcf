clew_library(clew_nemesis
  SOURCES
    election.cpp
    leader_agreement.cpp
    leader_claims.cpp
    members.cpp
    networks.cpp
    parameters.cpp
    progress_wait.cpp
    repeated.cpp
    servers.cpp
    shapes.cpp
    targets.cpp
    traffic.cpp
  USES clew_harness)
add_subdirectory(faults)
add_subdirectory(schedule)
add_subdirectory(executor)
