#pragma once

#include <string>
#include <vector>

#include "checkers/oracles/oracle.h"

namespace clew::testing {

// Operations on one directory, each by a client of its own, for an oracle to check.
class DirectoryHistory {
 public:
  // Times are in milliseconds, and values JSON. Returns the response, which is `ok`.
  Op& add(int from, int to, const std::string& f, const std::string& request,
          const std::string& response) {
    Op op{.time = std::chrono::milliseconds(from), .process = std::ssize(ops_), .f = f};
    op.key = "dir1";
    op.node = "n1";
    op.value = parse_json(request);
    op.index = std::ssize(ops_);
    ops_.push_back(op);
    op.time = std::chrono::milliseconds(to);
    op.kind = Kind::ok;
    op.value = parse_json(response);
    op.revision = 100;
    ++op.index;
    return ops_.emplace_back(op);
  }

  // Its anomaly, or else "valid", "unknown" or "no verdict".
  std::string checked_by(const char* oracle, const RunEvidence& run = {}) const {
    const auto verdict = oracle_named(oracle)->check(History(ops_), run);
    if (!verdict) return "no verdict";
    if (verdict->outcome == Outcome::invalid) return verdict->anomaly;
    return verdict->outcome == Outcome::valid ? "valid" : "unknown";
  }

 private:
  std::vector<Op> ops_;
};

}  // namespace clew::testing
