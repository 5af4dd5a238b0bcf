clew_library(clew_faults PLUGINS
  SOURCES
    absent_learner.cpp
    ask.cpp
    canary.cpp
    client_pause.cpp
    clock.cpp
    compact.cpp
    connection.cpp
    connectivity.cpp
    cpu.cpp
    damage.cpp
    defragment.cpp
    disk.cpp
    elect.cpp
    fill_log.cpp
    flood.cpp
    hold.cpp
    kill.cpp
    large_values.cpp
    log_pipe.cpp
    mark.cpp
    membership.cpp
    memory.cpp
    overtake.cpp
    packet.cpp
    partition.cpp
    pause.cpp
    power_loss.cpp
    quorum.cpp
    sever.cpp shutdown.cpp
    stall.cpp
    upgrade.cpp
    wipe.cpp
    erase.cpp
    churn.cpp
    write_pause.cpp
  USES clew_nemesis clew_system_tools)
