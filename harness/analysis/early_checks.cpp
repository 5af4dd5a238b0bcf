#include "harness/analysis/early_checks.h"

#include <algorithm>
#include <limits>

#include "checkers/directories/key_history.h"
#include "harness/error.h"
#include "harness/records/key_kinds.h"

namespace clew {
namespace {

// A hard key must not take the cluster's processor or memory.
Limits early_limits() {
  return {.time = std::chrono::milliseconds(100),
          .memory_bytes = std::size_t{16} << 20,
          .threads = 1,
          .counterexamples = 1,
          .explaining = {}};
}

bool is_whole_read(const Op& request) {
  const std::string_view f = kind_of_key(request.key) == KeyKind::directory ? "range" : "read";
  return request.f == f && request.value.is_nil();
}

std::size_t response_hash(const Op& response) {
  return std::hash<std::string>()(to_json(response.value));
}

bool counts_for_key_history(const Op& response) {
  return response.revision != 0 && kind_of_key(response.key) == KeyKind::directory;
}

// Null if there is none.
const Op* last_whole_read(const History& history) {
  const auto ops = history.ops();
  for (std::size_t i = ops.size(); i-- > 0;)
    if (ops[i].kind == Kind::invoke && is_whole_read(ops[i]) &&
        ops[history.completion(i)].kind == Kind::ok)
      return &ops[history.completion(i)];
  return nullptr;
}

History followed_by_read(History history, Op response) {
  std::vector<Op> ops = std::move(history).release();
  response.process = std::numeric_limits<std::int64_t>::max();
  response.time = ops.back().time + Nanos(1);
  ops.push_back(
      {.time = response.time, .process = response.process, .f = response.f, .key = response.key});
  ++response.time;
  ops.push_back(std::move(response));
  return History(std::move(ops));
}

}  // namespace

void EarlyChecks::see(const ClientEvent& event) {
  const Op& op = event.op;
  const auto place = keys_.try_emplace(op.key).first;
  Key& key = place->second;
  key.open = op.kind == Kind::invoke ? key.open + 1 : key.open - 1;
  key.is_settled = key.is_settled && stays_settled(key, event);
  if (!key.is_settled) {
    key.used = op.time;
    if (!std::exchange(key.is_queued, true)) queue_.emplace_back(op.time + idle_, place);
  }
  if (!queue_.empty() && queue_.front().first < op.time) check_next(op.time);
}

void EarlyChecks::see_unanswered(const ClientEvent& event) {
  keys_[event.op.key].is_settled = false;
}

bool EarlyChecks::stays_settled(Key& key, const ClientEvent& event) {
  const Op& op = event.op;
  if (event.changes || !is_whole_read(event.invocation) || op.error == compare_failed) return false;
  key.max_concurrency = std::max(key.max_concurrency, key.open);
  if (op.kind == Kind::fail || op.kind == Kind::info) ++key.dropped_calls;
  if (op.kind != Kind::ok) return true;
  ++key.calls;
  if (counts_for_key_history(op)) ++key.with_revisions;
  return response_hash(op) == key.response && (op.revision == 0 || op.revision > key.last_revision);
}

void EarlyChecks::check_next(Nanos now) {
  const Keys::iterator place = queue_.front().second;
  queue_.pop_front();
  Key& key = place->second;
  key.is_queued = key.open > 0 || now - key.used <= idle_;
  if (key.is_queued) {
    queue_.emplace_back(now + idle_, place);
  } else {
    key.is_settled = settle(place->first, key);
  }
}

bool EarlyChecks::settle(const std::string& name, Key& key) try {
  const HistoryParts::Keys only{name};
  History history(parts_.events(parts_.part_of(name), &only));
  const Op* last = last_whole_read(history);
  if (last == nullptr) return false;
  Op repeat = *last;
  key.response = response_hash(repeat);
  key.last_revision = last_known_revision(history);
  if (key.last_revision == std::numeric_limits<std::int64_t>::max()) return false;
  repeat.revision = key.last_revision + 1;
  history = followed_by_read(std::move(history), repeat);
  for (const Checker* checker : checkers_) {
    const Verdict verdict = check_safely(*checker, history, early_limits(), {});
    if (verdict.outcome != Outcome::valid || !verdict.exact) return false;
    if (verdict.checker == "linearizable") {
      if (verdict.keys.size() != 1) return false;
      keep(verdict, key);
    } else if (counts_for_key_history(repeat)) {
      key.with_revisions = static_cast<std::uint32_t>(responses_with_revisions(history) - 1);
    }
  }
  return true;
} catch (const UsageError&) { return false; }  // The check at the end reports it.

// Without the read that was added.
void EarlyChecks::keep(const Verdict& linearizable, Key& key) {
  const KeyVerdict& found = linearizable.keys.front();
  auto engine = std::ranges::find(engines_, found.engine);
  if (engine == engines_.end()) engine = engines_.insert(engine, found.engine);
  key.engine = static_cast<std::uint8_t>(engine - engines_.begin());
  key.calls = static_cast<std::uint32_t>(found.calls - 1);
  key.unknown_calls = static_cast<std::uint32_t>(found.unknown_calls);
  key.dropped_calls = static_cast<std::uint32_t>(linearizable.dropped_calls);
  key.max_concurrency = static_cast<std::uint32_t>(found.max_concurrency);
  key.check_time = found.check_time;
  key.configurations = found.configurations;
}

std::vector<HistoryParts::Keys> EarlyChecks::unsettled() const {
  std::vector<HistoryParts::Keys> by_part(parts_.size());
  for (const auto& [name, key] : keys_)
    if (!key.is_settled) by_part[parts_.part_of(name)].insert(name);
  return by_part;
}

void EarlyChecks::add_to(std::vector<MergedVerdict>& merged) const {
  for (const auto& [name, key] : keys_) {
    if (!key.is_settled) continue;
    for (MergedVerdict& each : merged)
      each.add_valid_key({.key = name,
                          .engine = engines_.empty() ? "" : engines_[key.engine],
                          .calls = key.calls,
                          .unknown_calls = key.unknown_calls,
                          .max_concurrency = key.max_concurrency,
                          .check_time = key.check_time,
                          .configurations = key.configurations},
                         key.dropped_calls, key.with_revisions);
  }
}

}  // namespace clew
