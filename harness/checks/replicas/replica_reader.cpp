#include "harness/checks/replicas/replica_reader.h"

#include <algorithm>
#include <exception>
#include <utility>

#include "harness/capabilities/groups.h"
#include "nemesis/election.h"

namespace clew {
namespace {

constexpr Nanos replica_read_timeout = std::chrono::milliseconds(500);
constexpr Nanos marker_poll = std::chrono::milliseconds(20);
constexpr Nanos confirmation_delay = std::chrono::milliseconds(200);
constexpr std::size_t max_suspects = 4;

bool is_candidate(const KeyLedger::Entry& entry, const Value& value) {
  return std::ranges::find(entry.values, value) != entry.values.end();
}

}  // namespace

ReplicaReader::ReplicaReader(Arena arena, const KeyLedger& ledger, std::function<Nanos()> now)
    : arena_(std::move(arena)),
      ledger_(ledger),
      now_(std::move(now)),
      local_(dynamic_cast<ReadsLocally*>(&arena_.system)) {
  if (local_ != nullptr && !local_->reads_locally()) local_ = nullptr;
}

void ReplicaReader::select(Groups* groups, const std::string& group) {
  arena_.groups = groups;
  arena_.group = group;
  // Only a marker in the same group shows that a replica has the group's earlier writes.
  if (std::string& key = marker_keys_[group]; !group.empty() && groups->group_of(key) != group)
    key = groups->take_spare_key(group).value_or("");
}

Examination ReplicaReader::examine(const Node& node, std::size_t max_keys, Deadline deadline,
                                   const std::stop_token& stop) {
  Examination result{.node = node.name,
                     .method = reads_locally() ? "local-read" : "leader-read",
                     .group = arena_.group};
  const auto finish = [&](std::string error) {
    if (result.time == Nanos{}) result.time = now_();
    result.last_event = ledger_.last_event();
    if (!error.empty()) result.keys = 0;
    result.error = std::move(error);
    return result;
  };
  if (arena_.cluster.status(node).life != Life::running) return finish("it is not running");
  const std::vector<std::int64_t> processes = process_ids(node);
  const std::uint64_t position = ledger_.position();
  const std::vector<KeyLedger::Entry> entries = choose_keys(node, max_keys);
  if (entries.empty()) return finish("no key was written");
  if (std::string why = await_current(node, deadline, stop); !why.empty()) return finish(why);

  std::vector<KeyLedger::Entry> suspects;
  std::string read_error = "no key could be read in time";
  for (const KeyLedger::Entry& entry : entries) {
    if (stop.stop_requested() || Clock::now() >= deadline || suspects.size() == max_suspects) break;
    if (!ledger_.is_untouched(entry)) continue;
    const Completion found = read(node, entry.key);
    if (found.kind != Kind::ok) {
      read_error = "a read failed: " + found.error;
      break;
    }
    if (!ledger_.is_untouched(entry)) continue;
    ++result.keys;
    if (!is_candidate(entry, found.value)) suspects.push_back(entry);
  }
  if (result.keys == 0) return finish(read_error);
  result.time = now_();
  if (!suspects.empty() && sleep_for(confirmation_delay, stop) && is_current(node))
    for (const KeyLedger::Entry& entry : suspects)
      if (!result.divergence) result.divergence = confirm(node, entry);
  if (!is_current(node) || process_ids(node) != processes) {
    result.divergence.reset();
    return finish(reads_locally() ? "it restarted or stopped responding" : "it lost leadership");
  }
  if (!suspects.empty() && !result.divergence) return finish("a mismatch was not confirmed");
  replicas_[node.id].examined = position;
  return finish("");
}

Completion ReplicaReader::write_marker(const Node& via, Deadline deadline) {
  const std::string& key = marker_keys_.at(arena_.group);
  if (key.empty()) return Completion::fail("no spare key of the group is known");
  return send(via, false, {.f = "write", .key = key, .value = ++marker_}, deadline);
}

Completion ReplicaReader::send(const Node& node, bool local, const Op& op, Deadline deadline) {
  Replica& replica = replicas_[node.id];
  std::unique_ptr<Client>& client = local ? replica.local_client : replica.client;
  Completion done;
  try {
    if (!client) {
      client = local ? local_->connect_locally(arena_.cluster, node)
                     : arena_.system.connect(arena_.cluster, node);
      client->lift_read_timeout();
    }
    done = client->invoke(op, deadline);
  } catch (const std::exception& e) { done = Completion::info(e.what()); }
  if (done.kind == Kind::info) client.reset();
  return done;
}

Completion ReplicaReader::read(const Node& node, const std::string& key) {
  return send(node, reads_locally(), {.f = "read", .key = key},
              Clock::now() + replica_read_timeout);
}

// Whether reads from the node reflect all writes that were acknowledged before the snapshot.
bool ReplicaReader::is_current(const Node& node) {
  if (!reads_locally()) return claims_to_lead(arena_, node, Clock::now() + replica_read_timeout);
  const Completion marker = read(node, marker_keys_.at(arena_.group));
  return marker.kind == Kind::ok && marker.value == Value(marker_);
}

// "", or why it is not current.
std::string ReplicaReader::await_current(const Node& node, Deadline deadline,
                                         const std::stop_token& stop) {
  if (!reads_locally()) return is_current(node) ? "" : "it does not lead";
  const Completion written = write_marker(node, deadline);
  if (written.kind != Kind::ok) return "a write through it failed: " + written.error;
  while (!is_current(node))
    if (Clock::now() >= deadline || !sleep_for(marker_poll, stop))
      return "it did not catch up in time";
  return {};
}

// A quarter of the sample is drawn from all keys, because a recovery can damage old ones too.
std::vector<KeyLedger::Entry> ReplicaReader::choose_keys(const Node& node, std::size_t max_keys) {
  std::vector<KeyLedger::Entry> entries = ledger_.snapshot();
  if (!arena_.group.empty())
    std::erase_if(entries, [this](const KeyLedger::Entry& it) {
      return arena_.groups->group_of(it.key) != arena_.group;
    });
  rng_.shuffle(entries);
  if (entries.size() <= max_keys) return entries;
  std::stable_partition(entries.begin() + static_cast<std::ptrdiff_t>(max_keys / 4), entries.end(),
                        [examined = replicas_[node.id].examined](const KeyLedger::Entry& entry) {
                          // Cold keys are overwritten too soon for a mismatch to be confirmed.
                          return entry.written > examined && !entry.key.starts_with('c');
                        });
  entries.resize(max_keys);
  return entries;
}

std::optional<Divergence> ReplicaReader::confirm(const Node& node, const KeyLedger::Entry& entry) {
  const Completion found = read(node, entry.key);
  if (found.kind != Kind::ok || is_candidate(entry, found.value) || !ledger_.is_untouched(entry))
    return std::nullopt;
  return Divergence{.key = entry.key, .held = found.value, .expected = entry.values};
}

std::vector<std::int64_t> ReplicaReader::process_ids(const Node& node) const {
  std::vector<std::int64_t> ids;
  for (const Node& server : arena_.cluster.servers(node))
    ids.push_back(arena_.cluster.status(server).pid);
  return ids;
}

}  // namespace clew
