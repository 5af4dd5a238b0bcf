#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/analysis/key_reads.h"
#include "harness/analysis/primaries.h"
#include "reports/results/results.h"

namespace clew {

// What the rest of a history shows about a read that missed a write.
struct ReadDiagnosis {
  std::string name{};      // As RuledFinding::diagnosis; empty if the history does not decide.
  std::string evidence{};  // A sentence.
  Nanos last_good = never;
  std::int64_t op = -1;            // Of the counterexample.
  const KeyRead* first = nullptr;  // The first read with this symptom; may be an earlier one.
  std::optional<SplitBrain> split_brain{};
};

// Follows each missed write through the later reads of its key.
//
// A node that misses a write may only be behind. Its miss is *lasting* once the node has returned a
// newer write, on any key, and still misses this one. Only lasting misses prove loss or divergence.
class LaterReads {
 public:
  // `verdict` is that of linearizability. `run` gives the nodes, the faults, the leaders and
  // whether it was cut short, and must outlive this.
  LaterReads(const History& history, const Verdict& verdict, const Results& run);

  // Nothing if no operation of the counterexample misses a write.
  std::optional<ReadDiagnosis> diagnose(const Counterexample& shown) const;
  // Whether the node of this operation kept its value to the end, while another had a different
  // one.
  std::optional<ReadDiagnosis> disagreement(const Counterexample& shown, std::int64_t op) const;
  // Nothing if a failing key could not be examined.
  std::optional<LostWrites> lost_writes() const;

 private:
  using Nodes = std::set<std::string>;
  enum class Fate : std::uint8_t { open, late, lost, diverged };
  struct Trace {
    Fate fate = Fate::open;
    Nodes missing{}, holding{};  // By the last read of each node that shows or misses it.
    std::uint64_t misses = 0;
    const KeyRead* first_miss = nullptr;
    const KeyRead* last_miss = nullptr;
    const KeyRead* seen_again = nullptr;  // After the first miss.
    bool only_deposed_miss = false;       // Its node outlasted all that miss it, as the primary.
  };
  struct GoneWrite {
    const KeyWrite* write = nullptr;
    Trace trace{};
    bool under_retry = false;  // What replaced it was a write that had not been acknowledged yet.
  };

  void build_views(const std::vector<FaultRecord>& faults);
  Nanos view(const std::string& node, Nanos time) const;
  bool lasting(const KeyRead& read, Nanos done, Nanos first_miss) const;
  Trace trace(const KeyReads& key, std::size_t write) const;
  void ask_primaries(const KeyReads& key, std::size_t write, Trace& trace) const;
  Trace trace_count(const KeyReads& key, const KeyRead& first, std::int64_t& lost) const;
  void examine(const KeyReads& key);
  bool reapplied(const GoneWrite& gone) const;
  std::optional<SplitBrain> split_behind(const KeyRead& read, const KeyWrite& missed) const;
  std::optional<ReadDiagnosis> diagnose_miss(const KeyReads& key, const KeyRead& read) const;
  std::optional<ReadDiagnosis> diagnose_count(const KeyReads& key, const KeyRead& read) const;
  ReadDiagnosis describe(const KeyReads& key, const KeyRead& read, std::size_t write,
                         const Trace& trace) const;
  Nanos last_good(const KeyReads& key, const KeyRead& read, std::size_t write) const;

  const Results& run_;
  Primaries primaries_;
  std::map<std::string_view, KeyReads> keys_;
  // By node: at each time, the invocation of the newest write that it had returned since its last
  // restart.
  std::map<std::string, std::vector<std::pair<Nanos, Nanos>>> views_;
  std::size_t nodes_ = 0;        // That may serve clients.
  Nanos last_write_ = never;     // Reads after it are final.
  std::vector<GoneWrite> gone_;  // Acknowledged, and lost or diverged; by time.
  LostWrites counts_{};          // Without the lost ones in `gone_`.
  std::uint64_t steps_ = 0;
  bool counted_ = true;
};

}  // namespace clew
