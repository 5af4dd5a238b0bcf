#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/checker.h"
#include "checkers/linearizability/merged_verdict.h"
#include "checkers/scan.h"
#include "harness/io/history_parts.h"

namespace clew {

// Checks the retired keys of a run while its load goes on.
//
// A key that has been idle is checked with one more read after all its operations, a copy of its
// last read. If that is valid, so is any number of later reads with the same response: the key is
// settled. Any other operation or response unsettles it. Only a pass is kept, so every violation is
// left to the check at the end.
class EarlyChecks final : public EventScan {
 public:
  // `parts` gets each event before this scan does. The checkers check keys apart.
  EarlyChecks(std::vector<const Checker*> checkers, const HistoryParts& parts, Nanos idle)
      : checkers_(std::move(checkers)), parts_(parts), idle_(idle) {}

  void see(const ClientEvent& event) override;
  void see_unanswered(const ClientEvent& event) override;

  // By part, the keys that are not settled.
  std::vector<HistoryParts::Keys> unsettled() const;
  // Adds the settled keys to the verdict of each checker.
  void add_to(std::vector<MergedVerdict>& merged) const;

 private:
  // A few numbers stand in for the verdicts, as a night has 200,000 keys.
  struct Key {
    Nanos used{};                    // Last, other than by a read that keeps it settled.
    std::size_t response = 0;        // A hash of what reads must return.
    std::int64_t last_revision = 0;  // Their revisions must be later.
    Nanos check_time{};
    std::uint64_t configurations = 0;
    std::uint32_t open = 0, max_concurrency = 0;
    std::uint32_t calls = 0, unknown_calls = 0, dropped_calls = 0, with_revisions = 0;
    std::uint8_t engine = 0;  // In `engines_`.
    bool is_settled = false, is_queued = false;
  };
  using Keys = std::map<std::string, Key, std::less<>>;

  static bool stays_settled(Key& key, const ClientEvent& event);
  void check_next(Nanos now);
  bool settle(const std::string& name, Key& key);
  void keep(const Verdict& linearizable, Key& key);

  const std::vector<const Checker*> checkers_;
  const HistoryParts& parts_;
  const Nanos idle_;
  Keys keys_;
  std::deque<std::pair<Nanos, Keys::iterator>> queue_;  // Each key once, with when it is due.
  std::vector<std::string> engines_;
};

}  // namespace clew
