#include "harness/checks/server_health/uncaught_exceptions.h"

#include <algorithm>

#include "harness/records/server_exit.h"
#include "harness/systems/runtime_alarms.h"
#include "harness/util/excerpt.h"
#include "harness/util/text_pattern.h"

namespace clew {

// Of Java, Go's HTTP server, Python and Rust. The last two give the message on a later line.
const std::vector<Alarm>& UncaughtExceptions::beginnings() {
  static const std::vector<Alarm> all{{.text = "Exception in thread \""},
                                      {.text = "http: panic serving "},
                                      {.text = "Traceback (most recent call last):"},
                                      {.text = "' panicked at "}};
  return all;
}

void UncaughtExceptions::read(const std::string& node, std::string_view line, bool has_alarm) {
  constexpr std::size_t most_kept = 10'000, most_defects = 100;
  if (awaited_in_.empty() || awaited_in_ != node) {
    if (!search_.may_match(line) || std::ranges::none_of(beginnings(), [&](const Alarm& it) {
          return line.find(it.text) != line.npos;
        }))
      return;
    awaits_class_ = line.ends_with("last):");
    if (line.ends_with(':')) return void(awaited_in_ = has_alarm ? "" : node);
  } else if (line.empty() ||
             (awaits_class_ && (line.find(' ') < line.find(':') || line.starts_with('-')))) {
    // A frame, or a line of another thread.
    return;
  }
  awaited_in_.clear();
  const bool is_defect = is_runtime_error(line);
  if (has_alarm || (is_defect ? defects_++ >= most_defects : found_.size() >= most_kept)) return;
  found_.push_back({is_defect ? Incident::Kind::runtime_error : Incident::Kind::uncaught_exception,
                    never, node, kept_words(line)});
}

void UncaughtExceptions::add_to(Ledger& ledger, const RunEvidence& run) const {
  constexpr std::size_t compared = 60;
  for (const Incident& it : found_) {
    const auto is_its_exit = [&, words = it.text.substr(0, compared)](const ServerExit& exit) {
      return exit.node == it.node &&
             (exit.last_words + exit.first_error + exit.last_line).find(words) != std::string::npos;
    };
    if (std::ranges::none_of(run.records.all<ServerExit>(), is_its_exit))
      ledger.add(it, "panicked", it.node + " reported '" + excerpt(it.text, 200) + "'");
  }
}

}  // namespace clew
