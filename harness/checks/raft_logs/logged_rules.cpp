#include "harness/checks/raft_logs/logged_rules.h"

namespace clew {
namespace {

// What was logged first under this number. Only the latest numbers are kept.
template <class Claim>
Claim first_claim(std::map<std::int64_t, Claim>& claims, std::int64_t number, const Claim& claim) {
  constexpr std::size_t most_kept = 100'000;
  if (claims.size() > most_kept) claims.erase(claims.begin());
  return claims.try_emplace(number, claim).first->second;
}

}  // namespace

std::optional<BrokenRule> LoggedRules::voted(const std::string& node, std::int64_t term,
                                             const std::string& candidate) {
  const std::string first = first_claim(nodes_[node].votes, term, candidate);
  if (first == candidate) return std::nullopt;
  return {{"double-vote", node + " voted for " + first + " and for " + candidate + " in term " +
                              std::to_string(term)}};
}

std::optional<BrokenRule> LoggedRules::leads(const std::string& node, std::int64_t term) {
  const std::string first = first_claim(leaders_, term, node);
  if (first == node) return std::nullopt;
  return {{"two-leaders", first + " and " + node + " both led term " + std::to_string(term)}};
}

std::optional<BrokenRule> LoggedRules::entered(const std::string& node, std::int64_t term) {
  const std::int64_t before = std::exchange(nodes_[node].term, term);
  if (before <= term) return std::nullopt;
  return {{"term-regression", node + " went back from term " + std::to_string(before) +
                                  " to term " + std::to_string(term)}};
}

std::optional<BrokenRule> LoggedRules::committed(const std::string& node, std::int64_t index,
                                                 std::int64_t term) {
  const auto [first_term, first_node] = first_claim(commits_, index, std::pair(term, node));
  if (first_term == term) return std::nullopt;
  return {{"log-mismatch", "at index " + std::to_string(index) + ", " + first_node +
                               " committed an entry of term " + std::to_string(first_term) +
                               " and " + node + " one of term " + std::to_string(term)}};
}

}  // namespace clew
