#include "harness/run/replication_readiness.h"

#include <algorithm>

#include "harness/roles.h"
#include "harness/systems/group_survey.h"
#include "harness/util/text.h"
#include "nemesis/leader_claims.h"

namespace clew {

ReplicationReadiness::ReplicationReadiness(Cluster& cluster, System& system)
    : cluster_(cluster),
      primary_(dynamic_cast<HasPrimary*>(&system)),
      leading_(leading_nodes(system, cluster)) {
  const LogPatterns patterns = system.facts().log_patterns;
  if (patterns.snapshot_transfer.empty() || patterns.snapshot_installed.empty()) return;
  transfer_.emplace(patterns.snapshot_transfer, "the log pattern snapshot-transfer");
  installed_.emplace(patterns.snapshot_installed, "the log pattern snapshot-installed");
}

std::string ReplicationReadiness::obstacle(const std::vector<bool>& serves) {
  if (std::string found = node_without_leader(serves); !found.empty()) return found;
  for (const Node& node : cluster_.nodes())
    if (is_receiving_snapshot(node))
      return node.name +
             " still receives a snapshot: its log matches snapshot-transfer, and then not "
             "snapshot-installed";
  return {};
}

// In some systems followers never name their leader, and in some the leader does not.
std::string ReplicationReadiness::node_without_leader(const std::vector<bool>& serves) const {
  if (primary_ == nullptr) return {};
  if (primary_->has_groups())
    return GroupSurvey(cluster_, dynamic_cast<System&>(*primary_),
                       Clock::now() + std::chrono::seconds(5))
        .obstacle();
  const auto nodes = cluster_.nodes();
  const auto claims = leader_claims(cluster_, *primary_, Clock::now() + std::chrono::seconds(1));
  const auto names_another = [&](std::size_t i) {
    return claims[i] && !claims[i]->leader.empty() && claims[i]->leader != nodes[i].name;
  };
  std::string followed;
  for (std::size_t i = 0; i < nodes.size(); ++i)
    if (names_another(i)) followed = claims[i]->leader;
  const auto responses = std::ranges::count_if(claims, [](const auto& it) { return !!it; });
  const bool has_terms =
      std::ranges::any_of(claims, [](const auto& it) { return it && it->term > 0; });
  for (const Node& node : leading_) {
    const auto i = static_cast<std::size_t>(&node - nodes.data());
    // It has no replica, and forwards its requests.
    if (serves[i] && has_terms && claims[i] && claims[i]->term == 0) continue;
    if (!claims[i] && responses > 1)
      return nodes[i].name + " does not report who leads, though other nodes do";
    if (!followed.empty() && followed != nodes[i].name && (!claims[i] || claims[i]->leader.empty()))
      return nodes[i].name + " knows no leader, though others follow " + followed;
  }
  return {};
}

bool ReplicationReadiness::is_receiving_snapshot(const Node& node) {
  constexpr std::size_t piece = std::size_t{1} << 20, longest_line = 4096;
  if (!transfer_) return false;
  const Machine& machine = cluster_.machine(node);
  bool any = false;
  for (const std::string& service : machine.services()) {
    LogState& log = logs_[node.name + "/" + service];
    const std::string file = Machine::log_of(service);
    for (const std::uint64_t size = machine.size_of(file); log.bytes_read < size;) {
      std::string text = machine.read(file, log.bytes_read, piece);
      if (text.size() < piece) text.resize(text.rfind('\n') + 1);  // The rest is being written.
      if (text.empty()) break;
      log.bytes_read += text.size();
      for (const std::string& line : split_by(text, "\n")) {
        const std::string_view start = std::string_view(line).substr(0, longest_line);
        log.is_receiving =
            (log.is_receiving || transfer_->search(start)) && !installed_->search(start);
      }
    }
    any = any || log.is_receiving;
  }
  return any;
}

}  // namespace clew
