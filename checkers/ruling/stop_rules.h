#pragma once

#include "checkers/ruling/rules.h"

// When a correct server may stop, or say that it is broken. rules.cpp describes each.
namespace clew {

std::optional<Grounds> is_requested_stop(const OracleFinding& finding, const RunEvidence& run);
std::optional<Grounds> stops_with_disk_error(const OracleFinding& finding, const RunEvidence& run);
std::optional<Grounds> stops_without_memory(const OracleFinding& finding, const RunEvidence& run);
std::optional<Grounds> is_of_corrupted_node(const OracleFinding& finding, const RunEvidence& run);
std::optional<Grounds> reports_torn_file(const OracleFinding& finding, const RunEvidence& run);
std::optional<Grounds> is_cut_off_response(const OracleFinding& finding, const RunEvidence& run);

std::optional<Grounds> may_yet_be_explained(const OracleFinding& finding, const RunEvidence& run);
std::optional<Grounds> is_unexplained_stop(const OracleFinding& finding, const RunEvidence& run);
std::optional<Grounds> stops_after_harm(const OracleFinding& finding, const RunEvidence& run);

// Some faults corrupt data only at the next power loss.
bool has_harmed_by(Nanos time, const FaultRecord& corrupting, const RunEvidence& run);

}  // namespace clew
