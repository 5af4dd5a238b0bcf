#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/cause.h"
#include "harness/clock.h"
#include "harness/op.h"

namespace clew {

// Ordered by gravity, so that several verdicts merge with std::max.
enum class Outcome : std::uint8_t { valid, unknown, invalid };

std::string_view to_string(Outcome outcome);

// One call of a counterexample, as it is to be drawn.
struct ShownCall {
  std::int64_t index = -1;  // Of its invocation in the history file.
  std::int64_t process = 0;
  std::string node{};
  std::string f{};
  std::string text{};  // "write 7", "read -> 7", "cas 3 -> 4: refused"
  Nanos invoked{};
  Nanos returned = Nanos::max();  // max: it never came back, or its outcome is unknown.
  Kind outcome = Kind::ok;        // ok, fail (refused cas) or info.
  std::int64_t client = -1;       // See History::client; -1: not known.
};

// "client 3": who made it, as all reports call him.
std::string client_name(const ShownCall& call);

// One step of a legal order: which call, and the state after it.
struct Step {
  std::size_t call = 0;  // Into Counterexample::calls.
  std::string state{};   // "7", "nil"
};

// A call that cannot come next, and why.
struct Blocked {
  std::size_t call = 0;
  std::string reason{};  // "needs 7, but the register holds 8"
};

// How far one order comes, and why no call that is left can follow.
struct LegalOrder {
  std::vector<Step> order{};
  std::vector<Blocked> blocked{};
};

// Why one call must come before another: "wrote what it read".
struct Edge {
  std::size_t from = 0, to = 0;  // Into Counterexample::calls.
  std::string why{};
  // Between transactions only.
  std::string kind{};      // "ww", "wr", "rw", "process", "realtime"
  std::string key{};       // Of ww, wr and rw.
  std::int64_t read = -1;  // The invocation of the transaction whose read proves it; -1: none.
};

// The smallest part of a history that shows what is wrong with it, under the name that its checker
// gives it. The evidence is an order that comes to an end, a cycle, or the calls alone.
struct Counterexample {
  std::string key{};
  std::string anomaly{};  // "stale-read", "never-written", "lost-update", "non-monotonic-read", ...
  std::string sentence{};               // One sentence a tired person understands.
  std::vector<std::string> let_then{};  // Lines of the "Let T1 = ... Then ..." argument.
  std::vector<ShownCall> calls{};       // In order of invocation.
  std::vector<Step> order{};            // The longest legal order of these calls.
  std::vector<Blocked> blocked{};       // Every call that is left, and why it does not fit.
  // Orders as long that leave out other calls or end in another state; at most 9.
  std::vector<LegalOrder> other_orders{};
  std::vector<Edge> cycle{};     // Each edge begins where the one before it ended.
  bool minimal = false;          // No smaller window shows the same anomaly; proven.
  std::size_t calls_in_key = 0;  // Before it was made smaller.
};

// A promise weaker than linearizability: valid, it is kept; invalid, it is broken.
struct Guarantee {
  std::string name{};  // "sequential consistency", "monotonic reads", ... (see weaker.h)
  Outcome outcome = Outcome::valid;
  std::string reason{};  // Of invalid: the calls that show it. Of unknown: the cause.
  std::string key{};     // Where; the first of several keys.
  std::string code{};    // Of unknown, where a limit was reached: see Cause.
};

// How many ok reads returned a value that had certainly been overwritten before
// they were invoked, and how long before at least.
struct StaleReads {
  std::string node{};  // Empty: of all nodes.
  std::uint64_t reads = 0, stale = 0;
  Nanos median{}, worst{};  // Of the stale ones; 0 where there are none.
};

struct Staleness {
  StaleReads all{};
  std::vector<StaleReads> nodes{};  // Those with a stale read, the most of them first.
};

// Failures of one kind that were taken as definite.
struct Classification {
  std::string f{};
  std::string error{};
  std::uint64_t calls = 0;
  std::vector<std::int64_t> ops{};  // Their invocations in the history file, at most 20.
};

// Whether an invalid verdict rests on failures that were taken as definite: on
// keys that make sense as soon as these count as unknown. A note beside the
// verdict, which stands.
struct Audit {
  std::size_t keys = 0;       // Judged again: those that are invalid and have such failures.
  std::size_t resting = 0;    // Of these, valid then.
  std::size_t undecided = 0;  // Of these, nobody knows.
  bool whole = false;         // All invalid keys rest on them: so does the verdict.
  std::vector<Classification> needed{};  // Enough to make the resting keys valid.
  std::string cause{};                   // Of undecided, or why fewer may do: "time limit", ...
};

struct KeyVerdict {
  std::string key{};
  Outcome outcome = Outcome::valid;
  Cause cause{};         // Of unknown: "time limit", "memory limit", "interrupted".
  std::string engine{};  // "zones", "lazy", "frontier"
  std::size_t calls = 0;
  std::size_t unknown_calls = 0;
  std::size_t max_concurrency = 0;
  Nanos check_time{};
  std::uint64_t configurations = 0;  // Explored; 0 for polynomial deciders.
  // Of unknown: of so many events in order of time the first ones have an order.
  std::size_t events = 0, explained = 0;
  // Of invalid and unknown keys of a register: the strongest promise that is certainly kept, or
  // several; "none" where none is.
  std::string still_holds{};
};

// What others can check again without trusting the search.
struct KeyProof {
  std::string key{};
  Outcome outcome = Outcome::valid;
  std::string cause{};  // Of unknown.
  // Events of invocations. Valid: every call that took effect, in an order that explains all;
  // invalid: a few calls that have no order.
  std::vector<std::int64_t> calls{};
  // Of a cycle: why each of them comes before the next one, and the last before the first.
  std::vector<std::string> cycle{};
  // Of transactions, in place of `calls` and `cycle`: members of the certificate, as JSON.
  std::string evidence{};
};

// The undecided key that took most of the search; null: all are decided.
const KeyVerdict* hardest(const std::vector<KeyVerdict>& keys);

// What the weaker promise of a mode makes of an invalid verdict, see promised.h.
struct ByPromise {
  Outcome outcome = Outcome::valid;
  std::string reason{};  // Of invalid and unknown; stands in the middle of a sentence.
  std::string code{};    // Of unknown: see Cause.
};

// When a violation without a counterexample showed.
struct Onset {
  Nanos last_good = Nanos::max();  // max: not known.
  Nanos first_symptom{};
  std::string node{};
  std::int64_t op = -1;     // The offending invocation in the history file, if there is one.
  std::string diagnosis{};  // Where the check itself can tell: "split-brain".
  std::string group{};      // The consensus group, where there are several.
};

// Abnormal events with the same words that one rule lets pass.
struct Tolerated {
  std::string rule{};     // "disk-error"; never changes.
  std::string text{};     // What they have in common.
  std::string example{};  // The first, with its node and time.
  std::uint64_t count = 1;
  std::string command{};  // In a search: repeats the run of the example.
};

struct Verdict {
  std::string checker{};  // "linearizable", "stats"
  Outcome outcome = Outcome::valid;
  Cause cause{};         // Of unknown.
  std::string reason{};  // One sentence.
  // Of invalid without a counterexample, its name: "no-recovery".
  std::string anomaly{};
  std::optional<Onset> onset{};  // Stored as the time and window of its RuledFinding.
  std::string model{};           // "cas-register"; empty where there is none.
  bool exact = true;
  Nanos check_time{};
  std::vector<KeyVerdict> keys{};
  std::vector<Counterexample>
      counterexamples{};           // At most `Limits::counterexamples`, the shortest first.
  std::vector<KeyProof> proofs{};  // As `keys`; empty without Limits::proofs.
  std::size_t dropped_calls = 0;   // Not judged because they cannot matter; see reason.
  // Of invalid registers only.
  std::vector<Guarantee> guarantees{};  // What still holds on every key.
  std::optional<Staleness> staleness{};
  std::optional<Audit> audit{};
  // Of invalid, where the system promised less.
  std::optional<ByPromise> by_promise{};
  // Of transactions: the level that was checked, and the strongest levels that were not refuted.
  std::string isolation{};
  std::vector<std::string> not_refuted{};
  std::vector<Tolerated> tolerated{};  // Of an oracle. Stored for the run as a whole.
};

}  // namespace clew
