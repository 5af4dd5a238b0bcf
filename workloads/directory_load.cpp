#include "workloads/directory_load.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "harness/client.h"
#include "harness/records/key_kinds.h"
#include "workloads/query_load.h"
#include "workloads/unusual_values.h"

namespace clew {
namespace {

using namespace std::chrono_literals;

constexpr int operations_per_directory = 60, most_unsettled = 8;
constexpr std::size_t directories_kept = 256, unread_kept = 32, puts_kept = 64;
constexpr double revisit_share = 0.3, nested_share = 0.06, filtered_share = 0.2;
constexpr double repeated_share = 0.1;  // Of writes: they have the value that was seen last.
constexpr double future_share = 0.1;    // Of watches: they start at a revision that is yet to come,
constexpr int furthest_ahead = 100;     // by at most so many.
constexpr Nanos longest_lease = 10s;    // After its directory is retired.
constexpr Nanos least_patience = 250ms, longest_watch = 600ms, watch_gap = 80ms;
constexpr Nanos slow_gap = 40ms;        // Between two writes to the slow directory.
constexpr Nanos watch_gap_of_one = 8s;  // A watch occupies its client: few clients make few.
constexpr Nanos slow_gap_of_one = 2s;
constexpr Nanos backlog_gap = 2s, crowd_gap = 2s, api_check_gap = 100ms;
constexpr std::size_t longest_backlog = 1800;  // Writes. etcd sends 1,000 revisions at a time.
// Compaction rests for a part of each minute, so that nodes also restart with a long history.
constexpr Nanos compaction_gap = 1500ms, rest_from = 20s, rest_until = 45s;
// A store may compact in the background, after its response: one watch races it, one comes later.
constexpr Nanos compaction_lag = 500ms;

std::string directory_name(std::int64_t number) {
  return directory_prefix + std::to_string(number);
}

std::int64_t directory_number(const std::string& name) {
  return std::stoll(name.substr(std::string_view(directory_prefix).size()));
}

std::string any_key(Rng& rng) { return Directory::key_name(rng.below(Directory::keys)); }

bool writes_directory(const std::string& f) {
  return f != "get" && f != "range" && f != "scan" && f != "transact-read" && !is_outside_model(f);
}

}  // namespace

DirectoryLoad::DirectoryLoad(Families chosen) : chosen_(std::move(chosen)) {
  for (std::int64_t& number : in_use_) number = open_directory();
}

std::int64_t DirectoryLoad::open_directory() {
  directories_[opened_].name = directory_name(opened_);
  const auto oldest = directories_.begin();
  if (directories_.size() > directories_kept &&
      std::ranges::find(in_use_, oldest->first) == in_use_.end())
    directories_.erase(oldest);
  return opened_++;
}

Value DirectoryLoad::fresh_value() {
  ++last_value_;
  return has("unusual-values") ? sometimes_unusual(last_value_) : Value(last_value_);
}

// A store may skip the write of a value that the key has, and with it the new revision or lease.
Value DirectoryLoad::value_for(const Known& directory, std::size_t key, Rng& rng) {
  const Value& seen = directory.seen.at(key);
  return has("repeated-values") && !seen.is_nil() && rng.chance(repeated_share) ? seen
                                                                                : fresh_value();
}

Value::List DirectoryLoad::any_entry(const Known& directory, Rng& rng) {
  const std::size_t key = rng.below(Directory::keys);
  return {Directory::key_name(key), value_for(directory, key, rng)};
}

void DirectoryLoad::retire(std::int64_t& number, const Context& context) {
  const Known& directory = directories_.at(number);
  read_everywhere(directory.name);
  for (int lease = 0; lease < Directory::leases; ++lease)
    if (directory.leases.at(static_cast<std::size_t>(lease)) == Lease::granted)
      revocations_.emplace(context.now + Nanos(context.rng.between(0, longest_lease.count())),
                           Revocation{number, lease});
  number = open_directory();
}

void DirectoryLoad::read_everywhere(const std::string& name) {
  for (auto& [node, unread] : unread_) {
    unread.push_back(name);
    if (unread.size() > unread_kept) unread.pop_front();
  }
}

Next DirectoryLoad::next(const Context& context) {
  Op op = choose(context);
  Nanos& patience = patience_[context.worker] = Nanos::max();
  if (is_watch(op.f))
    patience = stalled_.contains(context.node)
                   ? 2 * longest_watch
                   : Nanos(context.rng.between(least_patience.count(), longest_watch.count()));
  if (writes_directory(op.f) || op.f == "compact" || op.f == "transact-nested" ||
      tests_expiry(op.f))
    patience = std::max(least_patience, 8 * usual_);
  if (op.f == "check-api")
    patience = std::max(3 * least_patience, 16 * usual_);  // Several requests.
  const auto known = directories_.find(directory_number(op.key));
  if (known != directories_.end() && writes_directory(op.f)) ++known->second.unsettled;
  return op;
}

Op DirectoryLoad::choose(const Context& context) {
  if (context.reads_only)
    return watch(context).value_or(read_of(directory_name(in_use_.front()), context.rng));
  if (auto op = compaction(context)) return *op;
  if (auto op = watch(context)) return *op;
  if (auto op = crowd(context)) return *op;
  if (auto op = on_other_keys(context)) {
    op->key = directory_name(in_use_.front());
    return *op;
  }
  if (auto op = revisit(context)) return *op;
  const bool slowly = (has_watches() || has("crowds")) && context.now >= next_slow_write_;
  std::int64_t& number =
      slowly ? in_use_.back() : in_use_.at(context.rng.below(in_use_.size() - 1));
  if (const Known& old = directories_.at(number);
      old.operations >= operations_per_directory || old.unsettled >= most_unsettled)
    retire(number, context);
  Known& directory = directories_.at(number);
  ++directory.operations;
  std::optional<Op> op;
  while (!op || (slowly && !writes_directory(op->f))) op = draw(directory, context.rng);
  if (slowly)
    next_slow_write_ = context.now + std::max(slow_gap, slow_gap_of_one / context.workers);
  op->key = directory.name;
  return *op;
}

Op DirectoryLoad::read_of(const std::string& name, Rng& rng) const {
  if (has("ranges")) return {.f = "range", .key = name};
  return {.f = "get", .key = name, .value = any_key(rng)};
}

std::optional<Op> DirectoryLoad::compaction(const Context& context) {
  const Nanos in_minute = context.now % 1min;
  if (!has("compaction") || context.now < next_compaction_ || puts_.empty() ||
      (in_minute >= rest_from && in_minute < rest_until))
    return std::nullopt;
  next_compaction_ = context.now + compaction_gap;
  const bool at_delete = compacts_at_deletes_ && last_delete_ && ++compactions_ % 2 == 0;
  const auto [revision, number] =
      at_delete ? *last_delete_ : std::pair(puts_[context.rng.below(puts_.size())], in_use_[0]);
  if (revision <= compacted_) return std::nullopt;
  return Op{.f = "compact",
            .key = directory_name(number),
            .value = Value::object({{"revision", revision}, {"at-delete", at_delete}})};
}

// Resumes where the last watch of a directory ended, on whichever node's turn it is. Most watch the
// slow directory, where a later event shows that earlier ones are missing. A node whose last watch
// got no event may be about to catch up: its watches start earlier, and last longer.
std::optional<Op> DirectoryLoad::watch(const Context& context) {
  Nanos& next_watch = next_watch_[std::string(context.node)];
  std::optional<std::int64_t> compacted;
  if (!due_watches_.empty() && due_watches_.begin()->first <= context.now)
    compacted = due_watches_.extract(due_watches_.begin()).mapped();
  if (!has_watches() || (context.now < next_watch && !compacted)) return std::nullopt;
  const bool stalled = stalled_.contains(context.node);
  const std::int64_t number = compacted.value_or(
      stalled || context.rng.chance(0.6) ? in_use_.back() : opened_ - context.rng.between(1, 4));
  const auto known = directories_.find(number);
  if (known == directories_.end()) return std::nullopt;
  const Known& directory = known->second;
  std::optional<std::int64_t> from = any_revision(directory, context.rng);
  if (!from) return std::nullopt;
  const bool in_use = std::ranges::find(in_use_, number) != in_use_.end();
  if (!stalled && directory.resume > compacted_ &&
      (in_use || directory.resume <= directory.revisions.back()))
    from = directory.resume;
  if (in_use && context.rng.chance(future_share))
    from = directory.revisions.back() + context.rng.between(1, furthest_ahead);
  next_watch = context.now +
               std::ssize(next_watch_) * std::max(watch_gap, watch_gap_of_one / context.workers);
  return watch_of(directory.name, compacted ? compacted_ : *from, compacted ? 0 : filtered_share,
                  context.rng);
}

// Some start at a compacted revision, where each watcher must be told so.
std::optional<Op> DirectoryLoad::crowd(const Context& context) {
  const Known& slow = directories_.at(in_use_.back());
  if (!has("crowds") || context.now < next_crowd_ || slow.revisions.empty()) return std::nullopt;
  next_crowd_ = context.now + std::max(crowd_gap, watch_gap_of_one / context.workers);
  const bool too_old = compacted_ > 1 && context.rng.chance(0.4);
  return Op{.f = "watch-crowded",
            .key = slow.name,
            .value = too_old ? compacted_ - 1 : slow.revisions.back()};
}

Op DirectoryLoad::watch_of(const std::string& name, std::int64_t from, double filtered,
                           Rng& rng) const {
  if (has("filters") && (rng.chance(filtered) || !(has("watches") || has("progress")))) {
    Value::Object scope = any_bounds(rng);
    scope.emplace_back("events", std::array{"all", "all", "puts", "deletes"}.at(rng.below(4)));
    scope.emplace_back("revision", from);
    return {.f = "watch-filtered", .key = name, .value = Value::object(std::move(scope))};
  }
  const bool with_progress = has("progress") && (!has("watches") || rng.chance(0.5));
  return {.f = with_progress ? "watch-progress" : "watch-from", .key = name, .value = from};
}

// The history files these under the current directory, so that no key of it grows without bound.
std::optional<Op> DirectoryLoad::on_other_keys(const Context& context) {
  if (has("nested-transactions") && context.rng.chance(nested_share))
    return Op{.f = "transact-nested",
              .value = any_nested_transaction(nested_revisions_, context.rng)};
  if (has("backlog") && context.now >= next_backlog_ && !backlog_.empty()) {
    next_backlog_ = context.now + std::max(backlog_gap, watch_gap_of_one / context.workers);
    return Op{.f = "watch-versions", .value = std::max(backlog_.front(), compacted_)};
  }
  if (has("api-checks") && context.now >= next_api_check_) {
    next_api_check_ = context.now + std::max(api_check_gap, slow_gap_of_one / context.workers);
    return Op{.f = "check-api", .value = api_checks_++};
  }
  // Not every turn: one slow client must get to the directories too.
  return has("expiry") && context.rng.chance(0.25) ? expiry_.next(context) : std::nullopt;
}

Gen DirectoryLoad::await_expiry() const { return expiry_.await_expiry(directory_name(opened_)); }

std::optional<std::int64_t> DirectoryLoad::any_revision(const Known& directory, Rng& rng) const {
  if (directory.revisions.empty()) return std::nullopt;
  // The store must refuse a compacted revision.
  if (rng.chance(0.1)) return rng.pick(directory.revisions);
  if (directory.revisions.back() < compacted_) return std::nullopt;
  return std::max({rng.pick(directory.revisions) - rng.between(0, 1), compacted_, std::int64_t{1}});
}

std::optional<Op> DirectoryLoad::revisit(const Context& context) {
  Rng& rng = context.rng;
  std::deque<std::string>& unread = unread_[std::string(context.node)];
  if (!rng.chance(revisit_share)) return std::nullopt;
  if (!revocations_.empty() && revocations_.begin()->first <= context.now) {
    const Revocation due = revocations_.extract(revocations_.begin()).mapped();
    if (due.is_done)
      return Op{.f = "write-leased",
                .key = directory_name(due.directory),
                .value = Value::List{any_key(rng), fresh_value(), due.lease}};
    return Op{.f = "revoke-lease", .key = directory_name(due.directory), .value = due.lease};
  }
  if (!unread.empty() && rng.chance(0.7)) {
    Op read = read_of(unread.front(), rng);
    unread.pop_front();
    return read;
  }
  const Known& directory =
      std::next(directories_.begin(), rng.between(0, std::ssize(directories_) - 1))->second;
  const auto revision = any_revision(directory, rng);
  if (has("old-revisions") && compacted_ > 1 && rng.chance(0.15))
    return Op{.f = "range-at", .key = directory.name, .value = compacted_ + rng.between(-1, 1)};
  if (has("old-revisions") && revision && rng.chance(0.7))
    return Op{.f = "range-at", .key = directory.name, .value = *revision};
  return read_of(directory.name, rng);
}

// Nothing if the draw falls on a family that is left out.
std::optional<Op> DirectoryLoad::draw(Known& directory, Rng& rng) {
  constexpr std::array<std::string_view, 24> wheel{
      "get",          "put",          "put",           "put",
      "put",          "deletes",      "deletes",       "ranges",
      "ranges",       "scans",        "range-deletes", "transactions",
      "transactions", "transactions", "transactions",  "transactions",
      "leases",       "leases",       "leases",        "old-revisions",
      "queries",      "queries",      "overwrites",    "invalid-transactions"};
  // An overwrite matters on a key with a lease, which few have for long.
  if (const Value key = std::exchange(directory.just_leased, {});
      !key.is_nil() && has("overwrites") && rng.chance(0.5))
    return Op{.f = "overwrite", .value = Value::List{key, fresh_value()}};
  const std::string_view drawn = wheel.at(rng.below(wheel.size()));
  if (drawn == "get") return Op{.f = "get", .value = any_key(rng)};
  if (drawn == "put") return Op{.f = "put", .value = any_entry(directory, rng)};
  if (!has(drawn)) return std::nullopt;
  if (drawn == "deletes") return Op{.f = "delete", .value = any_key(rng)};
  if (drawn == "ranges") return Op{.f = "range"};
  const auto bounds_by = [&](const auto& usual) {
    return has("empty-ranges") && rng.chance(0.15) ? empty_bounds(rng) : usual(rng);
  };
  if (drawn == "range-deletes")
    return Op{.f = "delete-range", .value = Value::object(bounds_by(any_bounds))};
  if (drawn == "transactions") return transaction(directory, rng.chance(0.5), rng);
  if (drawn == "invalid-transactions")
    return Op{.f = "transact-invalid", .value = transaction(directory, true, rng).value};
  if (drawn == "overwrites") return Op{.f = "overwrite", .value = any_entry(directory, rng)};
  if (drawn == "leases") return lease_operation(directory, rng);
  if (drawn == "queries") return Op{.f = "query", .value = any_query(directory.revisions, rng)};
  if (drawn == "scans") {
    Value::Object bounds = bounds_by(wide_bounds);
    bounds.emplace_back("limit", rng.between(0, 3));
    return Op{.f = "scan", .value = Value::object(std::move(bounds))};
  }
  const auto revision = any_revision(directory, rng);
  if (!revision) return std::nullopt;
  return Op{.f = "range-at", .value = *revision};
}

// A lease is used only after its grant was acknowledged. A second grant must leave its keys
// attached.
Op DirectoryLoad::lease_operation(Known& directory, Rng& rng) {
  const std::int64_t lease = rng.between(0, Directory::leases - 1);
  Lease& state = directory.leases.at(static_cast<std::size_t>(lease));
  if (state == Lease::none) {
    state = Lease::requested;
    return {.f = "grant-lease", .value = lease};
  }
  if (state == Lease::requested) return {.f = "get", .value = any_key(rng)};
  if (rng.chance(0.08)) return {.f = "grant-lease", .value = lease};
  // Only the slow directory is watched while its leases end.
  const bool is_slow = directory_number(directory.name) == in_use_.back();
  if (rng.chance(is_slow ? 0.25 : 0.1)) return {.f = "revoke-lease", .value = lease};
  Value::List arguments = any_entry(directory, rng);
  arguments.emplace_back(lease);
  return {.f = "write-leased", .value = std::move(arguments)};
}

// Both branches read the keys of the conditions. Some have no condition, or two on one key.
Op DirectoryLoad::transaction(const Known& directory, bool writes, Rng& rng) {
  std::vector<std::size_t> keys{0, 1, 2, 3, 4};
  static_assert(Directory::keys == 5);
  rng.shuffle(keys);
  if (rng.chance(0.15)) keys[1] = keys[0];
  Value::List conditions, gets;
  for (std::size_t i = 0, count = 1 + rng.below(3); i < count; ++i) {
    const std::string key = Directory::key_name(keys[i]);
    const Value& seen = directory.seen.at(keys[i]);
    if (!seen.is_nil() && has("unusual-values") && rng.chance(0.1))
      conditions.emplace_back(Value::List{key, rng.chance(0.5) ? "=" : "!=", near_miss_of(seen)});
    else if (seen.is_nil() || rng.chance(0.7))
      conditions.emplace_back(Value::List{key, rng.chance(0.9) ? "=" : "!=", seen});
    else
      conditions.emplace_back(Value::List{
          key, "!=", rng.chance(0.5) ? Value() : Value(rng.between(1, last_value_ + 1))});
    gets.emplace_back(Value::List{"get", key});
  }
  if (rng.chance(0.08)) conditions.clear();
  const auto branch = [&](std::size_t count) {
    Value::List steps = gets;
    std::iota(keys.begin(), keys.end(), 0);
    rng.shuffle(keys);
    if (has("repeated-writes") && rng.chance(0.3)) keys[1] = keys[0];
    for (std::size_t i = 0; writes && i < count; ++i) {
      const std::string key = Directory::key_name(keys[i]);
      steps.emplace_back(rng.chance(0.75)
                             ? Value::List{"put", key, value_for(directory, keys[i], rng)}
                             : Value::List{"delete", key});
    }
    rng.shuffle(steps);
    return steps;
  };
  Value::List then = branch(1 + rng.below(3));
  return {.f = writes ? "transact" : "transact-read",
          .value = Value::object({{"if", std::move(conditions)},
                                  {"then", std::move(then)},
                                  {"else", branch(rng.below(2))}})};
}

void DirectoryLoad::update(const Op& invocation, const Op& completion) {
  const bool ok = completion.kind == Kind::ok, writes = writes_directory(invocation.f);
  const std::int64_t number = directory_number(invocation.key);
  // Timeouts count a little, so that a system that has become slow gets more time.
  if (writes && completion.kind != Kind::fail)
    usual_ += (completion.time - invocation.time - usual_) / (ok ? 16 : 512);
  if (invocation.f == "revoke-lease" && completion.kind != Kind::fail)
    read_everywhere(invocation.key);
  if (tests_expiry(invocation.f)) expiry_.update(invocation, completion);
  if (invocation.f == "transact-nested" && ok) nested_revisions_.push_back(completion.revision);
  if (nested_revisions_.size() > puts_kept) nested_revisions_.erase(nested_revisions_.begin());
  if (invocation.f == "watch-versions") {
    if (completion.error == history_forgotten) backlog_.clear();  // A fault has compacted.
    return;
  }
  if (is_watch(invocation.f) && invocation.f != "watch-filtered" &&
      invocation.f != "watch-crowded") {
    if (ok)
      stalled_.erase(invocation.node);
    else
      stalled_.insert(invocation.node);
  }
  if (invocation.f == "compact") {
    if (completion.error == left_out_known_bug) {
      compacts_at_deletes_ = false;
    } else if (completion.kind != Kind::fail) {
      compacted_ = std::max(compacted_, invocation.value.find("revision")->as_int());
      if (invocation.value.find("at-delete")->as_bool())
        due_watches_.insert(
            {{completion.time, number}, {completion.time + compaction_lag, number}});
    }
  }
  const auto known = directories_.find(number);
  if (known == directories_.end()) return;
  if (writes && completion.kind != Kind::info) --known->second.unsettled;
  if (invocation.f == "revoke-lease" && completion.kind == Kind::fail)
    revocations_.emplace(completion.time + 1s,
                         Revocation{number, static_cast<int>(invocation.value.as_int())});
  // By then a node that was away is back, and must know that the lease is gone.
  if (invocation.f == "revoke-lease" && ok)
    revocations_.emplace(completion.time + 2s,
                         Revocation{number, static_cast<int>(invocation.value.as_int()), true});
  if (ok) learn(known->second, invocation, completion);
}

// Responses may have any shape: a wrong one is for the checkers to report.
void DirectoryLoad::learn(Known& directory, const Op& invocation, const Op& completion) {
  const std::string& f = invocation.f;
  const auto see = [&](const Value& entry) {
    if (!entry.is_list() || entry.as_list().size() < 2) return;
    const std::uint8_t key = Directory::key_number(entry.as_list()[0]);
    const Value& value = entry.as_list()[1];
    if (key < Directory::keys)
      directory.seen.at(key) = value.is_int() || has("unusual-values") ? value : Value();
  };
  static const Value::List nothing;
  const Value::List& items = completion.value.is_list() ? completion.value.as_list() : nothing;
  if (f == "get" || f == "put") see(completion.value);
  if (f == "write-leased" || (f == "overwrite" && completion.value == Value(true)))
    see(invocation.value);
  if (f == "write-leased") directory.just_leased = invocation.value.as_list().front();
  if (f == "delete") see(Value::List{invocation.value, Value()});
  if (f == "range") directory.seen = {};
  if (f == "range" || f == "scan") std::ranges::for_each(items, see);
  if (f == "grant-lease")
    directory.leases.at(static_cast<std::size_t>(invocation.value.as_int())) = Lease::granted;
  if (is_watch(f) && !items.empty() && items.back().is_list()) {
    const Value::List& event = items.back().as_list();
    if (!event.empty() && event[0].is_int()) directory.resume = event[0].as_int() + 1;
  }
  const std::int64_t revision = completion.revision;
  if (revision <= 0 || !writes_directory(f)) return;
  directory.revisions.insert(std::ranges::upper_bound(directory.revisions, revision), revision);
  backlog_.push_back(revision);
  if (backlog_.size() > longest_backlog) backlog_.pop_front();
  if (f == "put") puts_.push_back(revision);
  if (puts_.size() > puts_kept) puts_.pop_front();
  if (f == "delete" && items.size() == 2 && items[1] == Value(1))
    last_delete_ = {revision, directory_number(directory.name)};
}

std::vector<Op> DirectoryLoad::reads(std::int64_t count) const {
  std::vector<Op> all;
  for (std::int64_t number = opened_ - std::min(count, opened_); number < opened_; ++number) {
    const std::string name = directory_name(number);
    if (has("ranges")) all.push_back({.f = "range", .key = name});
    for (std::size_t key = 0; key < Directory::keys && !has("ranges"); ++key)
      all.push_back({.f = "get", .key = name, .value = Directory::key_name(key)});
  }
  return all;
}

}  // namespace clew
