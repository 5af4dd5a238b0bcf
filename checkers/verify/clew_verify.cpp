// clew-verify HISTORY.jsonl CERTIFICATE: does this certificate of `clew check --certificate` hold?
// Shares no line with the checker: who trusts this folder can trust what they say.
// Exit codes: 0 it holds, 1 it does not, 2 cannot be told, 254 bad usage or unreadable.
#include <simdjson.h>

#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <deque>
#include <fstream>
#include <nlohmann/json.hpp>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "checkers/verify/calls.h"

namespace clew_verify {
using Answer = std::pair<int, std::string>;  // The exit code and the line to print.
[[noreturn]] void wrong(const std::string& why) { throw Answer{1, "does not hold: " + why}; }
[[noreturn]] void untold(const std::string& why) { throw Answer{2, "not verified: " + why}; }
[[noreturn]] void unreadable(const std::string& why) { throw Answer{254, why}; }
std::int64_t whole(const Json& number) {
  if (!number.is_number_integer()) unreadable(number.dump() + " is not an integer");
  return number.get<std::int64_t>();
}
std::string name(const Call& call) { return "event " + std::to_string(call.index); }
// State: [value, number of writes]. Whether the call is a write, or a swap that finds its value.
bool changed(State& state, const Call& call) {
  const bool by_version = call.f == "cas-version", swap = by_version || call.f == "cas";
  const std::string found = by_version ? state[1].dump() : state[0].get<std::string>();
  if (call.f == "read" || (swap && found != call.asked.at(0).dump())) return false;
  state = {(swap ? call.asked.at(1) : call.asked).dump(), state[1].get<std::int64_t>() + 1};
  return true;
}
bool run_register(State& state, const Call& call) {
  return call.f == "read" ? call.tells(state[0]) : call.told(changed(state, call));
}
// Answers tell value and version as an object or a pair, or one of them, or, of a write, neither.
Json versioned_answer(const Call& call) {
  const bool read = call.f == "read";
  Json told = call.answer;
  const bool pair = told.is_array() && told.size() == 2 && told[1].is_number_integer();
  if (pair && (read || (call.f == "write" && told[0].dump() == call.asked.dump())))
    told = {{"value", told[0]}, {"version", told[1]}};
  if (!told.contains("value") && !told.contains("version")) told = {{"value", told}};
  return told;
}
bool run_versioned(State& state, const Call& call) {
  const bool hit = changed(state, call), read = call.f == "read";
  if (call.end != End::ok || hit == read) return read || call.told(hit);
  Json told = versioned_answer(call);
  return (!read || !told.contains("value") || state[0] == told["value"].dump()) &&
         (!told.contains("version") || whole(told["version"]) == state[1]);
}
bool reads(const Json& part) { return part.at(0) == "r" || part.at(0) == "read"; }
bool expects(const Json& part) { return reads(part) && !part.at(2).is_null(); }
// State: the registers, and as "" what they hold at first.
bool run_txn(State& state, const Call& call) {
  const auto held = [&](const Json& part) { return state.value(part[1].dump(), state[""]); };
  for (const Json& part : call.asked)
    if (expects(part) && held(part) != part[2].dump()) return call.told(false);
  bool fits = call.told(true) && (!call.known() || call.answer.size() == call.asked.size());
  for (std::size_t i = 0; fits && i < call.asked.size(); ++i) {
    const Json &part = call.asked[i], &seen = call.known() ? call.answer[i] : part;
    const bool sees = call.known() && reads(part);
    fits = seen.at(1).dump() == part[1].dump() && (!sees || held(part) == seen.at(2).dump());
    if (!reads(part)) state[part[1].dump()] = part.at(2).dump();
  }
  return fits;
}
bool keyed(const Call& call) {  // The value of a kv's call begins with the key.
  return call.key.empty() && call.asked.is_array() && (call.f != "cas" || call.asked.size() == 3);
}
std::string kv_key(const Call& call) { return keyed(call) ? call.asked.at(0).dump() : ""; }
std::string cell(const Json& value) {  // "" for nothing; else "t" and a text, or "j" and others.
  if (value.is_null() || value == "") return "";
  return value.is_string() ? "t" + value.get<std::string>() : "j" + value.dump();
}
std::string kv_text(const Call& call) {  // What it saw or writes, as cell() has it.
  const bool skip = keyed(call), cas = call.f == "cas";
  if (call.f == "get") return cell(skip ? call.answer.at(1) : call.answer);
  return call.f == "delete" ? "" : cell(skip || cas ? call.asked.at(skip + cas) : call.asked);
}
bool run_kv(State& state, const Call& call) {
  const std::string key = kv_key(call), held = state.value(key, "");
  if (call.f == "get") return !call.known() || held == kv_text(call);
  const bool hit = call.f != "cas" || held == cell(call.asked.at(keyed(call)));
  std::string next = kv_text(call);
  if (call.f == "append" && held + next != "")
    next = "t" + held.substr(held != "") + next.substr(next != "");
  if (hit) state[key] = next;
  return call.told(hit);
}
std::string owner(const Call& call) {  // Told by value, else by process.
  return call.asked.is_null() ? "process " + std::to_string(call.process) : call.asked.dump();
}
std::string part_of_lock(const Call& call) {  // Who is refused is so perhaps because of another.
  return call.f == "acquire" && call.end == End::refused ? "*" : owner(call);
}
// State: the holder; of some who all are taken for, or the last token.
bool run_lock(State& state, const Call& call) {
  const std::string who = state.value("all", owner(call));
  const bool acquire = call.f == "acquire", hit = state["holder"] == (acquire ? "" : who);
  if (!hit || !call.told(hit)) return call.told(hit);
  state["holder"] = acquire ? who : "";
  if (!acquire || !state.contains("token")) return true;
  const auto last = state["token"].get<std::int64_t>();  // If nobody knows, the least allows most.
  const Json& told = call.answer.is_object() ? call.answer.at("token") : call.answer;
  state["token"] = call.known() ? whole(told) : last + 1;
  return state["token"] > last;
}
std::string queued(const Call& call) {  // Nobody knows what an unknown dequeue took.
  return call.f == "enqueue" ? call.asked.dump() : call.known() ? call.answer.dump() : "";
}
// State: whether the first comes out; how many unknown dequeues must still be given an element,
// each one that was there before it; the elements, each with how many of those there were before.
bool run_queue(State& state, const Call& call) {
  State &debts = state[1], &bag = state[2];
  if (call.f == "enqueue") return bag.push_back({debts, call.asked.dump()}), true;
  if (bag.size() == debts || !call.told(true)) return call.told(false) && bag.size() == debts;
  if (!call.known() && state[0] == false) return debts = debts.get<std::int64_t>() + 1, true;
  std::size_t i = state[0] ? 1 : bag.size();  // The youngest can be given to the fewest.
  while (i > 0 && state[0] == false && bag[i - 1][1] != call.answer.dump()) --i;
  if (i == 0 || !call.tells(bag[i - 1][1])) return false;
  bag.erase(i - 1);
  for (std::size_t debt = 0; debt < debts; ++debt)
    if (bag[debt][0] > debt) return false;
  return true;
}
std::string element(const Call& call) { return call.f == "read" ? "*" : call.asked.dump(); }
bool run_set(State& set, const Call& call) {
  if (call.f == "read") {
    State all = State::object();
    for (const Json& element : call.answer) all[element.dump()] = true;
    return !call.known() || (all == set && all.size() == call.answer.size());
  }
  const std::string element = call.asked.dump();
  const bool in = set.contains(element), hit = in == (call.f == "remove");
  if (call.f == "contains") return call.tells(in ? "true" : "false");
  if (call.f == "add") set[element] = true;
  if (call.f == "remove") set.erase(element);
  return (call.end == End::ok && !call.answer.is_boolean()) || call.told(hit);
}
std::string digits(Wide number) {
  const bool small = INT64_MIN <= number && number <= static_cast<Wide>(UINT64_MAX);
  std::string text;
  for (Wide left = number; left != 0 || text.empty(); left /= 10)
    text += static_cast<char>('0' + static_cast<int>(left < 0 ? -(left % 10) : left % 10));
  text = std::string(number < 0 ? "-" : "") + std::string(text.rbegin(), text.rend());
  return small ? text : '"' + beyond + text + '"';
}
// State: its upper and its lower 64 bits, so that it never wraps.
bool run_counter(State& count, const Call& call) {
  const auto more = call.f == "read" ? 0 : call.asked.is_null() ? 1 : whole(call.asked);
  const Wide sum = (static_cast<Wide>(count[0].get<std::int64_t>()) << 64) +
                   static_cast<Wide>(count[1].get<std::uint64_t>()) + more;
  count = {static_cast<std::int64_t>(sum >> 64), static_cast<std::uint64_t>(sum)};
  if (call.f != "read" && call.f != "add-and-get") return true;
  return call.tells(digits(sum)) || (sum == 0 && call.answer.is_null());
}
bool run_append_list(State& list, const Call& call) {
  auto& text = list.get_ref<std::string&>();  // Of the elements, with commas.
  if (call.f == "append") return text += (text.empty() ? "" : ",") + call.asked.dump(), true;
  return call.tells("[" + text + "]") || (text.empty() && call.answer.is_null());
}
const Model& model_named(const std::string& wanted) {
  const std::string locks = "?acquire ?release ", queues = "!enqueue ?dequeue ";
  const State nil{"null", 0}, none = State::array(), object = State::object();
  static const std::unordered_map<std::string, Model> models{
      {"register", {"=read !write ", nil, run_register}},
      {"cas-register", {"=read !write ?cas ", nil, run_register}},
      {"versioned-register", {"=read !write ?cas ?cas-version ", nil, run_versioned}},
      {"multi-register", {"?txn ", {{"", "null"}}, run_txn}},
      {"multi-register-0", {"?txn ", {{"", "0"}}, run_txn}},
      {"kv", {"=get !put !append !delete ?cas ", object, run_kv, kv_key}},
      {"mutex", {locks, {{"holder", ""}, {"all", "anybody"}}, run_lock, all, false}},
      {"owner-mutex", {locks, {{"holder", ""}}, run_lock, part_of_lock, false}},
      {"fenced-lock", {locks, {{"holder", ""}, {"token", 0}}, run_lock, part_of_lock, false}},
      {"fifo-queue", {queues, {true, 0, none}, run_queue, queued, nullptr}},
      {"unordered-queue", {queues, {false, 0, none}, run_queue, queued, nullptr}},
      {"set", {"?add ?remove =contains =read ", object, run_set, element, false}},
      {"counter", {"!add !increment !add-and-get =read ", {0, 0}, run_counter}},
      {"append-list", {"!append =read ", "", run_append_list}},
  };
  if (models.count(wanted) == 0) untold("the model '" + wanted + "' is not known here");
  return models.at(wanted);
}
bool pure(const Model& model, const Call& call) {  // Changes no state in which it gets its answer.
  if (call.end == End::refused || call.end == End::failed || model.has('=', call.f)) return true;
  if (model.run == run_txn) return std::all_of(call.asked.begin(), call.asked.end(), reads);
  if (model.run == run_counter) return call.asked == 0;
  const bool swaps = model.run == run_register && call.f == "cas";
  return swaps && call.asked[0].dump() == call.asked[1].dump();
}
using Member = simdjson::simdjson_result<simdjson::dom::element>;  // Of an event.
Json value_of(Member m) {
  if (m.is_int64()) return m.get_int64().value();  // Most are, and a million trees take a second.
  if (m.error()) return {};
  const std::string text = simdjson::minify(m.value());
  if (text.find("-0") == text.npos) return Json::parse(text);
  return Json::parse(text, [](int, Json::parse_event_t, Json& part) {
    if (part.is_number_float() && part == 0.0) part = 0.0;  // -0.0 is no other value.
    return true;
  });
}
// The line with numbers beyond 64 bits as texts, since a parser would make doubles of them.
std::string exactly(const std::string& line) {
  if (line.find(beyond) != line.npos) untold("the history has a text with a zero byte");
  std::string out;
  bool quoted = false;
  for (std::size_t at = 0; at < line.size(); ++at) {
    const std::size_t end = std::min(line.find_first_not_of("+-.0123456789eE", at), line.size());
    const std::string token = line.substr(at, end - at);
    const std::string most = line[at] == '-' ? "-9223372036854775808" : "18446744073709551615";
    const bool whole = !quoted && token.find_first_of(".eE") == token.npos;
    const bool large = std::pair(token.size(), token) > std::pair(most.size(), most);
    out += whole && large ? '"' + beyond + token + '"' : token;
    if ((at = end) == line.size()) break;
    quoted = quoted != (line[at] == '"');
    if (quoted && line[at] == '\\') out += line[at++];
    out += line[at];
  }
  return out;
}
std::string text_of(Member m) { return m.is_string() ? std::string(std::string_view(m)) : ""; }
using Names = std::unordered_set<std::string>;
struct History {
  std::uint64_t hash = 0xcbf29ce484222325ULL;  // FNV-1a of the file's bytes.
  std::unordered_map<std::string, std::deque<Call>> keys{};
  History(std::istream& in, const Model& model, bool refusals, const Names& uncovered) {
    simdjson::dom::parser parser;
    for (std::string line; std::getline(in, line);) {
      if (!in.eof()) line += '\n';
      for (const char c : line) hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001b3ULL;
      if (line.find_first_not_of("\r\n") == line.npos) continue;
      Member event = parser.parse(line);
      if (event.error() == simdjson::NUMBER_ERROR) event = parser.parse(exactly(line));
      if (event.error() && in.eof()) break;  // Cut short, so it is no event.
      if (uncovered.contains(text_of(event["key"]))) continue;
      if (text_of(event["process"]) != "nemesis") add(event, model, refusals);
    }
  }
  void add(const Member& event, const Model& model, bool refusals) {
    const std::int64_t index = event["index"], process = event["process"], time = event["time"];
    const std::string type = text_of(event["type"]), key = text_of(event["key"]);
    const std::string f = text_of(event["f"]), at = "history: event " + std::to_string(index);
    if (type == "invoke") {
      if (!model.has('=', f) && !model.has('!', f) && !model.has('?', f))
        wrong("the model has no such operation as event " + std::to_string(index));
      const Call*& last = last_[process];
      const std::size_t turn = last == nullptr ? 0 : last->turn + 1;
      keys[key].push_back(
          {index, process, f, key, value_of(event["value"]), {}, time, never, last, turn});
      if (!open_.emplace(process, &keys[key].back()).second) unreadable(at + ": a busy process");
      if (last != nullptr && last->ret > time) unreadable(at + ": a process goes back in time");
      tied = tied || (last != nullptr && last->ret == time);
      last = &keys[key].back();
      return;
    }
    const auto it = open_.find(process);
    if (it == open_.end() || !it->second) unreadable(at + " completes nothing");
    Call& call = *std::exchange(it->second, nullptr);  // So that none follows an unknown answer.
    if (call.f != f || call.key != key || time < call.inv) unreadable(at + " completes another");
    if (type != "ok" && type != "fail") return;
    open_.erase(it), call.ret = time, call.answer = value_of(event["value"]);
    const bool no = type == "ok" ? call.answer.dump() == model.no.dump()
                                 : refusals && text_of(event["error"]) == "compare-failed";
    const bool may = model.has('?', f) &&  // Without a condition no transaction is refused.
                     (f != "txn" || std::any_of(call.asked.begin(), call.asked.end(), expects));
    call.end = no && may ? End::refused : type == "ok" ? End::ok : End::failed;
  }
  bool tied = false;  // A process ended a call and began another at one time.
  std::unordered_map<std::int64_t, Call*> open_{};        // By process; null: it may never go on.
  std::unordered_map<std::int64_t, const Call*> last_{};  // By process.
};
// What the certificate says of one key.
struct Key {
  Key(const Model& model, const std::string& in, std::deque<Call>& calls)
      : model_(model), in_(in), calls_(calls) {
    for (Call& call : calls) place_.emplace(call.index, &call);
  }
  // Every known call once, unknown ones at most once, nothing before what returned before it
  // began, and the program gives every answer that was seen.
  Calls check_order(const Json& order) {
    State state = model_.initial;
    const Call* latest = nullptr;                        // To begin, so far.
    std::unordered_map<std::int64_t, const Call*> made;  // The last of each process.
    Calls calls = choose(order);
    for (const Call* call : calls) {
      for (const Call* other : {latest, std::exchange(made[call->process], call)})
        if (other != nullptr && call->before(*other))
          wrong(in_ + name(*call) + " returned before " + name(*other) + " began, but comes after");
      if (latest == nullptr || call->inv > latest->inv) latest = call;
      if (!model_.run(state, *call)) wrong(in_ + name(*call) + " would get another response");
    }
    for (const Call& call : calls_)
      if (call.known() && !call.chosen) wrong(in_ + name(call) + " is left out");
    return calls;
  }
  // One of at most four calls breaks a necessary condition. Or the calls of the core have no order,
  // and what is left out cannot be what they lack.
  void check_core(const Json& indexes) {
    auto core = choose(indexes);
    if (core.empty()) wrong(in_ + "the core is empty");
    std::sort(core.begin(), core.end(), [](auto* a, auto* b) {
      return std::pair(a->inv, a->turn) < std::pair(b->inv, b->turn);
    });
    if (core.size() <= 4 && breaks_condition(model_, calls_, core)) return;
    if (core.size() <= 64 && has_no_local_order(model_, calls_, core)) return;
    if (has_order(core, model_.initial, std::string(core.size(), '0')))
      wrong(in_ + "the core has an order");
    if (!(model_.run == run_register && has_all_sources(core)) && !has_all_before(core))
      untold(in_ + "operations that the core leaves out might explain it");
  }
  // The calls that the certificate names, each of which may have happened, none twice.
  Calls choose(const Json& indexes) {
    Calls out;
    for (const Json& index : indexes) {
      const auto it = place_.find(whole(index));
      if (it == place_.end()) wrong(in_ + "event " + index.dump() + " is no invocation there");
      Call& call = *it->second;
      if (call.end == End::failed) wrong(in_ + name(call) + " failed: it never happened");
      if (std::exchange(call.chosen, true)) wrong(in_ + name(call) + " is there twice");
      out.push_back(&call);
    }
    return out;
  }
  // Tries all orders of the calls (by invocation) that are not taken yet; each state once.
  bool has_order(const Calls& calls, const State& state, const std::string& taken) {
    if (!been_.insert(taken + state.dump()).second) return false;
    if ((work_ += calls.size()) > 200'000'000) untold(in_ + "the core has too many orders to try");
    std::int64_t first_end = never;  // What began later cannot come next.
    for (std::size_t i = 0; i < calls.size(); ++i)
      if (taken[i] == '0') first_end = std::min(first_end, calls[i]->ret);
    if (first_end == never) return true;  // Unknown calls need not come.
    for (std::size_t i = 0; i < calls.size() && calls[i]->inv <= first_end; ++i) {
      State next = state;
      bool first = taken[i] == '0';  // Of its process.
      for (std::size_t j = 0; j < i && first; ++j)
        first = taken[j] != '0' || !calls[j]->before(*calls[i]);
      if (!first || !model_.run(next, *calls[i])) continue;
      if (!calls[i]->known() && next == state) continue;
      if (has_order(calls, next, std::string(taken).replace(i, 1, "1"))) return true;
    }
    return false;
  }
  // What a call on a register saw and what it left behind; empty where it did neither.
  std::pair<std::string, std::string> acts(const Call& call) const {
    if (call.f == "read") return {call.known() ? call.answer.dump() : "", ""};
    const bool swap = call.f == "cas";
    const Json& left = swap ? call.asked.at(1) : call.asked;
    return {swap ? call.asked.at(0).dump() : "", pure(model_, call) ? "" : left.dump()};
  }
  // Of a register: whoever may have written last before a call of the core got its answer is in
  // the core. Then an order of the whole, less all other calls, would be an order of the core.
  bool has_all_sources(const Calls& core) const {
    for (const Call* seer : core) {
      const std::string seen = acts(*seer).first;
      std::int64_t overwritten = ever;  // What returned before this was so when the seer began.
      for (const Call& call : calls_)
        if (call.before(*seer) && !acts(call).second.empty())
          overwritten = std::max(overwritten, call.inv);
      for (const Call& call : calls_) {
        if (seen.empty() || call.chosen || seer->before(call) || call.ret < overwritten) continue;
        const std::string left = acts(call).second;
        if (!left.empty() && (left == seen) != (seer->end == End::refused)) return false;
      }
    }
    return true;
  }
  // Of any model: all that began before the core's last return is in it, but for what changes
  // nothing, and for what the core is not about. An order of the whole, cut after the core's
  // last known call and without those, would be one of the core.
  bool has_all_before(const Calls& core) const {
    std::int64_t end = ever;
    Names parts{""};
    for (const Call* call : core) {
      parts.insert(model_.part(*call));
      if (call->known()) end = std::max(end, call->ret);
    }
    const bool whole = !parts.insert("*").second;
    return std::all_of(calls_.begin(), calls_.end(), [&](const Call& call) {
      const bool about = whole || parts.count(model_.part(call)) == 1;
      return call.chosen || call.inv > end || pure(model_, call) || !about;
    });
  }
  const Model& model_;
  const std::string in_;  // Words for people.
  std::deque<Call>& calls_;
  std::unordered_map<std::int64_t, Call*> place_{};  // By index.
  std::unordered_set<std::string> been_{};
  std::size_t work_ = 0;
};
// All keys have their orders, but where a process did several things at one time these need not
// fit together: takes calls one by one, whichever no other must precede any more.
void check_together(const std::vector<Calls>& orders) {
  std::vector<std::pair<std::int64_t, const Call*>> ends;
  for (const Calls& order : orders)
    for (const Call* call : order)
      if (call->known()) ends.emplace_back(call->ret, call);
  std::sort(ends.begin(), ends.end());
  std::vector<std::size_t> next(orders.size());
  std::size_t end = 0, work = 0;
  const auto take = [&](const Call& call) {
    const Call* last = call.last;
    while (last != nullptr && !last->chosen) last = last->last;
    while (end < ends.size() && ends[end].second->taken) ++end;
    const bool late = end < ends.size() && ends[end].first < call.inv;
    return call.taken = !late && (last == nullptr || last->taken);
  };
  for (bool moved = true; moved;) {
    moved = false;
    if ((work += orders.size()) > 200'000'000) untold("too many keys to compare their orders");
    for (std::size_t key = 0; key < orders.size(); ++key)
      while (next[key] < orders[key].size() && take(*orders[key][next[key]]))
        ++next[key], moved = true;
  }
  for (std::size_t key = 0; key < orders.size(); ++key)
    if (next[key] < orders[key].size()) untold("at equal times the orders of the keys do not fit");
}
std::string check_all(std::istream& history_file, const Json& certificate) {
  if (certificate.at("schema") != "clew.certificate/1") throw std::exception();
  const Model model = model_named(certificate.at("model"));
  const Names uncovered = certificate.value("uncovered", Names());
  const std::string rest = std::to_string(uncovered.size()) + " keys that it does not cover";
  History history(history_file, model, certificate.at("fail-means") != "absent", uncovered);
  const std::string hash = certificate.at("history").at("fnv1a64");
  if (std::stoull(hash, nullptr, 16) != history.hash) wrong("it was made for another history");
  std::string outcome = "valid", undecided;
  std::vector<Calls> orders;
  std::vector<decltype(history.keys)::node_type> held;
  for (const Json& entry : certificate.at("keys")) {
    const std::string key = entry.at("key"), in = key.empty() ? "" : "key " + key + ": ";
    auto calls = history.keys.extract(key);
    if (calls.empty()) wrong("the history has no key '" + key + "', or it is there twice");
    Key judge(model, in, calls.mapped());
    held.push_back(std::move(calls));  // Where its calls are does not change.
    if (entry.contains("core")) judge.check_core(entry["core"]), outcome = "invalid";
    if (entry.contains("order")) orders.push_back(judge.check_order(entry["order"]));
    if (!entry.contains("core") && !entry.contains("order"))
      undecided = in + (entry.contains("cycle") ? "a cycle is beyond this program"
                                                : "undecided: " + std::string(entry.at("unknown")));
  }
  if (!history.keys.empty()) wrong("key '" + history.keys.begin()->first + "' is not covered");
  if (outcome == "valid" && !undecided.empty()) untold(undecided);
  if (outcome == "valid" && history.tied && orders.size() > 1) check_together(orders);
  const bool partial = outcome == "valid" && !uncovered.empty();
  if (partial && certificate.at("outcome") != outcome) untold("its outcome rests on the " + rest);
  if (certificate.at("outcome") != outcome) wrong("its outcome is not what its keys show");
  return partial ? "valid, apart from " + rest : outcome;
}
Answer verify(std::istream& history, std::istream& certificate) {  // Throws nothing.
  try {
    return {0, check_all(history, Json::parse(certificate)) + ": verified"};
  } catch (const Answer& answer) { return answer; } catch (const std::exception&) {
    return {254, "these are not a history.jsonl and its clew.certificate/1"};
  }
}
}  // namespace clew_verify
