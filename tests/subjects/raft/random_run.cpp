#include "tests/subjects/raft/random_run.h"

#include <algorithm>
#include <array>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "checkers/linearizable.h"
#include "checkers/models/cas_register.h"
#include "tests/subjects/raft/simulated_cluster.h"

namespace raft {
namespace {

using clew::Kind;
using clew::Op;
using clew::Value;
using std::chrono::milliseconds;

constexpr int client_count = 8;
constexpr Time patience = milliseconds(700);  // Of a client.
constexpr Time to_recover = std::chrono::seconds(5);

class Run {
 public:
  Run(const Settings& settings, std::uint64_t seed, const SimulatedCluster::Listener& on_send)
      : random_(clew::Rng::stream(seed, "run")),
        cluster_(settings, random_.chance(0.5) ? 3 : 5, random_.next()) {
    cluster_.on_send(on_send);
  }

  RandomRun go(Time length) {
    for (int client = 0; client < client_count; ++client) next_operation(client, client);
    cluster_.run_for(milliseconds(700));
    const Time end = cluster_.now() + length;
    while (cluster_.now() < end && cluster_.broken().empty()) {
      break_something();
      cluster_.run_for(up_to(milliseconds(800)));
    }
    cluster_.heal();
    healed_ = cluster_.now();
    cluster_.run_for(to_recover);
    return {.finding = finding(), .answered = answered_};
  }

 private:
  Time up_to(Time most) { return Time(random_.between(1, most.count())); }
  NodeId some_node() { return random_.pick(cluster_.nodes()); }
  NodeId some_leader() {  // More often than others it is worth it.
    const NodeId leader = cluster_.leader();
    return leader == 0 || random_.chance(0.3) ? some_node() : leader;
  }

  void break_something() {
    const NodeId node = some_leader();
    const Time lasts = up_to(milliseconds(1500));
    switch (random_.below(12)) {
      case 0: cluster_.cut_off(node); break;
      case 1: cluster_.split({some_node(), some_node()}); break;
      case 2:
        for (int links = 0; links < 4; ++links) cluster_.cut(some_node(), some_node());
        break;
      case 3: cluster_.mend_links(); break;
      case 4: cluster_.slow_down(up_to(milliseconds(400))); break;
      case 5:
        cluster_.pause(node);
        cluster_.after(lasts, [this, node] { cluster_.resume(node); });
        break;
      case 6: {
        const bool power = random_.chance(0.5);
        for (const NodeId each : cluster_.nodes())
          if (random_.chance(0.6)) go_down(each, power, up_to(milliseconds(300)));
        break;
      }
      case 7: go_down(node, random_.chance(0.5), lasts); break;
      case 8: cluster_.hand_over(some_node()); break;
      case 9: cluster_.remove_node(some_node()); break;
      case 10:
        if (cluster_.nodes().size() < 9) cluster_.add_node();
        break;
      default: cluster_.heal(); break;
    }
  }

  void go_down(NodeId node, bool power, Time lasts) {
    power ? cluster_.lose_power(node) : cluster_.kill(node);
    cluster_.after(lasts, [this, node] { cluster_.start(node); });
  }

  // ---- Clients. Each value is written once.

  void next_operation(int client, std::int64_t process) {
    cluster_.after(up_to(milliseconds(20)), [this, client, process] { ask(client, process); });
  }

  void ask(int client, std::int64_t process) {
    Op op{.process = process, .key = "k" + std::to_string(random_.below(3))};
    Request request{.key = op.key};
    const Value& seen = seen_[op.key];
    if (const std::uint64_t draw = random_.below(5); draw < 2) {
      op.f = "read";
    } else {
      request.kind = Request::Kind::write;
      request.value = std::to_string(++last_value_);
      op.f = draw == 4 && !seen.is_nil() ? "cas" : "write";
      op.value = Value(last_value_);
      if (op.f == "cas") {
        request.old = to_json(seen);
        op.value = Value::List{seen, last_value_};
      }
    }
    record(op);
    // The answer or the end of patience, whichever is first.
    const auto waits = std::make_shared<bool>(true);
    const auto end = [this, client, op, waits](const std::optional<Answer>& answer) {
      if (std::exchange(*waits, false)) complete(client, op, answer);
    };
    cluster_.after(patience, [end] { end(std::nullopt); });
    cluster_.ask(some_node(), request, end);
  }

  void complete(int client, Op op, const std::optional<Answer>& answer) {
    const bool reads = op.f == "read";
    const Value wanted = op.f == "cas" ? op.value.as_list().at(1) : op.value;
    op.kind = reads ? Kind::fail : Kind::info;
    if (answer) switch (answer->kind) {
        case Answer::Kind::done:
          op.kind = Kind::ok;
          if (reads) op.value = clew::parse_json(answer->value);
          seen_[op.key] = reads ? op.value : wanted;
          break;
        case Answer::Kind::absent: op.kind = Kind::ok; break;
        case Answer::Kind::differs:
          op.kind = Kind::fail;
          op.error = clew::compare_failed;
          break;
        case Answer::Kind::refused: op.kind = Kind::fail; break;
        case Answer::Kind::unknown: break;
      }
    if (op.kind == Kind::ok) {
      ++answered_;
      if (!reads) last_write_ = cluster_.now();
    }
    record(op);
    next_operation(client, op.kind == Kind::info ? op.process + client_count : op.process);
  }

  void record(Op op) {
    op.time = cluster_.now();
    op.index = static_cast<std::int64_t>(ops_.size());
    ops_.push_back(std::move(op));
  }

  std::string finding() {
    if (!cluster_.broken().empty()) return cluster_.broken();
    const clew::Verdict verdict =
        clew::linearizable<clew::CasRegister>({.brief = true})
            ->check(clew::History(std::move(ops_), client_count), {.threads = 1}, {});
    if (verdict.outcome == clew::Outcome::invalid) return "clients saw what cannot be";
    if (verdict.outcome == clew::Outcome::unknown) return "not judged: " + verdict.reason;
    if (last_write_ <= healed_) return "all is healed, and nothing can be written";
    return {};
  }

  clew::Rng random_;
  SimulatedCluster cluster_;
  std::vector<Op> ops_;
  std::map<std::string, Value> seen_;
  std::int64_t last_value_ = 0;
  std::size_t answered_ = 0;
  Time last_write_{}, healed_{};
};

}  // namespace

RandomRun run_at_random(const Settings& settings, std::uint64_t seed, Time length,
                        const SimulatedCluster::Listener& on_send) {
  return Run(settings, seed, on_send).go(length);
}

}  // namespace raft
