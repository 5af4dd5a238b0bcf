// Transactions whose events name no process, as Elle allows.

#include <algorithm>
#include <deque>

#include "checkers/formats/import_formats.h"
#include "harness/error.h"

namespace clew {
namespace {

// What a completion has in common with its invocation: all but the results of reads.
std::string request_of(const Op& op) {
  Value::List request{op.key, op.f};
  for (const Value& part : op.value.as_list()) {
    const Value::List& items = part.as_list();
    const bool read = items[0] == "r" || items[0] == "read";
    request.emplace_back(Value::List{items[0], items[1], read ? Value() : items[2]});
  }
  return canonical_json(request);
}

class OpenTransactions {
 public:
  explicit OpenTransactions(const std::vector<Op>& ops)
      : ascending_(std::ranges::adjacent_find(ops, std::greater_equal<>(), &Op::time) ==
                   ops.end()) {}

  void invoke(const Op& op) { open_[request_of(op)].push_back({op.process, op.time, completed_}); }

  // Gives `op` the process of its invocation, if it has one. False if that could be several.
  bool complete(Op& op) {
    const bool has_steps = op.value.is_list();
    const auto fitting = has_steps ? open_.find(request_of(op)) : open_.begin();
    ++completed_;
    if (fitting == open_.end()) return true;
    std::deque<Invocation>& same = fitting->second;
    if ((!has_steps && open_.size() > 1) || !interchangeable(same.front(), same.back()) ||
        (!ascending_ && same.size() > 2))
      return false;
    op.process = same.front().process;
    same.pop_front();
    if (same.empty()) open_.erase(fitting);
    return true;
  }

 private:
  struct Invocation {
    std::int64_t process = 0;
    Nanos time{};
    std::size_t completed_before = 0;
  };

  // Whether the same transactions precede both in real time.
  bool interchangeable(const Invocation& a, const Invocation& b) const {
    return ascending_ ? a.completed_before == b.completed_before : a.time == b.time;
  }

  bool ascending_;
  std::size_t completed_ = 0;
  std::unordered_map<std::string, std::deque<Invocation>> open_{};  // By request.
};

}  // namespace

void supply_processes(Imported& imported) {
  OpenTransactions open(imported.ops);
  std::int64_t next = 0;
  const auto reject = [&](std::size_t i, const char* why) {
    throw UsageError("line " + std::to_string(imported.lines[i]) + ": " + why);
  };
  const auto is_client = [](const Op& op) { return op.process != nemesis_process; };
  const bool first_has_one =
      std::ranges::find_if(imported.ops, is_client)->process != missing_process;
  for (std::size_t i = 0; i < imported.ops.size(); ++i) {
    Op& op = imported.ops[i];
    if (!is_client(op)) continue;
    if ((op.process != missing_process) != first_has_one)
      reject(i, first_has_one
                    ? "this event has no process, unlike those before; give all one, or none"
                    : "this event has a process, unlike those before; give all one, or none");
    if (first_has_one) continue;
    op.process = next;
    if (op.kind == Kind::invoke) {
      open.invoke(op);
    } else if (!open.complete(op)) {
      reject(i, "this event could complete several open transactions; give each event a process");
    }
    if (op.process == next) ++next;
  }
  imported.verbatim = false;
  imported.notes.emplace_back(
      "no event names its process, so each transaction counts as a client of its own and no "
      "session's order is checked");
}

}  // namespace clew
