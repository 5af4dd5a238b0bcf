#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "harness/clock.h"

namespace clew {

struct BrokenRule {
  std::string anomaly{}, text{};
};

// The rules of Raft that the log lines of one group allow. Each node's lines come in their order;
// those of different nodes in any.
class LoggedRules {
 public:
  std::optional<BrokenRule> voted(const std::string& node, std::int64_t term,
                                  const std::string& candidate);
  std::optional<BrokenRule> leads(const std::string& node, std::int64_t term);
  std::optional<BrokenRule> entered(const std::string& node, std::int64_t term);
  std::optional<BrokenRule> committed(const std::string& node, std::int64_t index,
                                      std::int64_t term);
  // It may have lost the votes and terms that it logged.
  void forget(const std::string& node) { nodes_.erase(node); }

 private:
  struct Memory {
    std::int64_t term = 0;
    std::map<std::int64_t, std::string> votes{};  // By term.
  };

  std::map<std::string, Memory> nodes_{};
  std::map<std::int64_t, std::string> leaders_{};                           // By term.
  std::map<std::int64_t, std::pair<std::int64_t, std::string>> commits_{};  // By index: term, node.
};

}  // namespace clew
