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
target_link_libraries(clew_commands_all_objects PUBLIC clew_batch clew_bugs clew_certify clew_explore clew_minimize clew_site)

add_library(clew_plugins INTERFACE)
target_link_libraries(clew_plugins INTERFACE
  clew_commands_all clew_described clew_faults clew_oracles_all clew_ssh_access clew_systems clew_workloads_all)
clew_program(clew SOURCES main.cpp USES clew_plugins)
add_dependencies(clew clew-agent clew-disk clew-verify)

# The same program with only the plug-ins of `./clew test etcd`: a fresh clone has it in a third of the time.
clew_program(clew-etcd SOURCES main.cpp USES clew_commands clew_etcd clew_faults clew_workloads)
add_dependencies(clew-etcd clew-disk)
