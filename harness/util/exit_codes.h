#pragma once

namespace clew {

// Those of every command; docs/reference/verdicts.md explains them.
inline constexpr int exit_valid = 0, exit_violation = 1, exit_unknown = 2, exit_gate_failed = 3,
                     exit_environment = 4, exit_sigint = 130, exit_sigterm = 143, exit_usage = 254,
                     exit_internal = 255;

constexpr bool is_interrupt(int exit_code) {
  return exit_code == exit_sigint || exit_code == exit_sigterm;
}

}  // namespace clew
