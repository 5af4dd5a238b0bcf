#include "harness/io/event_stream.h"

#include <deque>
#include <set>
#include <unordered_map>
#include <utility>

#include "harness/io/event_batches.h"

namespace clew {

EventStream unpaired_events(std::span<const Op> ops) {
  return [ops](const EventVisitor& visit) {
    for (const Op& op : ops) visit(op, nullptr);
  };
}

EventStream unpaired_events(const EventFile& file) {
  return [&file](const EventVisitor& visit) {
    EventBatches batches(file);
    for (std::vector<Op> ops = batches.next(); !ops.empty(); ops = batches.next()) {
      unpaired_events(ops)(visit);
      batches.reuse(std::move(ops));
    }
  };
}

EventStream paired_events(const History& history) {
  return [&history](const EventVisitor& visit) {
    const auto ops = history.ops();
    for (std::size_t i = 0; i < ops.size(); ++i) {
      const std::size_t end = ops[i].kind == Kind::invoke ? history.completion(i) : History::none;
      visit(ops[i], end == History::none ? nullptr : &ops[end]);
    }
  };
}

EventStream paired_events(const EventFile& file, const HistoryOutline& outline) {
  return [&file, &outline](const EventVisitor& visit) {
    struct Held {
      Op event;
      const Op* completion = nullptr;
      bool waits = false;
    };
    std::set<std::pair<std::int64_t, Nanos>> unanswered;
    for (const Op& op : outline.unanswered) unanswered.emplace(op.process, op.time);
    std::deque<Held> held;
    std::unordered_map<std::int64_t, Held*> open;  // By process.
    read_in_time_order(file, [&](const Op& op, const Op& /*invocation*/) {
      Held& last = held.emplace_back(Held{op});
      if (op.kind == Kind::invoke) {
        last.waits = !unanswered.contains({op.process, op.time});
        if (last.waits) open[op.process] = &last;
      } else if (const auto invocation = open.extract(op.process)) {
        invocation.mapped()->completion = &last.event;
        invocation.mapped()->waits = false;
      }
      for (; !held.empty() && !held.front().waits; held.pop_front())
        visit(held.front().event, held.front().completion);
    });
    for (const Held& rest : held) visit(rest.event, rest.completion);  // The file has grown.
  };
}

}  // namespace clew
