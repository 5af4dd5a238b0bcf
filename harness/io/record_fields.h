#pragma once

#include <array>

#include "harness/coverage.h"
#include "harness/io/json_fields.h"
#include "harness/known_issue.h"
#include "harness/records/calibration.h"

// The records that both a run's journals and its reports have.
namespace clew {

inline void fields(JsonFields& json, Reached& it) {
  json("name", it.name)("what", it.what)("count", it.count);
}

inline void fields(JsonFields& json, Untested& it) {
  json("what", it.what)("why", it.why)("enable", it.enable).optional("code", it.code);
}

inline void fields(JsonFields& json, ExperimentResult& it) {
  static constexpr std::array statuses{"open", "met", "left-out"};
  json("name", it.name)("claims", it.claims).code("status", it.status, statuses);
  json("cases", it.cases)("met_cases", it.met_cases)("why", it.why)("enable", it.enable);
}

inline void fields(JsonFields& json, Exam& it) {
  json("experiments", it.experiments)("unclaimed", it.unclaimed);
}

inline void fields(JsonFields& json, Calibration& it) {
  json("latency_ns", it.latency)("election_ns", it.election)("restart_ns", it.restart);
  json("read_timeout_ns", it.read_timeout)("rate", it.rate)("time_scale", it.time_scale);
}

inline void fields(JsonFields& json, KnownIssue& it) {
  json("fingerprint", it.fingerprint).nullable("text", it.text).nullable("diagnosis", it.diagnosis);
  json("reason", it.reason).nullable("expires", it.expires);
  json.optional("after_removal", it.after_removal);
}

}  // namespace clew
