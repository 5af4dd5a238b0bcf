#include "harness/systems/etcd/etcd_watch_checks.h"

#include <algorithm>
#include <array>
#include <map>

#include "harness/systems/etcd/etcd_watch.h"

namespace clew {
namespace {

using namespace etcd_protobuf;

constexpr std::int64_t whole_stream = -1;  // As the id of a watcher.
constexpr std::int64_t crowd = 500;

// The checks that a slow server or a light load leaves undecided.
constexpr const char *events_from_now = "new events to a watch from now on",
                     *events_after_catching_up = "new events to a watch that has caught up",
                     *requested_progress = "a requested progress notification";
std::string event_to_crowd() {
  return "an event to each of " + std::to_string(crowd) + " watchers on one stream";
}

// What one watcher got.
struct Delivery {
  std::int64_t last_event = 0, compacted_at = 0, cancelled_at = 0;  // Revisions; 0 if none.
  std::int64_t last_sent = 0;  // The revision of the store when it sent the last event.
  bool responded = false, has_previous = false;
};
using Deliveries = std::map<std::int64_t, Delivery>;

Deliveries deliveries_in(const std::vector<std::string>& responses) {
  using namespace api_field;
  Deliveries all;
  for (const std::string& response : responses) {
    Delivery& got = all[number_in(response, watch_id)];
    got.responded = true;
    got.compacted_at = std::max(got.compacted_at, number_in(response, compacted_at));
    if (number_in(response, canceled) != 0) got.cancelled_at = revision_in(response);
    for (const std::string_view event : fields_in(response, events)) {
      got.last_event = number_in(field_in(event, event_kv), kv_modified);
      got.last_sent = revision_in(response);
      got.has_previous = got.has_previous || !field_in(event, event_previous).empty();
    }
  }
  return all;
}

void need_history(const Deliveries& all, std::int64_t revision) {
  for (const auto& [id, got] : all)
    if (got.compacted_at > revision) throw EtcdApiSession::Unanswered("its events were compacted");
}

std::string creation(std::int64_t id, const std::string& scope) {
  return wrapped(api_field::create, scope + numbered(api_field::wanted_id, id));
}

std::string cancellation(std::int64_t id) {
  return wrapped(api_field::cancel, numbered(api_field::cancel_id, id));
}

std::string open_end() { return wrapped(api_field::range_end, std::string(1, '\0')); }
std::string all_etcd_keys() { return wrapped(api_field::key, std::string(1, '\0')) + open_end(); }

}  // namespace

void announce_watch_checks(EtcdApiSession& api) {
  for (const char* what : {events_from_now, events_after_catching_up, requested_progress})
    api.announce(what);
  api.announce(event_to_crowd());
}

void check_invalid_watches(EtcdApiSession& api) {
  using namespace api_field;
  const std::string own = wrapped(key, api.key());
  const std::string valid = creation(7, own);
  const std::string stop = cancellation(7);
  std::vector<std::string> responses =
      api.watch({wrapped(create, own + wrapped(range_end, etcd_key_of(api.op()))), valid, valid,
                 stop, stop, valid});
  std::erase_if(responses, [](const std::string& it) { return number_in(it, created) == 0; });
  const std::array<std::pair<const char*, int>, 4> in_order{
      {{"whether a watch of an inverted range is refused", 1},
       {"whether a watch with a new id is refused", 0},
       {"whether a watch with an id in use is refused", 1},
       {"whether a watch with a released id is refused", 0}}};
  for (std::size_t i = 0; i < std::min(responses.size(), in_order.size()); ++i)
    api.expect(in_order.at(i).first, in_order.at(i).second, number_in(responses[i], canceled));
}

// Of all keys, so that every revision has an event.
void check_watch_from_now(EtcdApiSession& api) {
  using namespace api_field;
  const std::vector<std::string> responses =
      api.watch({wrapped(create, all_etcd_keys() + numbered(fragments, 1))});
  std::int64_t latest = revision_in(responses.front()), skipped = 0;
  for (const std::string& response : responses)
    for (const std::string_view event : fields_in(response, events)) {
      const std::int64_t next = number_in(field_in(event, event_kv), kv_modified);
      skipped += std::max<std::int64_t>(next - latest - 1, 0);
      latest = std::max(latest, next);
    }
  api.expect("the revisions that a watch of all keys skips", 0, skipped);
}

void check_past_events(EtcdApiSession& api) {
  using namespace api_field;
  constexpr std::int64_t cancelled = 101, compacted = 102, with_previous = 103;
  const std::string own = wrapped(key, api.key());
  const std::int64_t put = revision_in(api.send("KV/Put", own));
  const std::int64_t deletion = revision_in(api.send("KV/DeleteRange", own));
  const std::string from_put = own + numbered(start_revision, put);
  struct Wanted {
    const char* what;
    std::string scope;
    std::int64_t event;
  };
  const std::vector<Wanted> watchers{
      {"the past events of a key", from_put, deletion},
      {"the past events of a range", from_put + wrapped(range_end, api.key() + '-'), deletion},
      {"the past events of an open range", from_put + open_end(), deletion},
      {"the delete at which a watch starts", own + numbered(start_revision, deletion), deletion},
      {"a delete to a watch without puts", from_put + numbered(filter, 0), deletion},
      {"a put to a watch without deletes", from_put + numbered(filter, 1), put}};

  std::vector requests{creation(cancelled, from_put),
                       creation(with_previous, from_put + numbered(watch_wants_previous, 1))};
  for (std::int64_t id = 0; const Wanted& each : watchers)
    requests.push_back(creation(++id, each.scope));
  const bool has_compacted = api.is_rejected("KV/Range", own + numbered(range_revision, 1));
  if (has_compacted) requests.push_back(creation(compacted, own + numbered(start_revision, 1)));
  requests.push_back(cancellation(cancelled));
  Deliveries got = deliveries_in(api.watch_for(2 * etcd_watcher_sync, {.first = requests}));
  need_history(got, put);

  for (std::int64_t id = 0; const Wanted& each : watchers)
    api.sometimes(each.what, got[++id].last_event >= each.event);
  api.sometimes("the confirmation of a cancelled watch", got[cancelled].cancelled_at != 0);
  api.sometimes("the previous value of an event", got[with_previous].has_previous);
  if (has_compacted)
    api.sometimes("the notice that a watch is compacted", got[compacted].compacted_at > 0);
}

// They come from the other clients, after the watchers have caught up and a twin was cancelled.
void check_new_events(EtcdApiSession& api) {
  using namespace api_field;
  constexpr std::int64_t from_now = 1, from_past = 2, twin = 3, enough_writes = 5;
  const std::string own = wrapped(key, api.key());
  const std::int64_t begin = revision_in(api.send("KV/Range", own));
  Deliveries got = deliveries_in(api.watch_for(
      2 * etcd_watcher_sync,
      {.first = {creation(from_now, all_etcd_keys()),
                 creation(from_past, all_etcd_keys() + numbered(start_revision, begin)),
                 creation(twin, all_etcd_keys())},
       .later = {cancellation(twin)},
       .delay = etcd_watcher_sync}));
  need_history(got, begin);
  const std::int64_t middle = got[twin].cancelled_at;
  if (middle <= begin || revision_in(api.send("KV/Range", own)) < middle + enough_writes) return;
  api.sometimes(events_from_now, got[from_now].last_event > middle);
  // Small batches can keep it behind.
  if (got[from_past].last_sent > got[from_past].last_event) return;
  api.sometimes(events_after_catching_up, got[from_past].last_event > middle);
}

// etcd ignores the request while a watcher is behind, the stream's buffer is full, or nothing was
// written since the watch began. So this key stays unchanged, and a twin tells the revision.
void check_requested_progress(EtcdApiSession& api) {
  using namespace api_field;
  constexpr std::int64_t quiet = 1, twin = 2;
  const std::string own = wrapped(key, api.key());
  const std::vector<std::string> responses =
      api.watch_for(2 * etcd_watcher_sync, {.first = {creation(quiet, own), creation(twin, own)},
                                            .later = {cancellation(twin), wrapped(progress, "")},
                                            .delay = etcd_watcher_sync});
  Deliveries got = deliveries_in(responses);
  if (!responses.empty() && got[twin].cancelled_at > revision_in(responses.front()))
    api.sometimes(requested_progress, got[whole_stream].responded);
}

// A stream buffers 128 responses. etcd sets the other watchers aside, and must come back to them.
void check_slow_watchers(EtcdApiSession& api) {
  using namespace api_field;
  constexpr std::int64_t marker = crowd + 1;
  const std::string own = wrapped(key, api.key());
  const std::int64_t put = revision_in(api.send("KV/Put", own));
  GrpcRequests requests{.later = {creation(marker, own)}, .delay = 2 * etcd_watcher_sync};
  for (std::int64_t id = 1; id <= crowd; ++id)
    requests.first.push_back(creation(id, own + numbered(start_revision, put)));
  const std::vector<std::string> responses = api.watch_for(3 * etcd_watcher_sync, requests);
  Deliveries got = deliveries_in(responses);
  need_history(got, put);
  if (got.erase(marker) == 0) return;  // The stream is too slow to tell.
  const bool has_all = std::ranges::count_if(got, [&](const auto& each) {
                         return each.second.last_event == put;
                       }) == crowd;
  // Events after the marker show that etcd is still at it. With a small buffer, it takes seconds.
  if (!has_all && number_in(responses.back(), watch_id) != marker) return;
  api.sometimes(event_to_crowd(), has_all);
}

}  // namespace clew
