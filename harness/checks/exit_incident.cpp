#include "harness/checks/exit_incident.h"

#include <algorithm>

#include "harness/known_issue.h"
#include "harness/systems/runtime_alarms.h"

namespace clew {
namespace {

Incident::Kind kind_of_exit(const ServerExit& exit) {
  using Kind = Incident::Kind;
  const auto says = [&](const char* words) {
    return exit.last_words.find(words) != std::string::npos;
  };
  const bool has_aborted =
      exit.ending.starts_with("killed by SIGABRT") || exit.ending == "exited with 134";
  if (exit.ending.starts_with("killed by SIGBUS")) return Kind::bus_error;
  if (is_crash(exit) && (!has_aborted || std::ranges::any_of(memory_error_words, says)))
    return Kind::crash;
  // A plain exit that the system's file lists stays its author's choice.
  const bool has_failed = !exit.is_by_design && exit.ending.starts_with("exited with ") &&
                          exit.ending != "exited with 0" && exit.ending != "exited with 143";
  if ((has_aborted || has_failed) && is_runtime_error(exit.last_words)) return Kind::runtime_error;
  if (exit.is_by_design) return Kind::designed_exit;
  if (exit.ending == "killed by SIGKILL") return Kind::foreign_kill;
  if (has_aborted) return Kind::abort;
  return says("panic: ") || says(" panicked at ") ? Kind::panic : Kind::exit;
}

}  // namespace

// Every failed assertion ends in the same signal, so the ending alone names no bug.
Incident incident_of(const ServerExit& exit) {
  const std::string words = (exit.first_error.empty() ? "" : exit.first_error + "; ") +
                            (exit.last_words.empty() ? no_reason_logged : exit.last_words) + "; " +
                            exit.ending;
  return {kind_of_exit(exit), exit.time,
          exit.node,          exit.site.empty() ? words : words_with_site(words, exit.site),
          exit.started,       exit.named_reasons};
}

std::string exit_sentence(const ServerExit& exit) {
  std::string sentence = exit.node + (exit.service.empty() ? "" : "/" + exit.service) +
                         (is_crash(exit) ? " crashed" : " ended") + " after " +
                         format_duration(exit.time) + ": " + exit.ending;
  if (!exit.first_error.empty())
    return sentence + ", with '" + exit.first_error + "' and then '" + exit.last_words + "'";
  if (!exit.last_words.empty()) return sentence + ", with '" + exit.last_words + "'";
  if (!exit.site.empty()) return sentence + ", in " + exit.site;
  return exit.last_line.empty() ? sentence
                                : sentence + "; its last line was '" + exit.last_line + "'";
}

}  // namespace clew
