#include "checkers/messaging/log_cycles.h"

#include <algorithm>

#include "harness/util/excerpt.h"

namespace clew::messaging {
namespace {

// The transaction of `poll` returned the record of `send`.
struct Dependency {
  const std::string* key = nullptr;
  const Log* log = nullptr;
  const Send* send = nullptr;
  const Poll* poll = nullptr;
  Offset offset = 0;

  void add_witnesses(std::vector<Witness>& to) const {
    for (const Witness& each : {log->witness(*send), log->witness(*poll, offset)})
      to.push_back({each.request, "key " + excerpt(*key, 40) + ": " + each.text()});
  }
};

struct Reader {
  std::vector<Dependency> dependencies{};
  std::size_t followed = 0;
  bool is_on_path = false;
};
using Readers = std::map<std::uint32_t, Reader>;  // By Request::at().

// Depth first and without recursion, as a chain may be as long as the history.
std::vector<Dependency> find_cycle(Readers& readers) {
  for (auto& [at, start] : readers) {
    for (std::vector<Reader*> path{&start}; !path.empty();) {
      Reader& last = *path.back();
      last.is_on_path = last.followed < last.dependencies.size();
      if (!last.is_on_path) {
        path.pop_back();
        continue;
      }
      const auto next = readers.find(last.dependencies[last.followed++].send->request.at());
      if (next == readers.end()) continue;
      if (!next->second.is_on_path) {
        path.push_back(&next->second);
        continue;
      }
      std::vector<Dependency> cycle;
      for (auto it = std::ranges::find(path, &next->second); it != path.end(); ++it)
        cycle.push_back((*it)->dependencies[(*it)->followed - 1]);
      return cycle;
    }
  }
  return {};
}

}  // namespace

void check_cycles(const LogHistory& history, Anomalies& anomalies) {
  if (!history.is_jepsens) return;
  // Only an operation that also sends can be on a cycle, whatever its `f` is.
  std::vector<bool> has_sent;
  for (const auto& [key, log] : history.logs)
    for (const Send& send : log.sends) {
      if (send.request.at() >= has_sent.size()) has_sent.resize(send.request.at() + 1);
      has_sent[send.request.at()] = true;
    }
  Readers readers;
  std::size_t calls = 0;
  for (const auto& [key, log] : history.logs) {
    calls += log.sends.size() + log.polls.size();
    for (const Poll& poll : log.polls) {
      if (poll.request.at() >= has_sent.size() || !has_sent[poll.request.at()]) continue;
      for (const Record& record : poll.records)
        if (const auto& send = log.messages[record.message].send;
            send && log.sends[*send].committed)
          readers[poll.request.at()].dependencies.push_back(
              {&key, &log, &log.sends[*send], &poll, record.offset});
    }
  }
  if (readers.empty() || !anomalies.begin_key("", calls)) return;
  const std::vector<Dependency> cycle = find_cycle(readers);
  if (cycle.empty()) return;
  std::vector<Witness> witnesses;
  for (const Dependency& each : cycle) each.add_witnesses(witnesses);
  if (cycle.size() == 1)
    anomalies.add(Violation::precommitted_read,
                  "a transaction polled its own record before it committed", std::move(witnesses));
  else
    anomalies.add(
        Violation::cycle,
        "each of " + std::to_string(cycle.size()) +
            " transactions polled a record of another of them, so none can have committed first",
        std::move(witnesses));
}

}  // namespace clew::messaging
