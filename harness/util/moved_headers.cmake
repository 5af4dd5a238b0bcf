# Releases had these headers directly in harness/. A plug-in that includes "harness/NAME.h" gets a forwarding header.
foreach(moved_header
    harness/capabilities/absent_learner.h
    harness/capabilities/connection_reset.h
    harness/capabilities/coordinator.h
    harness/capabilities/edge_cases.h
    harness/capabilities/keepalives.h
    harness/capabilities/leadership_transfer.h
    harness/capabilities/log_announcements.h
    harness/capabilities/log_retention.h
    harness/capabilities/routine_values.h
    harness/capabilities/simulated_faults.h
    harness/fault_state/downs.h
    harness/fault_state/fault_index.h
    harness/fault_state/flood_keys.h
    harness/fault_state/heal_codes.h
    harness/fault_state/round_step.h
    harness/fault_state/sleeps.h
    harness/io/atomic_file.h
    harness/io/event_reader.h
    harness/io/history_file.h
    harness/io/input.h
    harness/io/json_lines.h
    harness/io/read_limits.h
    harness/io/regular_file.h
    harness/records/calibration.h
    harness/records/diagnoses.h
    harness/records/key_kinds.h
    harness/records/raft_message.h
    harness/records/records.h
    harness/records/rejection.h
    harness/records/revision.h
    harness/records/server_exit.h
    harness/records/timestamp_log.h
    harness/store/store.h
    harness/systems/alarm_match.h
    harness/systems/convert_strings.h
    harness/util/check.h
    harness/util/fd.h
    harness/util/huge_pages.h
    harness/util/nearest.h
    harness/util/priority.h
    nemesis/needs_by_kind.h
    workloads/owed_operations.h)
  if(NOT EXISTS ${PROJECT_SOURCE_DIR}/${moved_header})
    message(FATAL_ERROR "${moved_header} is gone, but plug-ins may include it")
  endif()
  cmake_path(GET moved_header FILENAME moved_name)
  file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/moved_headers/harness/${moved_name} CONTENT "#include \"${moved_header}\"\n")
endforeach()
include_directories(${PROJECT_BINARY_DIR}/moved_headers)
