#include "reports/results/long_recording.h"

#include <algorithm>
#include <unordered_set>

#include "reports/results/findings.h"
#include "reports/results/story.h"

namespace clew {
namespace {

Nanos focus_of(const Results& results) {
  for (const RuledFinding& finding : leading_findings(results))
    if (finding.window.to != never) return finding.window.to;
  for (const FaultRecord& fault : results.faults)
    if (fault.verified && fault.applied != never) return fault.applied;
  return Nanos{0};
}

// Keeps the operations that are invoked around a time, and those of the counterexamples.
class ExcerptScan final : public EventScan {
 public:
  ExcerptScan(const Results& results, std::size_t listed) : left_(listed) {
    // At the mean rate, a third of them come before the focus.
    const double share =
        static_cast<double>(listed) / 3 / static_cast<double>(results.ops.total() + 1);
    const auto lead = std::chrono::duration_cast<Nanos>(results.duration * std::min(share, 1.0));
    window_.from = std::max(Nanos{0}, focus_of(results) - lead);
    window_.to = window_.from;
    for (const Counterexample* shown : counterexamples(results))
      for (const ShownCall& call : shown->calls) shown_.insert(call.index);
  }

  void see(const ClientEvent& event) override {
    const Op& invocation = event.invocation;
    if (event.op.kind == Kind::invoke && invocation.time >= window_.from && left_ > 0) {
      window_.to = invocation.time;
      --left_;
    }
    if ((invocation.time >= window_.from && invocation.time <= window_.to) ||
        shown_.contains(invocation.index))
      ops_.push_back(event.op);
  }

  Stretch window() const { return window_; }
  std::vector<Op> take() { return std::move(ops_); }

 private:
  std::size_t left_;
  std::unordered_set<std::int64_t> shown_;
  Stretch window_{};
  std::vector<Op> ops_;
};

}  // namespace

Recording make_long_recording(const EventFile& file, const Results& results, Detail detail,
                              std::size_t listed) {
  const auto disturbances = scan_disturbances(results, results.duration);
  ExcerptScan excerpt(results, listed);
  Scans scans(results.verbs, {disturbances.get(), &excerpt});
  const HistoryOutline outline = read_in_time_order(
      file, [&](const Op& op, const Op& invocation) { scans.see(op, invocation); });
  Recording recording = make_recording(History(excerpt.take(), outline.history), results, detail);
  recording.disturbances = disturbances->result();
  Operations& operations = recording.operations;
  operations.left_out =
      results.ops.total() - std::min<std::uint64_t>(results.ops.total(), operations.count);
  if (operations.left_out > 0) recording.excerpt = excerpt.window();
  return recording;
}

}  // namespace clew
