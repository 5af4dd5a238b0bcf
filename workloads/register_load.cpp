#include "workloads/register_load.h"

#include <algorithm>
#include <utility>

#include "harness/capabilities/groups.h"
#include "harness/systems/large_value.h"
#include "harness/systems/read_modify_write.h"
#include "workloads/at_each_node.h"
#include "workloads/unusual_values.h"

namespace clew {
namespace {

constexpr std::size_t most_unread = 64;  // Of one node, which may be down for long.
constexpr double unread_share = 0.5;     // Of the reads at a node that has not seen all.
constexpr double old_share = 0.05;       // Of the other reads.
constexpr double last_share = 0.75;      // Of the reads while no change is answered.
constexpr double cold_share = 0.2;       // Of all operations.
constexpr double absence_share = 0.1;    // Of the CAS.
constexpr double near_miss_share = 0.1;  // Of the CAS.

// Both are longer where the system is slow.
constexpr Nanos silence = std::chrono::milliseconds(100);
constexpr Nanos first_patience = std::chrono::milliseconds(200);
constexpr int silence_of_usual = 4;
constexpr int patience_of_usual = 8;
constexpr int timeouts_to_double = 4;  // In a row.
constexpr int most_timeouts = 32;
constexpr int lasting_failures = 2;  // Of the writes of one key, while those of others succeed.

// Two large values are so far apart on average, and a hundredth of the time that has gone by: some
// 25 in the first minute, 300 in the first hour. More of them starve all else on two cores.
constexpr Nanos large_gap = std::chrono::seconds(2);
constexpr int large_gap_share = 100;
constexpr int halvings = 6;  // As many small ones among them as of the largest size.

constexpr std::int64_t most_everywhere = 200;  // Keys: final reads take a second, not ten.

std::string cold_name(std::int64_t number) { return "c" + std::to_string(number); }

bool answered(const Op& completion) {
  return completion.kind == Kind::ok || completion.error == compare_failed ||
         completion.error == changed_meanwhile;
}

}  // namespace

RegisterLoad::RegisterLoad(const Settings& settings) : settings_(settings) {
  for (std::size_t i = 0; i < settings_.keys; ++i) keys_.push_back({.name = name_of(next_key_++)});
}

Next RegisterLoad::next(const Context& context) {
  Place& place = sit_down(context);
  if (waiting_since_ &&
      context.now - *waiting_since_ > std::max(silence, silence_of_usual * usual_)) {
    for (std::size_t i = keys_.size() / 2; i < keys_.size(); ++i) give_up(keys_[i]);
    waiting_since_ = Nanos::max();  // Once, until one is answered.
  }
  if (has_crashed_.exchange(false) && settings_.mix.read > 0) {
    last_crash_ = context.now;
    for (Key& each : keys_) each.awaits_read = each.changed > Nanos{0};
  }
  const bool may_write = !context.reads_only && may_change(place, context);
  if (std::optional<Op> op = group_operation(may_write, context)) {
    place.changing[context.worker] = is_change(*op);
    return *std::move(op);
  }
  Key& key = keys_[context.rng.below(keys_.size())];
  const bool changes = may_write && !key.awaits_read;
  const std::optional<Op> cold = cold_operation(changes, context.rng);
  Op op = cold ? *cold : operation_on(key, changes, context);
  if (context.large_value && changes && has_large_values())
    op = {
        .f = "write", .key = op.key, .value = large_value(++last_value_, settings_.largest_value)};
  if (is_change(op)) {
    place.changing[context.worker] = true;
    if (!waiting_since_) waiting_since_ = context.now;
  } else if (auto old = key.awaits_read ? std::nullopt : old_key(place, context.rng)) {
    op.key = std::move(*old);
    return op;
  }
  if (!cold && ++key.given >= settings_.ops_per_key) give_up(key);
  return op;
}

// Where this client is, which has nothing in flight now.
RegisterLoad::Place& RegisterLoad::sit_down(const Context& context) {
  auto place = places_.find(context.node);
  if (place == places_.end()) place = places_.emplace(context.node, Place{}).first;
  // A slow system is spared the last clients.
  std::map<int, bool>& changing = place->second.changing;
  changing.erase(changing.lower_bound(std::max(context.workers, context.worker + 1)),
                 changing.end());
  changing[context.worker] = false;
  seats_[context.worker] = &place->second;
  return place->second;
}

// Whether it is a writer, and one of the node's clients is still free to read meanwhile.
bool RegisterLoad::may_change(const Place& place, const Context& context) const {
  if (settings_.mix.read == 0) return true;
  const auto rank = std::distance(place.changing.begin(), place.changing.find(context.worker));
  const auto changing = std::count_if(place.changing.begin(), place.changing.end(),
                                      [](const auto& client) { return client.second; });
  // Right after a cut all writers may be waiting, so readers send the large values for them.
  const bool stands_in = context.large_value && has_large_values() && changing <= settings_.writers;
  if (settings_.writers && rank >= *settings_.writers && !stands_in) return false;
  const std::size_t clients = place.changing.size();
  return clients == 1 || static_cast<std::size_t>(changing) + 1 < clients;
}

// For a read that would otherwise ask for a key in use.
std::optional<std::string> RegisterLoad::old_key(Place& place, Rng& rng) const {
  if (waiting_since_ == Nanos::max() && !changed_last_.empty() && rng.chance(last_share))
    return changed_last_;
  if (!place.unread.empty() && rng.chance(unread_share)) {
    std::string key = std::move(place.unread.front());
    place.unread.pop_front();
    return key;
  }
  if (!rng.chance(old_share)) return std::nullopt;
  return name_of(rng.between(0, next_key_ - 1));
}

std::optional<Op> RegisterLoad::group_operation(bool may_change, const Context& context) {
  if (context.groups == nullptr || !settings_.reaches_groups || context.large_value)
    return std::nullopt;
  const bool may_write = may_change && settings_.mix.write + settings_.mix.cas > 0;
  const std::optional<KeyDemand> demand = context.groups->demand(context, may_write);
  if (!demand) return std::nullopt;
  if (demand->need == KeyDemand::Need::read) return look_at(demand->key);
  Key* key = key_in_use(demand->key);
  if (key == nullptr) key = &(group_keys_[demand->key] = {.name = demand->key});
  if (++key->given % settings_.ops_per_key == 0) {
    context.groups->retire_key(demand->group);
    read_everywhere(key->name);
  }
  // A write would cover one that was lost in a crash.
  if (key->changed > Nanos{0} && key->changed < last_crash_ && key->last_read < last_crash_ &&
      settings_.mix.read > 0) {
    key->last_read = context.now;
    return look_at(key->name);
  }
  if (demand->need != KeyDemand::Need::write) return operation_on(*key, may_change, context);
  ++last_value_;
  return Op{.f = "write", .key = key->name, .value = small_value()};
}

RegisterLoad::Key* RegisterLoad::key_in_use(const std::string& name) {
  if (const auto own = std::ranges::find(keys_, name, &Key::name); own != keys_.end()) return &*own;
  const auto of_group = group_keys_.find(name);
  return of_group == group_keys_.end() ? nullptr : &of_group->second;
}

// Not before a key was given up: a run that short has few operations for those in use.
std::optional<Op> RegisterLoad::cold_operation(bool may_change, Rng& rng) {
  const Mix& mix = settings_.mix;
  if (settings_.cold_keys == 0 || mix.write == 0 || std::cmp_equal(next_key_, keys_.size()) ||
      !rng.chance(cold_share))
    return std::nullopt;
  if (may_change && rng.below(mix.read + mix.write + mix.cas) >= mix.read) {
    const std::int64_t key = cold_writes_ % settings_.cold_keys;
    // Here a zero value lasts long enough to go through snapshots and restarts.
    const std::int64_t turn = cold_writes_++ / settings_.cold_keys + key % 16;
    const std::optional<Value> zero = uses_unusual_values_ ? zero_value_at(turn) : std::nullopt;
    ++last_value_;
    return Op{.f = "write", .key = cold_name(key), .value = zero.value_or(small_value())};
  }
  if (cold_writes_ == 0) return std::nullopt;
  return look_at(cold_name(rng.between(0, cold_keys_used() - 1)));
}

std::int64_t RegisterLoad::cold_keys_used() const {
  return std::min(cold_writes_, settings_.cold_keys);
}

Op RegisterLoad::operation_on(Key& key, bool may_change, const Context& context) {
  const Mix& mix = settings_.mix;
  const std::uint64_t draw = context.rng.below(mix.read + mix.write + mix.cas);
  if (draw < mix.read || !may_change) return look_at(key.name);
  ++last_value_;
  if (settings_.change) {
    Op op = settings_.change(key.seen, last_value_, context.rng);
    op.key = key.name;
    return op;
  }
  const Value value = fresh_value(key, context);
  if (draw >= mix.read + mix.write && uses_unusual_values_ && context.rng.chance(near_miss_share))
    return {.f = "cas", .key = key.name, .value = Value::List{near_miss_of(key.seen), value}};
  if (draw >= mix.read + mix.write && compares_with_absence_ && context.rng.chance(absence_share))
    return {.f = "cas",
            .key = key.name,
            .value = Value::List{key.seen.is_nil() ? Value(last_value_ + 1) : Value(), value}};
  if (draw < mix.read + mix.write || key.seen.is_nil())
    return {.f = "write", .key = key.name, .value = value};
  return {.f = "cas", .key = key.name, .value = Value::List{key.seen, value}};
}

bool RegisterLoad::has_large_values() const { return settings_.largest_value >= least_large; }

std::size_t RegisterLoad::largest_routine_value() const {
  return has_large_values() ? std::min(settings_.largest_value, largest_routine_value_) : 0;
}

Value RegisterLoad::small_value() const {
  return uses_unusual_values_ ? sometimes_unusual(last_value_) : Value(last_value_);
}

Value RegisterLoad::fresh_value(const Key& key, const Context& context) {
  if (auto zero = zero_value_at(key.given); zero && uses_unusual_values_) return *zero;
  if (!has_large_values() || context.now < next_large_) return small_value();
  const Nanos gap = large_gap + context.now / large_gap_share;
  next_large_ = context.now + Nanos(context.rng.between(0, 2 * gap.count()));
  const std::size_t largest = largest_routine_value();
  const std::size_t most =
      std::min(std::max(largest >> context.rng.below(halvings), 2 * least_large), largest);
  const std::size_t least = std::max(most / 2, least_large);
  return large_value(
      last_value_, static_cast<std::size_t>(context.rng.between(static_cast<std::int64_t>(least),
                                                                static_cast<std::int64_t>(most))));
}

// A fresh one takes its place. What is still in flight on it goes on.
void RegisterLoad::give_up(Key& key) {
  if (key.given == 0 || key.failed_writes >= lasting_failures) return;
  read_everywhere(key.name);
  key = {.name = name_of(next_key_++)};
}

void RegisterLoad::read_everywhere(const std::string& key) {
  for (auto& [node, place] : places_) {
    place.unread.push_back(key);
    if (place.unread.size() > most_unread) place.unread.pop_front();
  }
}

void RegisterLoad::update(const Op& invocation, const Op& completion) {
  const auto place = places_.find(invocation.node);
  Key* key = key_in_use(invocation.key);
  const bool in_use = key != nullptr;
  if (is_change(invocation)) {
    if (answered(completion)) waiting_since_.reset();
    if (completion.kind == Kind::ok) {
      changed_last_ = invocation.key;
      changed_last_at_ = invocation.node;
      ++changes_;
    }
    if (place != places_.end())
      learn_time(place->second, completion.time - invocation.time, answered(completion));
  } else if (completion.kind != Kind::ok && !in_use && place != places_.end() &&
             place->second.unread.size() < most_unread) {
    std::deque<std::string>& unread = place->second.unread;
    if (std::find(unread.begin(), unread.end(), invocation.key) == unread.end())
      unread.push_back(invocation.key);
  }
  // Only the run knows another key of a group, so a failure retires none of those.
  if (in_use && (completion.kind == Kind::ok || !group_keys_.contains(invocation.key)))
    learn_of(*key, invocation, completion);
}

void RegisterLoad::learn_of(Key& key, const Op& invocation, const Op& completion) {
  if (completion.kind == Kind::info && invocation.f == "write" && key.changed > invocation.time)
    give_up(key);
  if (completion.kind != Kind::ok) {
    // Refusals are common, so they may keep only half of the keys in use.
    const auto kept = std::ranges::count_if(
        keys_, [](const Key& it) { return it.failed_writes >= lasting_failures; });
    const bool counts = completion.kind == Kind::info || kept < std::ssize(keys_) / 2;
    if (counts && invocation.f == "write" && invocation.node == changed_last_at_ &&
        std::exchange(key.changes_at_failure, changes_) != changes_)
      ++key.failed_writes;
    // Writes must go on during an outage, so half of the keys give way to fresh ones.
    if (key.awaits_read && &key >= &keys_[keys_.size() / 2]) {
      key.failed_writes = 0;
      give_up(key);
    }
    return;
  }
  if (is_change(invocation)) {
    key.changed = invocation.time;
    key.failed_writes = 0;
  } else if (invocation.time >= last_crash_) {
    key.awaits_read = false;
  }
  if (invocation.f == "cas") {
    key.seen = invocation.value.as_list().at(1);
  } else if (completion.value.is_int() || is_large_value(completion.value) || settings_.change ||
             (uses_unusual_values_ && !completion.value.is_nil())) {
    key.seen = completion.value;
  }
}

void RegisterLoad::learn_time(Place& place, Nanos took, bool answered) {
  if (answered) {
    usual_ += (took - usual_) / 16;
    place.timeouts = 0;
  } else if (took >= patience_at(place) / 4 * 3 && place.timeouts < most_timeouts) {
    // A client program is told to give up a little before its deadline.
    ++place.timeouts;
  }
}

// Doubled where it was not enough again and again: of a system that has become slow, changes
// succeed.
Nanos RegisterLoad::patience_at(const Place& place) const {
  return std::max(first_patience, patience_of_usual * usual_) *
         (1 << place.timeouts / timeouts_to_double);
}

Nanos RegisterLoad::patience(int worker) const {
  const Place& place = *seats_.at(worker);
  if (std::distance(place.changing.begin(), place.changing.find(worker)) <
      settings_.patient_writers)
    return Nanos::max();
  return place.changing.at(worker) || settings_.looks_change ? patience_at(place) : Nanos::max();
}

std::vector<Op> RegisterLoad::looks(std::int64_t first, std::int64_t end) const {
  std::vector<Op> looks;
  for (std::int64_t key = std::max<std::int64_t>(0, first); key < end; ++key)
    looks.push_back(look_at(name_of(key)));
  return looks;
}

Op RegisterLoad::look_at(std::string key) const {
  return {.f = settings_.look.f, .key = std::move(key), .value = settings_.look.value};
}

std::vector<Op> RegisterLoad::reads_of_all_keys() const {
  std::vector<Op> all = looks(0, next_key_);
  for (std::int64_t key = 0; key < cold_keys_used(); ++key) all.push_back(look_at(cold_name(key)));
  for (const auto& [name, key] : group_keys_) all.push_back(look_at(name));
  return all;
}

Gen RegisterLoad::final_reads() const {
  std::vector<Gen> parts;
  parts.push_back(once_each(reads_of_all_keys()));
  parts.push_back(once_at_each_node(looks(next_key_ - most_everywhere, next_key_)));
  return phases(std::move(parts));
}

}  // namespace clew
