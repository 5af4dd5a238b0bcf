#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <unordered_map>
#include <utility>
#include <vector>

#include "harness/op.h"

namespace clew {

// An immutable record of a run, in real-time order. Operations of different
// processes whose times meet are concurrent, so among equal times invocations
// come first; but none before its own process' last operation ended, whose order
// is certain whatever the clock shows. Then the position in the file decides.
//
// Invariant: a process has at most one operation open at a time, its time never
// goes back, and a process whose operation ended in `info` never appears again.
// The constructor checks this and throws UsageError naming the index, so checkers
// may rely on it. Nemesis events are kept but never paired.
class History {
 public:
  static constexpr std::size_t none = static_cast<std::size_t>(-1);

  History() = default;
  // `concurrency`: how many clients clew ran; 0 for histories from elsewhere.
  explicit History(std::vector<Op> ops, int concurrency = 0);
  // From elsewhere, where some clients went on after an unknown outcome: `heirs` has each process
  // that did, and its client.
  using Heirs = std::unordered_map<std::int64_t, std::int64_t>;
  History(std::vector<Op> ops, Heirs heirs);
  // A part of `whole`, in which clients keep their names.
  History(std::vector<Op> ops, const History& whole) : History(std::move(ops), whole.heirs_) {
    clients_ = whole.clients_;
  }

  std::span<const Op> ops() const { return ops_; }
  // For their memory to be used again.
  std::vector<Op> release() && { return std::move(ops_); }
  bool empty() const { return ops_.empty(); }

  // Position of the completion of the invocation at `i`; `none` if it never came back.
  std::size_t completion(std::size_t i) const { return pair_[i]; }
  // The node that answered that invocation, or else the one that was asked.
  const std::string& server(std::size_t i) const {
    const bool is_other = pair_[i] != none && !ops_[pair_[i]].served_by.empty();
    return is_other ? ops_[pair_[i]].served_by : ops_[i].node;
  }

  // Which client a process is. Who goes on after an unknown outcome does so under a new number, and
  // stays the same client.
  std::int64_t client(std::int64_t process) const {
    if (clients_ > 0 && process >= 0) return process % clients_;
    const auto heir = heirs_.find(process);
    return heir == heirs_.end() ? process : heir->second;
  }
  std::int64_t clients() const { return clients_; }  // 0: each process is one.

 private:
  void arrange();

  std::int64_t clients_ = 0;
  Heirs heirs_{};
  std::vector<Op> ops_;
  std::vector<std::size_t> pair_;
};

}  // namespace clew
