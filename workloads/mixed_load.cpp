#include "workloads/mixed_load.h"

#include <algorithm>
#include <limits>

#include "harness/records/key_kinds.h"
#include "workloads/at_each_node.h"
#include "workloads/unusual_values.h"

namespace clew {
namespace {

constexpr std::size_t directory_weight = 8;  // The other parts have 1 each.
constexpr const char* repeats_prefix = "r";
constexpr std::int64_t directories_read_everywhere = 100;

RegisterLoad::Settings growing(const char* prefix, const std::vector<std::string>& functions,
                               bool unusual) {
  return {.ops_per_key = 50,
          .mix = {.read = 1, .write = 2},
          .change =
              [functions, unusual](const Value& /*seen*/, std::int64_t number, Rng& rng) {
                return Op{.f = rng.pick(functions),
                          .value = unusual ? sometimes_unusual(number) : Value(number)};
              },
          .key_prefix = prefix};
}

// Values that are not unique make the check a search, so such keys are retired early.
RegisterLoad::Settings repeating() {
  return {.ops_per_key = 16,
          .mix = {.read = 1, .write = 2},
          .change =
              [](const Value& seen, std::int64_t /*number*/, Rng& rng) {
                // A CAS from null to null would succeed without a revision.
                const Value value =
                    !seen.is_nil() && rng.chance(0.3) ? Value() : Value(rng.between(1, 2));
                return rng.chance(0.5) ? Op{.f = "write", .value = value}
                                       : Op{.f = "cas", .value = Value::List{seen, value}};
              },
          .key_prefix = repeats_prefix};
}

}  // namespace

MixedLoad::MixedLoad(RegisterLoad& registers, const Families& chosen)
    : registers_(registers), unusual_values_(chosen.contains("unusual-values")) {
  std::vector<std::string> additions;
  if (chosen.contains("counters")) additions.emplace_back("increment");
  if (chosen.contains("sums")) additions.emplace_back("add-and-get");
  if (!additions.empty())
    wheel_.push_back(&counters_.emplace(growing(counter_prefix, additions, false)));
  if (chosen.contains("lists"))
    wheel_.push_back(&lists_.emplace(growing(list_prefix, {"append"}, unusual_values_)));
  if (chosen.contains("repeated-values")) wheel_.push_back(&repeats_.emplace(repeating()));
  if (uses_directories(chosen))
    wheel_.insert(wheel_.end(), directory_weight, &directories_.emplace(chosen));
}

Next MixedLoad::next(const Context& context) {
  if (last_.try_emplace(context.worker, nullptr).second)
    workers_[std::string(context.node)].insert(context.worker);
  // Roles depend on how many clients each node has.
  if (std::ssize(last_) < context.workers) return Wait{context.now + std::chrono::milliseconds(1)};
  std::set<int>& here = workers_.find(context.node)->second;
  here.erase(here.lower_bound(std::max(context.workers, context.worker + 1)), here.end());
  Generator* part = runs_families(context) ? context.rng.pick(wheel_) : &registers_;
  last_[context.worker] = part;
  Next next = part->next(context);
  if (Op* op = std::get_if<Op>(&next); op != nullptr && op->f == "cas" && !has_cas_)
    *op = {.f = "write", .key = op->key, .value = op->value.as_list().at(1)};
  // All additions to a counter are equal, which keeps its check fast.
  if (Op* op = std::get_if<Op>(&next);
      op != nullptr && op->f != "read" && kind_of_key(op->key) == KeyKind::counter)
    op->value = unusual_values_ ? step_of_counter(op->key.back() - '0') : 1;
  return next;
}

bool MixedLoad::runs_families(const Context& context) const {
  const std::set<int>& here = workers_.find(context.node)->second;
  const auto from_end = std::distance(here.find(context.worker), here.end());
  if (here.size() < 3) return from_end == 1 && last_.at(context.worker) == &registers_;
  const int clients = static_cast<int>(here.size());
  return from_end <= (clients < 5 ? 1 : added_clients(clients - 3));
}

void MixedLoad::update(const Op& invocation, const Op& completion) {
  if (repeats_ && invocation.key.starts_with(repeats_prefix))
    return repeats_->update(invocation, completion);
  const KeyKind kind = kind_of_key(invocation.key);
  if (kind == KeyKind::plain) registers_.update(invocation, completion);
  if (kind == KeyKind::counter && counters_) counters_->update(invocation, completion);
  if (kind == KeyKind::list && lists_) lists_->update(invocation, completion);
  if (kind == KeyKind::directory && directories_) directories_->update(invocation, completion);
}

std::vector<Op> MixedLoad::reads_of_all_keys() const {
  std::vector<Op> all = registers_.reads_of_all_keys();
  const auto add = [&all](std::vector<Op> more) {
    for (Op& op : more)
      if (op.f != "get") all.push_back(std::move(op));  // That reads a part of a directory.
  };
  if (counters_) add(counters_->reads_of_all_keys());
  if (repeats_) add(repeats_->reads_of_all_keys());
  if (lists_) add(lists_->reads_of_all_keys());
  if (directories_) add(directories_->reads(std::numeric_limits<std::int64_t>::max()));
  return all;
}

Gen MixedLoad::final_reads() const {
  std::vector<Gen> parts;
  parts.push_back(registers_.final_reads());
  if (counters_) parts.push_back(counters_->final_reads());
  if (repeats_) parts.push_back(repeats_->final_reads());
  if (lists_) parts.push_back(lists_->final_reads());
  if (directories_) {
    parts.push_back(once_each(directories_->reads(std::numeric_limits<std::int64_t>::max())));
    parts.push_back(once_at_each_node(directories_->reads(directories_read_everywhere)));
    parts.push_back(directories_->await_expiry());
  }
  return phases(std::move(parts));
}

}  // namespace clew
