clew_library(clew_commands PLUGINS
  SOURCES parses_command.cpp test_command.cpp
  LATER
    certify_command.cpp
    check_command.cpp
    client_check_command.cpp
    collect_command.cpp
    completion_command.cpp
    convert_command.cpp
    doctor_command.cpp
    explore_command.cpp
    export_command.cpp
    list_command.cpp
    manual_command.cpp
    minimize_command.cpp
    new_command.cpp
    prune_command.cpp
    replay_command.cpp
    report_command.cpp
    reproduce_command.cpp
    serve_command.cpp
    test_all_command.cpp
    trial_command.cpp
  USES clew_cli)
target_link_libraries(clew_commands_all_objects PUBLIC clew_campaigns clew_compose clew_site)

add_library(clew_plugins INTERFACE)
target_link_libraries(clew_plugins INTERFACE
  clew_commands_all clew_described clew_faults clew_oracles_all clew_ssh_access clew_systems clew_workloads_all)

# Of a template that several files instantiate, the linker keeps the first copy. So optimised files come first.
add_library(clew_main_object OBJECT main.cpp)
add_library(clew_main INTERFACE)
foreach(objects clew_checkers_hot clew_harness_hot clew_io clew_main_object)
  target_sources(clew_main INTERFACE $<TARGET_OBJECTS:${objects}>)
endforeach()
clew_program(clew USES clew_main clew_plugins)
add_dependencies(clew clew-agent clew-disk clew-verify)

# The same program with only the plug-ins of `./clew test etcd`: a fresh clone has it in half the time.
clew_program(clew-etcd USES clew_main clew_commands clew_etcd clew_faults clew_workloads clew_no_sim)
add_dependencies(clew-etcd clew-disk)
clew_program(clew-etcd-sim USES clew_main clew_commands clew_etcd clew_faults clew_workloads clew_sim)
set_target_properties(clew-etcd-sim PROPERTIES EXCLUDE_FROM_ALL ON)
