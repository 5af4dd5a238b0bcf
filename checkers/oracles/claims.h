#pragma once

namespace clew {

// What a run, a search or a dossier may claim of a system.
namespace claim_name {
inline constexpr const char *linearizability = "linearizability", *durability = "durability",
                            *progress = "progress", *one_leader = "one-leader",
                            *convergence = "convergence", *membership = "membership",
                            *upgrades = "upgrades", *health = "server-health",
                            *recovery = "recovery", *gray_failures = "gray-failures";
inline constexpr const char* every = "*";
}  // namespace claim_name

}  // namespace clew
