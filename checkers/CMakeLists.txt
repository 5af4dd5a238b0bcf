# Compiles the whole checker for one model: a header in models/, and the class in it.
function(clew_model_source result header class)
  set(${result} ${CMAKE_CURRENT_BINARY_DIR}/${class}.cpp PARENT_SCOPE)
  file(CONFIGURE OUTPUT ${class}.cpp CONTENT [[
#include "checkers/models/@header@.h"
#include "checkers/models/instantiation.h"
CLEW_INSTANTIATE_MODEL(template, @class@)
]])
endfunction()

# The register is here, not in models/: other checkers and the default workload use it.
clew_model_source(cas_register cas_register CasRegister)
clew_library(clew_checkers
  SOURCES
    certificate.cpp
    checker.cpp
    promised.cpp
    transactions/level.cpp
    usual_verbs.cpp
    verdict.cpp
    explain/audit.cpp
    explain/diagnosis.cpp
    explain/explain.cpp
    explain/long_core.cpp
    explain/staleness.cpp
    explain/type_note.cpp
    explain/weaker.cpp
    linearizability/common_order.cpp
    linearizability/merged_verdict.cpp
  HOT_SOURCES
    ${cas_register}
    scan.cpp
    stats.cpp
    values.cpp
    conditions/cell_calls.cpp
    conditions/holders.cpp
    conditions/sources.cpp
    conditions/tally.cpp
    engines/frontier.cpp
    engines/frontier_step.cpp
    engines/in_order.cpp
    engines/thread_pool.cpp
    explain/core.cpp
    explain/session_graph.cpp
    explain/session_search.cpp
    explain/value_intervals.cpp
    likely/cell_object.cpp
    likely/headroom.cpp
    likely/likely_order.cpp
    likely/local_proof.cpp
    likely/local_search.cpp
    likely/machine_object.cpp
    likely/order_prefix.cpp
    likely/undoable_object.cpp
    linearizability/judgement.cpp
    linearizability/normalise.cpp
    linearizability/partition.cpp
    registers/block_order.cpp
    registers/lazy.cpp
    registers/lazy_calls.cpp
    registers/lazy_register.cpp
    registers/lazy_step.cpp
    registers/look_ahead.cpp
    registers/placement.cpp
    registers/register_stream.cpp
    registers/repeated_values.cpp
    registers/zones.cpp
  LATER drain.cpp eventual_set.cpp fencing.cpp presence.cpp same_order.cpp watch_order.cpp watch_writes.cpp
  USES clew_harness)
set_source_files_properties(engines/frontier.cpp registers/lazy_calls.cpp registers/lazy_register.cpp
  PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

set(folders custom deciders models library)
if(PROJECT_IS_TOP_LEVEL)
  list(APPEND folders directories formats messaging oracles raft ruling transactions verify)
endif()
foreach(folder ${folders})
  add_subdirectory(${folder})
endforeach()
