#include "reports/files/trace.h"

#include <algorithm>
#include <concepts>
#include <map>
#include <string>
#include <utility>

#include "reports/results/client_lanes.h"
#include "reports/wording.h"

namespace clew {
namespace {

// Processes of the trace; within each, a thread is a track.
enum Group : int { clients = 1, faults_group = 2, leaders_group = 3 };

// The members of a JSON object. Text of the system under test may be no UTF-8; it is replaced, not
// refused.
class JsonMembers {
 public:
  JsonMembers& text(std::string_view name, std::string_view value) {
    append_json_string(begin(name), value);
    return *this;
  }
  JsonMembers& text_if_any(std::string_view name, std::string_view value) {
    return value.empty() ? *this : text(name, value);
  }
  JsonMembers& json(std::string_view name, std::string_view value) {
    begin(name) += value;
    return *this;
  }
  JsonMembers& number(std::string_view name, std::integral auto value) {
    return json(name, std::to_string(value));
  }
  JsonMembers& microseconds(std::string_view name, Nanos time) {
    const std::int64_t nanos = time.count();
    std::string fraction = std::to_string(1000 + std::abs(nanos % 1000));
    fraction[0] = '.';
    while (fraction.size() > 2 && fraction.back() == '0') fraction.pop_back();
    begin(name).append(nanos < 0 ? "-" : "").append(std::to_string(std::abs(nanos / 1000))) +=
        fraction;
    return *this;
  }
  JsonMembers& object(std::string_view name, const JsonMembers& members) {
    members.append_to(begin(name));
    return *this;
  }

  void append_to(std::string& out) const { out.append("{").append(text_).append("}"); }

 private:
  std::string& begin(std::string_view name) {
    constexpr std::size_t usual_size = 256;
    text_.reserve(usual_size);
    return text_.append(text_.empty() ? "\"" : ",\"").append(name).append("\":");
  }

  std::string text_;
};

class Trace {
 public:
  explicit Trace(const std::function<void(std::string_view)>& sink) : sink_(sink) {}

  void name_group(int group, const char* name) {
    add(event("M", group)
            .text("name", "process_name")
            .object("args", JsonMembers().text("name", name)));
    add(event("M", group)
            .text("name", "process_sort_index")
            .object("args", JsonMembers().number("sort_index", group)));
  }
  void name_track(int group, std::size_t track, const std::string& name) {
    add(event("M", group)
            .number("tid", track)
            .text("name", "thread_name")
            .object("args", JsonMembers().text("name", name)));
  }
  void span(int group, std::size_t track, std::string_view name, std::string_view category,
            Nanos from, Nanos to, const JsonMembers& args) {
    add(event("X", group)
            .number("tid", track)
            .text("name", name)
            .text("cat", category)
            .microseconds("ts", from)
            .microseconds("dur", std::max(Nanos{0}, to - from))
            .object("args", args));
  }

  void finish() { sink_(text_ + "\n]}\n"); }

 private:
  static JsonMembers event(std::string_view phase, int group) {
    JsonMembers members;
    members.text("ph", phase).number("pid", group);
    return members;
  }
  void add(const JsonMembers& members) {
    text_ += std::exchange(separator_, ",\n");
    members.append_to(text_);
    sink_(text_);
    text_.clear();
  }

  const std::function<void(std::string_view)>& sink_;
  std::string text_ = "{\"displayTimeUnit\":\"ns\",\"traceEvents\":[";
  const char* separator_ = "\n";
};

std::string title(const Op& op) {
  std::string text = op.f;
  if (!op.key.empty()) text += " " + op.key;
  if (!op.value.is_nil()) text += " " + to_json(op.value);
  constexpr std::size_t most = 80;
  return text.size() <= most ? text : text.substr(0, most) + "...";
}

void add_operations(Trace& trace, const EventStream& paired, const History& history, Nanos end) {
  ClientLanes lanes(history);
  std::vector<std::pair<std::int64_t, std::int64_t>> in_lane;  // The lowest and highest client.
  paired([&](const Op& op, const Op* answer) {
    if (op.process == nemesis_process) return;
    const std::uint32_t lane = lanes.of(op.process);
    const std::int64_t client = history.client(op.process);
    if (lane == in_lane.size()) in_lane.emplace_back(client, client);
    in_lane[lane] = {std::min(in_lane[lane].first, client), std::max(in_lane[lane].second, client)};
    if (op.kind == Kind::info) lanes.retired(lane);
    if (op.kind != Kind::invoke) return;
    JsonMembers args;
    args.number("index", op.index).number("process", op.process);
    args.text_if_any("key", op.key).text_if_any("node", op.node);
    if (answer != nullptr) args.text_if_any("served_by", answer->served_by);
    if (!op.value.is_nil()) args.text("asked", to_json(op.value));
    if (answer != nullptr && !answer->value.is_nil()) args.text("answer", to_json(answer->value));
    if (answer != nullptr) args.text_if_any("error", answer->error);
    trace.span(clients, lane, title(op), to_string(answer == nullptr ? Kind::info : answer->kind),
               op.time, answer == nullptr ? end : answer->time, args);
  });
  for (std::size_t lane = 0; lane < in_lane.size(); ++lane)
    trace.name_track(clients, lane,
                     "client " + std::to_string(in_lane[lane].first) +
                         (in_lane[lane].second > in_lane[lane].first ? " and others" : ""));
}

void add_faults(Trace& trace, const std::vector<FaultRecord>& faults, Nanos end) {
  std::map<std::string, std::size_t> tracks;  // By class: those of one class never overlap.
  for (const FaultRecord& fault : faults) {
    if (fault.applied == never) continue;
    const auto [it, fresh] = tracks.try_emplace(fault.fault, tracks.size());
    if (fresh) trace.name_track(faults_group, it->second, fault.fault);
    JsonMembers args;
    args.text("target", fault.target).text("hit", to_json(fault.hit));
    args.json("proven", fault.verified ? "true" : "false");
    args.text_if_any("evidence", fault.evidence).text_if_any("set off by", fault.cause);
    trace.span(faults_group, it->second, fault.id, "fault", fault.applied,
               fault.healed == never ? end : fault.healed, args);
  }
}

void add_leaders(Trace& trace, const std::vector<LeaderSpan>& leaders) {
  std::map<std::string, std::size_t> tracks;
  // Spans of one track must not overlap, and a node leads several groups at once.
  const auto track_of = [](const LeaderSpan& span) {
    return span.group.empty() ? span.node : "group " + span.group + " on " + span.node;
  };
  for (const LeaderSpan& span : leaders) tracks.try_emplace(track_of(span), 0);
  std::size_t next = 0;
  for (auto& [node, track] : tracks) trace.name_track(leaders_group, track = next++, node);
  for (const LeaderSpan& span : leaders)
    trace.span(leaders_group, tracks[track_of(span)], "leads" + of_term(span.term), "leader",
               span.from, span.to, {});
}

}  // namespace

void write_chrome_trace(const EventStream& paired, const History& outline,
                        const std::vector<FaultRecord>& faults,
                        const std::vector<LeaderSpan>& leaders,
                        const std::function<void(std::string_view)>& sink) {
  Nanos end{};
  for (const Op& op : outline.ops()) end = std::max(end, op.time);
  for (const FaultRecord& fault : faults)
    if (fault.healed != never) end = std::max(end, fault.healed);
  Trace trace(sink);
  trace.name_group(clients, "clients");
  trace.name_group(faults_group, "faults");
  trace.name_group(leaders_group, "leaders");
  add_operations(trace, paired, outline, end);
  add_faults(trace, faults, end);
  add_leaders(trace, leaders);
  trace.finish();
}

}  // namespace clew
