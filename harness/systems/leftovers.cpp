#include "harness/systems/leftovers.h"

#include <algorithm>

#include "harness/footprint.h"

namespace clew {
namespace {

constexpr std::size_t most_leftovers = 1'000'000;
constexpr Nanos removal_patience = std::chrono::seconds(5);
constexpr Nanos time_after_load = std::chrono::hours(1);  // Far more than the final reads take.

}  // namespace

Deadline Leftovers::request_deadline() { return Clock::now() + removal_patience; }

Nanos Leftovers::longest_use() const {
  const std::lock_guard lock(mutex_);
  return time_limit_ + time_after_load;
}

void Leftovers::expect_run_of(Nanos time_limit) {
  const std::lock_guard lock(mutex_);
  time_limit_ = time_limit;
}

Completion Leftovers::track(Client& client, const Op& op, Deadline deadline) {
  const Footprint footprint = footprint_of(op.f);
  if (footprint == Footprint::grants_lease || footprint == Footprint::ends_lease)
    return track_lease(client, op, deadline);
  if (footprint == Footprint::its_key) note(Type::key, {.id = op.key});
  if (footprint == Footprint::keys_below) {
    const std::lock_guard lock(mutex_);
    has_keys_below_ = true;
  }
  return client.invoke(op, deadline);
}

// A revoked lease is forgotten, unless a grant may have come after the revocation.
Completion Leftovers::track_lease(Client& client, const Op& op, Deadline deadline) {
  const bool grants = footprint_of(op.f) == Footprint::grants_lease;
  const Item lease{.id = op.key,
                   .number = op.value.is_list() ? op.value.as_list().at(0) : op.value};
  const Deadline invoked = Clock::now();
  if (grants) {
    const std::lock_guard lock(mutex_);
    if (Entry* entry = entry_for(Type::lease, lease)) ++entry->open_grants;
  }
  Completion done = client.invoke(op, deadline);
  const std::lock_guard lock(mutex_);
  const auto found = entries_.find(name_of(Type::lease, lease));
  if (found == entries_.end() || done.kind == Kind::info) return done;
  Entry& entry = found->second;
  if (grants) {
    --entry.open_grants;
    entry.granted = Clock::now();
  } else if (done.kind == Kind::ok && entry.open_grants == 0 && entry.granted < invoked) {
    entries_.erase(found);
  }
  return done;
}

void Leftovers::note(Type type, Item item) {
  const std::lock_guard lock(mutex_);
  entry_for(type, std::move(item));
}

Leftovers::Name Leftovers::name_of(Type type, const Item& item) {
  return {type, type == Type::lease ? item.id + ' ' + to_json(item.number) : item.id};
}

Leftovers::Entry* Leftovers::entry_for(Type type, Item item) {
  if (entries_.size() >= prune_at_) {
    const Deadline now = Clock::now();
    std::erase_if(entries_, [now](const auto& each) { return each.second.item.expires < now; });
    prune_at_ = 2 * entries_.size() + 1;
  }
  const Name name = name_of(type, item);
  if (entries_.size() >= most_leftovers && !entries_.contains(name)) {
    lacks_items_ = true;
    return nullptr;
  }
  Entry& entry = entries_[name];
  entry.item = std::move(item);
  return &entry;
}

std::string Leftovers::remove_each(Type type, const Remove& remove) {
  std::vector<Item> items;
  {
    const std::lock_guard lock(mutex_);
    for (const auto& [name, entry] : entries_)
      if (name.first == type) items.push_back(entry.item);
  }
  // The others expire meanwhile.
  std::ranges::sort(items, std::greater(), &Item::expires);
  for (const Item& item : items) {
    if (std::string why = item.expires < Clock::now() ? "" : remove(item); !why.empty()) return why;
    const std::lock_guard lock(mutex_);
    entries_.erase(name_of(type, item));
  }
  return {};
}

std::string Leftovers::revoke_leases(Client& client) {
  return remove_each(Type::lease, [&](const Item& lease) {
    const Completion done = client.invoke(
        {.f = "revoke-lease", .key = lease.id, .value = lease.number}, request_deadline());
    return done.kind == Kind::ok ? "" : "revoke-lease: " + done.error;
  });
}

std::string Leftovers::delete_keys(Client& client, const std::vector<std::string>& operations) {
  const bool can_delete = std::ranges::count(operations, "delete") > 0;
  std::string why = remove_each(Type::key, [&](const Item& key) -> std::string {
    if (!can_delete) return "the system has no operation 'delete'";
    const Completion done = client.invoke({.f = "delete", .key = key.id}, request_deadline());
    return done.kind == Kind::ok ? "" : "delete: " + done.error;
  });
  const std::lock_guard lock(mutex_);
  if (why.empty() && has_keys_below_) why = "clew does not know the keys that transactions wrote";
  return why;
}

bool Leftovers::lacks_items() const {
  const std::lock_guard lock(mutex_);
  return lacks_items_;
}

}  // namespace clew
