#include "harness/checks/server_health/uncaught_exceptions.h"

#include <algorithm>

#include "checkers/oracles/log_quote.h"
#include "harness/checks/exit_incident.h"
#include "harness/checks/stop_reasons.h"
#include "harness/known_issue.h"
#include "harness/util/excerpt.h"
#include "harness/util/text_pattern.h"

namespace clew {

const std::vector<Alarm>& UncaughtExceptions::beginnings() {
  static const std::vector<Alarm> all = [] {
    std::vector<Alarm> alarms;
    for (const char* mark : MessageReader::exception_marks()) alarms.push_back({.text = mark});
    return alarms;
  }();
  return all;
}

void UncaughtExceptions::read(const std::string& node, std::string_view line, bool has_alarm) {
  Log& log = logs_[node];
  if (const auto ended = log.reader.add(line, search_.may_match(line))) note(node, log, *ended);
  if (!log.reader.is_open()) return;
  if (log.reader.has_just_begun()) {
    log.has_alarm = false;
    log.frames = {};
  }
  log.has_alarm = log.has_alarm || has_alarm;
  log.frames.add(line);
}

void UncaughtExceptions::note(const std::string& node, const Log& log,
                              const LogMessage& exception) {
  constexpr std::size_t most_kept = 10'000, most_defects = 100;
  if (log.has_alarm) return;
  const bool is_defect = !is_io_failure(exception) && !is_declared(declared_, exception);
  if (is_defect ? defects_++ >= most_defects : found_.size() >= most_kept) return;
  const std::string words = kept_words(exception.headline);
  if (is_defect && exception.may_be_uncaught)
    return found_.push_back({{Incident::Kind::failed_check, never, node,
                              "tracebacks interleave, so it is unknown whether this was handled: " +
                                  words + "; if it is harmless, list it under exits-by-design"},
                             words});
  found_.push_back(
      {{is_defect ? Incident::Kind::runtime_error : Incident::Kind::uncaught_exception, never, node,
        is_defect && !log.frames.site().empty() ? words_with_site(words, log.frames.site())
                                                : words},
       words});
}

void UncaughtExceptions::add_to(Observation& seen, const RunEvidence& run) {
  constexpr std::size_t longest = 200;
  for (auto& [node, log] : logs_)
    if (const auto last = log.reader.finish()) note(node, log, *last);
  for (const Found& it : found_) {
    const std::string words = excerpt(with_readable_log(it.headline), longest);
    const auto is_its_exit = [&](const ServerExit& exit) {
      // Runs before 0.7.0 may quote another part of its lines.
      const auto is_quoted_in = [&](const std::string& quote) {
        return !quote.empty() && (quote.find(words) != quote.npos || words.ends_with(quote));
      };
      return exit.node == it.incident.node && !is_orderly(exit) && is_quoted_in(exit.last_words);
    };
    if (std::ranges::none_of(run.records.all<ServerExit>(), is_its_exit))
      seen.add(incident_finding(it.incident, "panicked",
                                it.incident.node + " reported '" + words + "'"));
  }
}

}  // namespace clew
