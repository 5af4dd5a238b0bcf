#pragma once

#include <string>
#include <vector>

#include "checkers/verdict.h"
#include "harness/cause.h"
#include "harness/fault_record.h"

namespace clew {

// What a run did to a system that no system has to survive. An oracle that finds one broken
// after that does not accuse it: nobody can tell whose fault it is.

std::string names_listed(const std::vector<std::string>& nodes);  // "n1, n2 and n4"

// Whether nothing was ever done for `fault`: its turn did not come.
bool was_left_out(const FaultRecord& fault);

// Whether `fault` only tells clients what to do, and breaks nothing of the system.
bool concerns_clients_only(const FaultRecord& fault);

// Whether `fault` has hit `node`, and is not known to have been without effect there.
bool has_affected(const FaultRecord& fault, const std::string& node);

// A membership change that failed, and after which the member lists were not seen to be complete.
bool is_unsettled_change(const FaultRecord& fault);

// Whether `fault` may have changed or lost what `node` had safely on its disk.
bool ruins_data(const FaultRecord& fault, const std::string& node);
bool corrupted_any_data(const FaultRecord& fault);

// What may have changed or lost the data of any node: "damage#1 had ruined data of n2". Empty:
// nothing did.
Cause excuse_for_data(const std::vector<FaultRecord>& faults);

// `finding`, or unknown if a fault corrupted data. `what` then begins the cause.
Verdict unless_data_was_corrupted(Verdict finding, const Cause& what,
                                  const std::vector<FaultRecord>& faults);

// For plug-ins; rule_on() knows more. Whether a correct server may stop during `fault`, and after
// it.
bool may_end_server(const FaultRecord& fault, const std::string& node);
bool may_end_server_later(const FaultRecord& fault, const std::string& node);
// Whether it is no more than a possible cause of a crash at `time`, as it was healed long before.
bool is_remote_cause(const FaultRecord& fault, const std::string& node, Nanos time);
Cause crash_after_fault();  // For a crash that has only remote causes.

// Why a cluster of `nodes` need not take changes any more, though everything was healed:
// "damage#1 ruined the data of n1, n2 and n3". Empty: it must. A fault that was planned for after
// `until` excuses nothing.
Cause excuse_for_silence(const std::vector<FaultRecord>& faults, std::size_t nodes,
                         Nanos until = never);

// Whether `node` need not serve although others do.
bool is_excused_from_serving(const std::string& node, const std::vector<FaultRecord>& faults);
// Also if the whole cluster of `nodes` need not serve.
bool is_excused_from_serving(const std::string& node, std::vector<FaultRecord> faults,
                             std::size_t nodes);

}  // namespace clew
