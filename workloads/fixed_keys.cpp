#include "workloads/fixed_keys.h"

#include <algorithm>
#include <list>
#include <map>
#include <optional>
#include <utility>

#include "harness/error.h"

namespace clew {
namespace {

constexpr Nanos stalled_key_pause = std::chrono::milliseconds(20);
constexpr Nanos stalled_node_pause = std::chrono::milliseconds(250);

class KeyReaders final : public Generator {
 public:
  KeyReaders(std::vector<std::unique_ptr<KeyReader>> readers, Nanos patience)
      : patience_(patience) {
    for (auto& reader : readers) idle_.push_back({.reader = std::move(reader)});
  }

  Next next(const Context& context) override {
    if (idle_.empty() && busy_.empty()) return Done{};
    const std::string node(context.node);
    const auto due = std::ranges::find_if(
        idle_, [&](Key& key) { return std::max(key.due, key.due_at[node]) <= context.now; });
    if (due == idle_.end()) return Wait{context.now + stalled_key_pause};
    const Key& key = busy_[context.process] = std::move(*due);
    idle_.erase(due);
    return key.reader->next();
  }

  void update(const Op& invocation, const Op& completion) override {
    auto entry = busy_.extract(invocation.process);
    if (!entry) return;
    Key& key = entry.mapped();
    const KeyReader::Status status = key.reader->update(invocation, completion);
    if (status == KeyReader::Status::progressed || !key.last_progress)
      key.last_progress = completion.time;
    if (status == KeyReader::Status::done || completion.time - *key.last_progress > patience_)
      return;
    if (status == KeyReader::Status::stalled) {
      key.due = completion.time + stalled_key_pause;
      key.due_at[invocation.node] = completion.time + stalled_node_pause;
    }
    idle_.push_back(std::move(key));
  }

 private:
  struct Key {
    std::unique_ptr<KeyReader> reader{};
    std::optional<Nanos> last_progress{};
    Nanos due{};
    std::map<std::string, Nanos> due_at{};  // By node.
  };

  const Nanos patience_;
  std::list<Key> idle_;
  std::map<std::int64_t, Key> busy_;  // By process.
};

}  // namespace

std::vector<std::string> fixed_keys(const std::string& prefix, const Options& given) {
  const std::int64_t count = given.number("keys");
  if (count < 1 || count > 1000)
    throw UsageError("--keys: must be between 1 and 1000, not " + std::to_string(count));
  std::vector<std::string> keys(static_cast<std::size_t>(count));
  for (std::size_t i = 0; i < keys.size(); ++i) keys[i] = prefix + std::to_string(i);
  return keys;
}

KeyDemand next_fixed_key(const std::vector<std::string>& keys, const Context& context) {
  if (context.groups != nullptr)
    if (auto demand = context.groups->demand(context, !context.reads_only);
        demand && std::ranges::count(keys, demand->key) > 0)
      return *std::move(demand);
  return {.key = context.rng.pick(keys)};
}

Gen read_each_key(std::vector<std::unique_ptr<KeyReader>> readers, Nanos patience) {
  return std::make_unique<KeyReaders>(std::move(readers), patience);
}

}  // namespace clew
