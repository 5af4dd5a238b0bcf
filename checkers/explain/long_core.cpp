#include "checkers/explain/long_core.h"

#include "harness/util/excerpt.h"

namespace clew {

Anomaly anomaly_of(Refutation::Rule rule, const std::string& culprit, const std::string& earlier,
                   bool reads) {
  using Rule = Refutation::Rule;
  const std::string saw = "saw '" + excerpt(culprit) + "'";
  const std::string after = ", though '" + excerpt(earlier) + "' had returned before";
  switch (rule) {
    case Rule::inconsistent:
      return {"internal-read", 0, "Inconsistent response", saw, ", which contradicts itself"};
    case Rule::never_written:
      return {"never-written", 0, "Value out of nowhere", saw,
              ", with a value that nobody had written by then"};
    case Rule::overwritten:
      return {"stale-read", 0, "Stale read", saw,
              after + ", and nobody can have restored the older value"};
    case Rule::too_low:
      return {reads ? "stale-read" : "lost-update", 0, reads ? "Stale read" : "Lost update", saw,
              ", though more writes than that had been acknowledged before"};
    case Rule::too_high:
      return {"counted-too-much", 0, "Counted too much", saw,
              ", though fewer writes than that had begun"};
    case Rule::regressed: return {"non-monotonic-read", 0, "Time ran backwards", saw, after};
    case Rule::duplicated:
      return {"lost-update", 0, "Lost update", saw,
              ", though '" + excerpt(earlier) + "' began from the same number"};
    case Rule::two_holders:
      return {"two-holders", 0, "Two holders", "was granted the lock",
              ", though it had been granted before and not released since"};
    case Rule::overdrawn:
      return {"duplicate-element", 0, "Delivered too often", saw,
              ", though that value had come out as often as it can have gone in"};
    case Rule::no_order:
      return {"non-linearizable", 0, "No possible order", saw,
              ", which fits no order of the operations around it"};
    case Rule::not_held: break;
  }
  return {"not-held", 0, "Released, but not held", "released the lock",
          ", though it had been released as often as granted"};
}

Counterexample abridged(const CoreEvidence& evidence, std::size_t core_size) {
  Counterexample out;
  describe(out, evidence);
  const std::string count = std::to_string(core_size);
  if (const auto& anomaly = evidence.anomaly) {
    out.blocked.push_back({anomaly->call, "it " + anomaly->did + anomaly->why});
    out.let_then.push_back(call_name(anomaly->call) + " has no place: " + out.blocked[0].reason +
                           ".");
  } else {
    out.sentence = "No order of " + count + " operations" +
                   (evidence.key.empty() ? "" : " on key " + evidence.key) +
                   " explains what the clients saw. The last " +
                   std::to_string(evidence.shown.size()) + " before the search ended are shown.";
  }
  out.let_then.push_back("Of " + count + " operations that bear on this, the others are omitted.");
  return out;
}

}  // namespace clew
