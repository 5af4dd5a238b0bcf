#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "checkers/oracles/ledger.h"
#include "harness/checks/server_health/alarm_search.h"

namespace clew {

// Finds the exceptions and panics that end only a thread or a request, and that no alarm names.
// A defect, such as a null dereference, is a finding. The others are listed.
class UncaughtExceptions {
 public:
  // Each line of each log, in order.
  void read(const std::string& node, std::string_view line, bool has_alarm);
  void add_to(Ledger& ledger, const RunEvidence& run) const;

 private:
  static const std::vector<Alarm>& beginnings();

  const AlarmSearch search_{beginnings()};
  std::string awaited_in_{};   // The node in whose log the message is still to come.
  bool awaits_class_ = false;  // Python begins it with the name of one.
  std::vector<Incident> found_{};
  std::size_t defects_ = 0;
};

}  // namespace clew
