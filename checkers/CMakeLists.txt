# The models: a header in models/, and the class in it. Each is compiled with the whole checker, which takes seconds.
set(model_sources)
set(model_includes)
set(model_classes)
foreach(model
  cas_register:CasRegister
  rw_register:RwRegister
  versioned_register:VersionedRegister
  multi_register:MultiRegister
  multi_register:MultiRegisterFromZero
  kv:Kv
  mutex:Mutex
  owner_mutex:OwnerMutex
  fenced_lock:FencedLock
  fifo_queue:FifoQueue
  unordered_queue:UnorderedQueue
  set:Set
  counter:Counter
  append_list:AppendList
)
  string(REPLACE ":" ";" model ${model})
  list(GET model 0 header)
  list(GET model 1 class)
  list(APPEND model_classes ${class})
  string(APPEND model_includes "#include \"checkers/models/${header}.h\"\n")
  set(source ${CMAKE_CURRENT_BINARY_DIR}/checkers/models/${class}.cpp)
  file(CONFIGURE OUTPUT ${source} CONTENT [[
#include "checkers/key_judge.h"
#include "checkers/models/@header@.h"
template std::unique_ptr<clew::Checker> clew::linearizable<clew::@class@>(LinearizableOptions);
]])
  list(APPEND model_sources ${source})
endforeach()
list(JOIN model_classes ", " model_classes)
file(CONFIGURE OUTPUT ${CMAKE_CURRENT_BINARY_DIR}/checkers/models/all.h CONTENT [[
#pragma once
#include <tuple>
@model_includes@
namespace clew {
using AllModels = std::tuple<@model_classes@>;
}
]])

# What judges registers: the first test on a new machine waits for no more.
set_source_files_properties(${model_sources} engines/frontier.cpp registers/lazy_calls.cpp registers/lazy_register.cpp
  PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
list(POP_FRONT model_sources cas_register)
add_library(clew_checkers_core STATIC
  ${cas_register}
  checker.cpp
  common_order.cpp
  engines/frontier.cpp
  engines/frontier_step.cpp
  engines/in_order.cpp
  engines/thread_pool.cpp
  explain/audit.cpp
  explain/core.cpp
  explain/diagnosis.cpp
  explain/explain.cpp
  explain/session_graph.cpp
  explain/staleness.cpp
  explain/type_note.cpp
  explain/value_intervals.cpp
  explain/weaker.cpp
  formats/comments.cpp
  formats/edn.cpp
  judgement.cpp
  normalise.cpp
  partition.cpp
  registers/block_order.cpp
  registers/lazy.cpp
  registers/lazy_calls.cpp
  registers/lazy_register.cpp
  registers/lazy_step.cpp
  registers/look_ahead.cpp
  registers/placement.cpp
  registers/register_stream.cpp
  registers/zones.cpp
  stats.cpp
  usual_verbs.cpp
  values.cpp
  verdict.cpp
)
target_link_libraries(clew_checkers_core PUBLIC clew_harness clew_findings)
joined_code(clew_checkers_core)
fast_code(clew_checkers_core)

# What is said once, when all is judged, need not be fast.
add_library(clew_findings STATIC
  certificate.cpp
  formats/export.cpp
  oracles/connectivity.cpp
  oracles/equal_members.cpp
  oracles/excuses.cpp
  oracles/final_reads.cpp
  oracles/majority_progress.cpp
  oracles/one_leader.cpp
  oracles/overload.cpp
  oracles/power_losses.cpp
  oracles/progress.cpp
  oracles/revisions.cpp
  oracles/server_health.cpp
  oracles/silences.cpp
  promised.cpp
)
target_link_libraries(clew_findings PUBLIC clew_checkers_core)
joined_code(clew_findings)

# All of them, and the formats of others.
add_library(clew_checkers STATIC
  ${model_sources}
  deciders/count_order.cpp
  deciders/list_order.cpp
  deciders/queue_order.cpp
  deciders/text_order.cpp
  deciders/text_pieces.cpp
  deciders/two_state.cpp
  deciders/version_order.cpp
  explain/text_fault.cpp
  explain/text_parts.cpp
  drain.cpp
  fencing.cpp
  formats/detect.cpp
  formats/import.cpp
  formats/import_edn.cpp
  formats/import_jepsen_log.cpp
  formats/import_jsonl.cpp
  formats/import_keys.cpp
  formats/import_txn.cpp
  formats/json_split.cpp
  formats/last_value.cpp
  formats/lines.cpp
  formats/processes.cpp
  formats/refusals.cpp
  formats/utf16.cpp
  initial_value.cpp
  models.cpp
  presence.cpp
  same_order.cpp
  watch_order.cpp
  watch_writes.cpp
)
target_include_directories(clew_checkers PRIVATE ${CMAKE_CURRENT_BINARY_DIR})
target_link_libraries(clew_checkers PUBLIC clew_checkers_core)
joined_code(clew_checkers)
fast_code(clew_checkers)
foreach(target clew_checkers_core clew_checkers)  # Up to a tenth fewer instructions than with -O2.
  target_compile_options(${target} PRIVATE $<$<CONFIG:Release>:-O3>)
endforeach()

add_subdirectory(verify)
