#include "harness/systems/etcd/etcd_watch.h"

#include <algorithm>
#include <map>
#include <protozero/pbf_writer.hpp>

#include "harness/systems/etcd/etcd_api_fields.h"
#include "harness/systems/etcd/etcd_client.h"
#include "harness/systems/etcd/etcd_protobuf.h"
#include "harness/systems/stored_value.h"

namespace clew {
namespace {

using namespace etcd_protobuf;

constexpr std::int32_t no_puts = 0, no_deletes = 1;  // The filters of a watch.

// A stream buffers 128 responses. Watchers that find it full take etcd's path for slow ones.
constexpr std::int64_t crowd_size = 400;
constexpr std::int64_t cancelled_id = crowd_size + 1, future_id = crowd_size + 2;

std::int64_t start_of_watch(const Op& op) {
  return (op.value.is_int() ? op.value : *op.value.find("revision")).as_int();
}

std::string create_request(const Op& op, std::int64_t id, bool wants_progress) {
  const std::string prefix = etcd_key_of(op);
  std::string request, key = prefix, end = prefix;
  ++end.back();
  protozero::pbf_writer out(request);
  if (op.f == "watch-filtered") {
    const std::string &from = op.value.find("from")->as_text(),
                      &to = op.value.find("to")->as_text();
    key += from;
    end = to[0] == from[0] + 1 ? "" : prefix + to;  // etcd indexes watches of one key apart.
    if (const std::string& events = op.value.find("events")->as_text(); events != "all")
      out.add_enum(api_field::filter, events == "puts" ? no_deletes : no_puts);
  }
  out.add_bytes(api_field::key, key);
  if (!end.empty()) out.add_bytes(api_field::range_end, end);
  out.add_int64(api_field::start_revision, start_of_watch(op));
  out.add_bool(api_field::notify, wants_progress);
  out.add_bool(api_field::watch_wants_previous,
               op.f != "watch-versions" && op.f != "watch-crowded");
  out.add_int64(api_field::wanted_id, id);
  return wrapped(api_field::create, request);
}

Value watch_event(const Op& op, std::string_view event) {
  const auto value_of = [](std::string_view kv) {
    return observed_value(std::string(field_in(kv, api_field::kv_value)));
  };
  const std::string_view kv = field_in(event, api_field::event_kv);
  std::string_view key = field_in(kv, api_field::key);
  if (const std::string prefix = etcd_key_of(op); key.starts_with(prefix))
    key.remove_prefix(prefix.size());
  Value::List items{number_in(kv, api_field::kv_modified), std::string(key)};
  if (op.f == "watch-versions")
    items.emplace_back(number_in(kv, api_field::kv_version));
  else
    items.push_back(number_in(event, api_field::event_type) == 0 ? value_of(kv) : Value());
  for (const std::string_view before : fields_in(event, api_field::event_previous))
    items.push_back(value_of(before));
  return items;
}

struct Watcher {
  Value::List events{};
  bool is_created = false;
  std::string ending{};  // Why the server cancelled it.

  void take(const Op& op, std::string_view response) {
    const bool confirms = number_in(response, api_field::created) != 0;
    if (number_in(response, api_field::canceled) != 0)
      ending = "canceled: " + std::string(field_in(response, api_field::cancel_reason));
    if (number_in(response, api_field::compacted_at) > 0) ending = history_forgotten;
    const std::vector<std::string_view> more = fields_in(response, api_field::events);
    for (const std::string_view event : more) events.push_back(watch_event(op, event));
    // A requested notification is for the whole stream: it says nothing of a watcher that is not
    // confirmed yet, or was cancelled.
    if (op.f == "watch-progress" && more.empty() && is_created && !confirms && ending.empty())
      events.emplace_back(Value::List{revision_in(response)});
    is_created = is_created || confirms;
  }
};

// The first event that is before the start of the watch or the event before it, or is a repeat.
Value::List::iterator first_backward(Value::List& events, std::int64_t from) {
  for (auto it = events.begin(), same_revision = it; it != events.end(); ++it) {
    const std::int64_t revision = it->as_list()[0].as_int();
    if (it->as_list().size() == 1) {  // A progress notification.
      from = std::max(from, revision + 1);
      continue;
    }
    if (revision > from) same_revision = it;
    const auto is_same = [&](const Value& event) {
      return event.as_list().size() > 1 &&
             std::equal(event.as_list().begin(), event.as_list().begin() + 2,
                        it->as_list().begin());
    };
    if (revision < from || std::any_of(same_revision, it, is_same)) return it;
    from = revision;
  }
  return events.end();
}

// The history takes one list, so it gets the one that a checker is likeliest to reject: one that
// goes back, or else skips what another has, or else the longest.
Watcher& most_suspect(std::map<std::int64_t, Watcher>& watchers, std::int64_t from) {
  const auto revision = [](const Value& event) { return event.as_list()[0].as_int(); };
  Watcher* chosen = &watchers[1];
  for (auto& [id, watcher] : watchers) {
    if (first_backward(watcher.events, from) != watcher.events.end()) return watcher;
    if (std::ranges::lexicographical_compare(chosen->events, watcher.events, {}, revision,
                                             revision))
      chosen = &watcher;
  }
  return *chosen;
}

}  // namespace

GrpcRequests etcd_watch_requests(const Op& op, const EtcdKnownBugs& avoided) {
  const bool wants_progress = op.f == "watch-progress" && !avoided.early_progress;
  std::vector requests{create_request(op, 1, wants_progress)};
  if (wants_progress) requests.push_back(wrapped(api_field::progress, ""));
  if (op.f == "watch-crowded" && !avoided.full_watch_stream) {
    for (std::int64_t id = 2; id <= crowd_size; ++id)
      requests.push_back(create_request(op, id, false));
  } else {
    // Two others must not disturb it: a twin that is cancelled, and one far in the future.
    const std::string cancel = numbered(api_field::cancel_id, cancelled_id);
    const Op future{.key = op.key + "unused", .value = std::int64_t{1} << 50};
    requests.insert(requests.end(),
                    {create_request(op, cancelled_id, false), wrapped(api_field::cancel, cancel),
                     create_request(future, future_id, false)});
  }
  GrpcRequests all{.first = std::move(requests), .delay = etcd_watcher_sync};
  // etcd ignores the first request while the watcher is behind.
  if (wants_progress) all.later.push_back(wrapped(api_field::progress, ""));
  return all;
}

Completion etcd_watch_result(const Op& op, const GrpcResult& stream,
                             const std::function<bool()>& may_go_back) {
  std::map<std::int64_t, Watcher> watchers;
  for (const std::string& response : stream.messages)  // The id of the whole stream is -1.
    watchers[std::max<std::int64_t>(number_in(response, api_field::watch_id), 1)].take(op,
                                                                                       response);
  // etcd drops the queued responses of a cancelled watcher, so that one may have gaps.
  watchers.erase(cancelled_id);
  Watcher& watcher = most_suspect(watchers, start_of_watch(op));
  Value::List& events = watcher.events;
  if (const auto backward = first_backward(events, start_of_watch(op));
      backward != events.end() && may_go_back())
    events.erase(backward, events.end());
  // A node that is cut off accepts watches, too: that is no sign of progress.
  if (std::ranges::any_of(events, [](const Value& item) { return item.as_list().size() > 1; }))
    return Completion::ok(std::move(events));
  if (!watcher.ending.empty()) return Completion::fail(watcher.ending);
  return Completion::fail(watcher.is_created || stream.ok() ? "no event arrived" : stream.error);
}

}  // namespace clew
