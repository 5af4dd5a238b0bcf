// A server that crashes may log nothing, and its restart hides the crash from every other check.

#include "checkers/oracles/crashes.h"

#include <algorithm>
#include <array>

#include "checkers/oracles/excuses.h"
#include "checkers/oracles/scanning_oracle.h"
#include "harness/fault_effects.h"

namespace clew {

bool is_crash(const ServerExit& exit) {
  constexpr std::array endings{"killed by SIGSEGV", "killed by SIGABRT", "killed by SIGBUS",
                               "killed by SIGILL", "killed by SIGFPE", "killed by SIGTRAP",
                               // How a shell script passes on SIGABRT and SIGSEGV.
                               "exited with 134", "exited with 139"};
  return std::ranges::any_of(endings, [&](const char* it) { return exit.ending.starts_with(it); });
}

bool is_explained(const ServerExit& exit, const std::vector<FaultRecord>& faults) {
  return std::ranges::any_of(faults, [&](const FaultRecord& fault) {
    if (std::min(fault.due, fault.applied) > exit.time) return false;
    const FaultEffects effects = effects_of(fault);
    const std::vector<std::string> hit = nodes_hit(fault.hit);
    // While a fault is being applied, it is not known whom it hits.
    const bool may_hit = (hit.empty() && fault.error.empty()) ||
                         std::ranges::any_of(hit, [&](const std::string& server) {
                           return server.substr(0, server.find('/')) == exit.node;
                         });
    // In a power loss the disk may go before the process.
    if (may_hit && exit.time <= fault.healed &&
        (effects.may_crash_server || effects.corrupts_data || effects.upgrades ||
         effects.loses_unsynced_writes))
      return true;
    const bool is_new_member = effects.changes_membership && fault.error.empty();
    return is_new_member ? ruins_data(fault, exit.node) : may_end_server(fault, exit.node);
  });
}

namespace {

struct CrashOracle final : EvidenceOracle {
  static constexpr std::string_view name = "crashes";
  static constexpr std::string_view summary = "no server crashes, unless a fault explains it";
  static constexpr int rank = 10;

  std::optional<Verdict> check(const History& /*history*/, const RunEvidence& run) const override {
    if (run.folder.empty()) return std::nullopt;
    std::vector<ServerExit> crashes = read_server_exits(run.folder);
    std::erase_if(crashes, [&](const auto& exit) {
      return !is_crash(exit) || is_explained(exit, run.faults);
    });
    if (crashes.empty()) return std::nullopt;
    const ServerExit& first = crashes.front();
    return Verdict{
        .outcome = Outcome::invalid,
        .reason =
            first.node + (first.service.empty() ? "" : "/" + first.service) + " crashed after " +
            format_duration(first.time) + ": " + first.ending +
            (crashes.size() > 1 ? "; " + std::to_string(crashes.size()) + " crashes in all" : ""),
        .anomaly = "crashed",
        .onset = Onset{.first_symptom = first.time, .node = first.node}};
  }
  std::string_view headline(const Verdict& /*invalid*/) const override {
    return "A SERVER CRASHED";
  }
  bool fails_if_writes_are_lost() const override { return true; }
};

const Register<Oracle, CrashOracle> crash_oracle_registered;

}  // namespace
}  // namespace clew
