add_library(clew_nemesis_core STATIC
  members.cpp
  networks.cpp
  parameters.cpp
  repeated.cpp
  schedule/conductor.cpp
  schedule/events.cpp
  schedule/fault_deck.cpp
  schedule/fsync_watch.cpp
  schedule/journal.cpp
  schedule/leader_watch.cpp
  schedule/log_watch.cpp
  schedule/plan.cpp
  schedule/rounds.cpp
  schedule/scenarios.cpp
  schedule/schedule.cpp
  schedule/schedule_file.cpp
  servers.cpp
  shapes.cpp
  targets.cpp
  traffic.cpp
)
target_link_libraries(clew_nemesis_core PUBLIC clew_harness PRIVATE tomlplusplus)
joined_code(clew_nemesis_core)

# The scenarios are part of the program.
file(GLOB scenarios CONFIGURE_DEPENDS scenarios/*.toml)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${scenarios})
foreach(scenario ${scenarios})
  get_filename_component(name ${scenario} NAME_WE)
  file(READ ${scenario} text)
  string(APPEND scenario_files "{\"${name}\", R\"toml(${text})toml\"},\n")
endforeach()
file(CONFIGURE OUTPUT scenario_files.inc CONTENT "@scenario_files@" @ONLY)
target_include_directories(clew_nemesis_core PRIVATE ${CMAKE_CURRENT_BINARY_DIR})

add_library(clew_nemesis OBJECT
  faults/ask.cpp
  faults/client_pause.cpp
  faults/clock.cpp
  faults/compact.cpp
  faults/connectivity.cpp
  faults/cpu.cpp
  faults/damage.cpp
  faults/defragment.cpp
  faults/disk.cpp
  faults/hold.cpp
  faults/kill.cpp
  faults/large_values.cpp
  faults/log_pipe.cpp
  faults/membership.cpp
  faults/memory.cpp
  faults/packet.cpp
  faults/partition.cpp
  faults/pause.cpp
  faults/power_loss.cpp
  faults/upgrade.cpp
  faults/wipe.cpp
)
target_link_libraries(clew_nemesis PUBLIC clew_nemesis_core)
joined_code(clew_nemesis)
