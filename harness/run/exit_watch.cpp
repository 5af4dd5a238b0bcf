#include "harness/run/exit_watch.h"

#include <algorithm>
#include <utility>

#include "checkers/oracles/log_quote.h"
#include "harness/checks/backtrace.h"
#include "harness/checks/exit_incident.h"
#include "harness/checks/stop_reasons.h"
#include "harness/error.h"
#include "harness/run/last_words.h"
#include "harness/secrets/redact.h"
#include "harness/util/excerpt.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"

namespace clew {

namespace {

std::vector<std::string> reasons_of(const ServerExit& exit, const std::string& log) {
  constexpr std::size_t own_lines = 5, nearby_lines = 30;
  const Incident::Kind kind = incident_of(exit).kind;
  // A server that chose to exit may say why before its last error.
  std::string own = exit.last_words;
  if (kind == Incident::Kind::exit) own += join(last_messages_of(log, own_lines), "\n");
  std::vector<std::string> reasons =
      reasons_named(own, join(last_messages_of(log, own_lines), "\n") +
                             join(last_errors_of(log, nearby_lines), "\n"));
  if (is_orderly(exit)) reasons.insert(reasons.end(), {"removed-member", "shutdown"});
  return reasons;
}

}  // namespace

ExitWatch::ExitWatch(Cluster& cluster, std::function<Nanos()> now,
                     std::function<void(const ServerExit&)> on_exit,
                     std::vector<std::string> by_design)
    : cluster_(cluster),
      now_(std::move(now)),
      on_exit_(std::move(on_exit)),
      by_design_(std::move(by_design)),
      hook_(cluster.before_each_start([this](const Node& server) { before_start(server); })),
      polling_([this](const std::stop_token& stop) {
        while (sleep_for(std::chrono::milliseconds(250), stop)) report();
      }) {}

void ExitWatch::stop() {
  polling_ = {};
  report();
}

void ExitWatch::expect(const Node& server) {
  const pid_t pid = cluster_.status(server).pid;
  const std::lock_guard lock(mutex_);
  last_ended_[server.text()] = pid;
}

void ExitWatch::look_at(const Node& node) try {
  for (const Node& server : cluster_.servers(node)) {
    const Nanos time = now_();
    const ProcessStatus status = cluster_.status(server);
    if (status.life != Life::gone || status.pid == 0) continue;
    const std::lock_guard lock(mutex_);
    if (std::exchange(last_ended_[server.text()], status.pid) == status.pid) continue;
    if (status.ending == "killed by SIGKILL" && cluster_.was_killed(server)) continue;
    explain(unreported_.emplace_back(ServerExit{time, server.name, server.service, status.ending,
                                                "", starts_[server.text()]}),
            redacted(end_of_log(server)));
  }
} catch (const EnvironmentError&) { return; }  // A lost machine ends the run without a verdict.

void ExitWatch::explain(ServerExit& exit, const std::string& log) const {
  constexpr std::size_t most_lines = 100, longest = 200;  // A server logs more while it shuts down.
  const std::vector<std::string> lines = last_lines_of(log, most_lines);
  exit.last_words = is_crash(exit) ? last_words_in(log) : exit_reason_in(log);
  if (is_crash(exit) && exit.last_words.empty()) exit.site = top_frames(split_by(log, "\n"));
  exit.is_by_design = contains(by_design_, exit.ending);
  for (const std::string& line : lines)
    for (const std::string& words : by_design_)
      if (!exit.is_by_design && line.find(words) != std::string::npos) {
        exit.is_by_design = true;
        if (!is_crash(exit)) exit.last_words = excerpt(with_readable_log(line), longest);
      }
  if (exit.last_words.empty() && !lines.empty())
    exit.last_line = excerpt(with_readable_log(lines.front()), longest);
  if (!is_crash(exit)) exit.first_error = first_error_before(exit.last_words, log);
  exit.named_reasons = reasons_of(exit, log);
}

void ExitWatch::before_start(const Node& server) try {
  look_at(server);
  const std::uint64_t size = cluster_.machine(server).size_of(Machine::log_of(server.service));
  const std::lock_guard lock(mutex_);
  log_starts_[server.text()] = size;
  starts_[server.text()] = now_();
} catch (const EnvironmentError&) { return; }  // Likewise.

// Without what earlier processes wrote. The mutex is held.
std::string ExitWatch::end_of_log(const Node& server) {
  constexpr std::uint64_t most_bytes = 256 << 10;  // A backtrace can be long.
  const Machine& machine = cluster_.machine(server);
  const std::string log = Machine::log_of(server.service);
  const std::uint64_t size = machine.size_of(log);
  return machine.read(log, std::max(log_starts_[server.text()], size - std::min(size, most_bytes)),
                      most_bytes);
}

void ExitWatch::report() {
  for (const Node& node : cluster_.nodes()) look_at(node);
  std::unique_lock lock(mutex_);
  const std::vector<ServerExit> exits = std::exchange(unreported_, {});
  lock.unlock();
  for (const ServerExit& exit : exits) on_exit_(exit);
}

}  // namespace clew
