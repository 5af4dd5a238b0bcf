#include "checkers/transactions/describe.h"

#include <algorithm>
#include <map>

#include "harness/util/excerpt.h"

namespace clew::txn {
namespace {

class Describer {
 public:
  explicit Describer(const TxnHistory& history) : history_(history) {}

  Counterexample of_reads(const Finding& finding, std::vector<Id> txns) const {
    const Id writer = writer_of(finding.element);
    Counterexample shown = with_calls(finding, txns);
    shown.sentence = finding.name + " on key " + key(finding.reads.front()) + ": " +
                     what_is_wrong(finding, writer) + ".";
    return shown;
  }

  Counterexample of_cycle(const Finding& finding, std::vector<Id> txns) const {
    const std::vector<Link>& cycle = finding.cases[finding.shown].cycle;
    Counterexample shown = with_calls(finding, txns);
    const auto call = [&](Id txn) {
      return static_cast<std::size_t>(std::find(txns.begin(), txns.end(), txn) - txns.begin());
    };
    for (const Link& link : cycle) {
      const bool by_read = link.step != none && !history_.steps[link.step].write;
      shown.cycle.push_back({.from = call(link.from),
                             .to = call(link.to),
                             .why = why(link),
                             .kind = kind_name(link.kind),
                             .key = link.step == none ? "" : key(link.step),
                             .read = by_read ? history_.txns[txn_of(link.step)].index : -1});
    }
    shown.minimal = txns.size() == 2 && finding.cases.size() == 1;
    shown.sentence = finding.name + ": each of " + std::to_string(cycle.size()) +
                     " transactions must come before the next, in a cycle: " + outline(cycle) + ".";
    add_other_cases(finding, shown);
    return shown;
  }

 private:
  Id txn_of(Id step) const { return history_.steps[step].txn; }
  std::string op(Id txn) const { return "op " + std::to_string(history_.txns[txn].index); }
  std::string text(Token token) const { return unquoted(history_.json(token)); }
  static std::string unquoted(const std::string& json) {
    return excerpt(json.starts_with('"') ? json.substr(1, json.size() - 2) : json, 40);
  }
  std::string key(Id step) const { return text(history_.keys[history_.steps[step].key].name); }
  std::string value(Id element) const { return text(history_.elements[element].value); }

  // Of a long list its end.
  std::string result(Id read) const {
    constexpr int most_elements = 8;
    Id version = history_.steps[read].item;
    if (version == none) return "?";
    std::string out;
    for (int i = 0; i < most_elements && history_.versions[version].parent != none; ++i) {
      out.insert(0, text(history_.versions[version].value) + (i == 0 ? "" : " "));
      version = history_.versions[version].parent;
    }
    if (!history_.initial.empty() && history_.versions[history_.steps[read].item].parent == none)
      return unquoted(history_.initial);
    if (!history_.lists()) return out.empty() ? "nil" : out;
    return (history_.versions[version].parent == none ? "[" : "[... ") + out + "]";
  }
  std::string reading(Id read) const { return op(txn_of(read)) + " read " + result(read); }

  std::string steps_of(const Txn& txn) const {
    constexpr Id most_steps = 20;
    std::string out;
    for (Id step = txn.first_step; step < txn.end_step; ++step) {
      if (step > txn.first_step) out += ", ";
      if (step - txn.first_step == most_steps) return out + "...";
      const MicroOp& own = history_.steps[step];
      out += own.write ? (history_.lists() ? "append " : "w ") + key(step) + " " + value(own.item)
                       : "r " + key(step) + " " + result(step);
    }
    return out;
  }

  // One that may have committed, if there is one.
  Id writer_of(Id element) const {
    Id writer = none;
    for (const MicroOp& step : history_.steps)
      if (step.write && step.item == element &&
          (writer == none || history_.txns[writer].outcome == Kind::fail))
        writer = step.txn;
    return writer;
  }

  // "op 4's append of 7": its last write to the key of `step`.
  std::string write_of(Id txn, Id step) const {
    Id element = none;
    for (Id at = history_.txns[txn].first_step; at < history_.txns[txn].end_step; ++at)
      if (history_.steps[at].write && history_.steps[at].key == history_.steps[step].key)
        element = history_.steps[at].item;
    return op(txn) + (history_.lists() ? "'s append of " : "'s write of ") + value(element);
  }

  // Leaves `txns` as the calls are: by invocation.
  Counterexample with_calls(const Finding& finding, std::vector<Id>& txns) const {
    std::sort(txns.begin(), txns.end(), [&](Id a, Id b) {
      return std::pair(history_.txns[a].invoked, a) < std::pair(history_.txns[b].invoked, b);
    });
    Counterexample shown{.anomaly = finding.name, .calls_in_key = history_.txns.size()};
    for (const Id id : txns) {
      const Txn& txn = history_.txns[id];
      shown.calls.push_back({.index = txn.index,
                             .process = txn.process,
                             .node = history_.nodes[txn.node],
                             .f = "txn",
                             .text = op(id) + ": " + steps_of(txn),
                             .invoked = txn.invoked,
                             .returned = txn.outcome == Kind::info ? Nanos::max() : txn.completed,
                             .outcome = txn.outcome});
      shown.let_then.push_back(op(id) + " (" + std::string(to_string(txn.outcome)) +
                               ") = " + steps_of(txn));
    }
    return shown;
  }

  std::string what_is_wrong(const Finding& finding, Id writer) const {
    const std::string &name = finding.name, first = reading(finding.reads.front());
    if (finding.reads.size() == 2) {
      const Id second = finding.reads.back();
      if (name == "internal") return first + " and then " + result(second);
      return first + " and " + reading(second) +
             (name == "lost-update" ? ", and both then wrote on top of that same version"
                                    : "; neither is a prefix of the other");
    }
    const std::string element = value(finding.element);
    if (name == "garbage-read") return first + ", but no transaction wrote " + element;
    if (name == "duplicate-elements") return first + ", which holds " + element + " twice";
    if (name == "internal") return first + " after its own write of " + element;
    if (name == "future-read") return first + " before it wrote " + element + " itself";
    const std::string write = element + ", which " + op(writer) + " wrote";
    if (name == "G1a") return first + " with " + write + ", but that transaction failed";
    if (name == "G1b") return first + " with " + write + " before its last write to the key";
    if (name == "dirty-update")
      return first + ", where a committed append follows " + write + " and then failed";
    return first + " with " + write + ", but not after that transaction's earlier appends";
  }

  std::string why(const Link& link) const {
    if (link.kind == Dep::process) return "process: one client ran " + both(link, " before ");
    if (link.kind == Dep::realtime) return "realtime: " + both(link, " ended before ") + " began";
    return kind_name(link.kind) + (" on key " + key(link.step)) + ": " + evidence(link);
  }
  std::string both(const Link& link, const char* between) const {
    return op(link.from) + between + op(link.to);
  }

  std::string evidence(const Link& link) const {
    const Id step = link.step;
    if (link.assumed && link.kind == Dep::follows)
      return "if " + write_of(link.from, step) + " came before " + write_of(link.to, step);
    const std::string read = reading(step);
    if (link.kind == Dep::wr) return read + ", as " + op(link.from) + " wrote it";
    const std::string later = write_of(link.to, step);
    if (link.assumed) return read + ", if " + later + " came after that";
    if (link.kind == Dep::ww) return read + ", so " + op(link.from) + " appended before " + later;
    if (link.kind == Dep::atomic)
      return read + " and saw " + op(link.from) + ", so " + write_of(link.from, step) + " is older";
    if (link.kind == Dep::follows) return read + " and wrote next, before " + later;
    return read + (history_.lists() ? ", without " : ", older than ") + later;
  }

  // "op 0 -wr-> op 2 -rw-> op 0"
  std::string outline(const std::vector<Link>& cycle) const {
    constexpr std::size_t most_links = 8;
    std::string out;
    for (std::size_t i = 0; i < std::min(cycle.size(), most_links); ++i)
      out += op(cycle[i].from) + " -" + kind_name(cycle[i].kind) + "-> ";
    return out + (cycle.size() > most_links ? "... " : "") + op(cycle.front().from);
  }

  void add_other_cases(const Finding& finding, Counterexample& shown) const {
    constexpr std::size_t most_cases = 8;
    if (finding.cases.size() == 1) return;
    shown.sentence += " Every other order of the writes gives a cycle, too.";
    std::size_t listed = 0;
    for (Id i = 0; i < finding.cases.size() && listed < most_cases; ++i) {
      if (i == finding.shown) continue;
      std::string line = "Otherwise " + outline(finding.cases[i].cycle);
      for (const Link& link : finding.cases[i].cycle)
        if (link.assumed) line += "; " + why(link);
      shown.let_then.push_back(line);
      ++listed;
    }
    if (const std::size_t left = finding.cases.size() - 1 - listed; left > 0)
      shown.let_then.push_back("The certificate has " + std::to_string(left) + " more.");
  }

  const TxnHistory& history_;
};

}  // namespace

Counterexample describe(const TxnHistory& history, const Finding& finding, std::vector<Id> core) {
  const Describer describer(history);
  return finding.cases.empty() ? describer.of_reads(finding, std::move(core))
                               : describer.of_cycle(finding, std::move(core));
}

const char* kind_name(Dep kind) {
  switch (kind) {
    case Dep::wr: return "wr";
    case Dep::rw:
    case Dep::fractured: return "rw";
    case Dep::process: return "process";
    case Dep::realtime: return "realtime";
    default: return "ww";
  }
}

}  // namespace clew::txn
