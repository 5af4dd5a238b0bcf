// The necessary conditions of each model, which a few calls can break.

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <unordered_map>
#include <unordered_set>

#include "checkers/verify/calls.h"

namespace clew_verify {
namespace {

// `core` has the earlier calls that a call may contradict.
class Conditions {
 public:
  Conditions(const Model& model, const std::deque<Call>& calls, const Calls& core)
      : model_(model), calls_(calls), core_(core) {
    if (!is(run_kv)) return;
    for (const Call& call : calls)
      for (const auto& [key, piece] : written(call)) pieces_.emplace(key, piece);
  }
  bool broken_by(const Call& call) const {
    if (!call.known()) return false;
    if (is(run_lock)) return has_wrong_holders(call.ret) || goes_back(call);
    if ((is(run_counter) || is(run_versioned)) && (is_out_of_bounds(call) || goes_back(call)))
      return true;
    return is(run_queue) ? is_delivered_too_often(call) : has_cells() && lacks_source(call);
  }
  bool has_no_local_order() const {
    if (!has_cells()) return false;
    std::vector<Cells> needs;
    for (const Call* call : core_) needs.push_back(call->known() ? seen(*call) : Cells());
    std::vector<std::pair<const Call*, Cells>> writes;
    for (const Call& call : calls_)
      if (!pure(model_, call)) writes.emplace_back(&call, written(call));
    for (std::size_t i = 0; i < core_.size(); ++i)
      std::erase_if(needs[i], [&](const auto& need) {
        return has_outside_source(*core_[i], need.first, need.second, writes);
      });
    std::set<std::pair<std::uint64_t, Cells>> been;
    return !may_have_order(needs, 0, {}, been);
  }

 private:
  // Values by register or element. The value of a text is the piece that was written last.
  using Cells = std::map<std::string, std::string>;
  bool is(decltype(Model::run) run) const { return model_.run == run; }
  bool has_cells() const {
    return is(run_register) || is(run_versioned) || is(run_txn) || is(run_set) || is(run_kv);
  }

  bool is_delivered_too_often(const Call& call) const {
    if (call.f != "dequeue" || call.end != End::ok) return false;
    const std::string value = call.answer.dump();
    std::int64_t left = 0;
    for (const Call& other : calls_) {
      if (pure(model_, other) || other.inv > call.ret) continue;
      if (other.f == "enqueue" && other.asked.dump() == value) ++left;
      if (other.f == "dequeue" && other.ret <= call.ret && other.answer.dump() == value) --left;
    }
    return left < 0;
  }

  // By `time`, two have acquired the lock more often than they can have released it, or one has
  // released it more often than it can have acquired it.
  bool has_wrong_holders(std::int64_t time) const {
    std::unordered_map<std::string, std::pair<int, int>> holds;  // At least, at most.
    for (const Call& call : calls_) {
      if (pure(model_, call)) continue;
      auto& [min, max] = holds[model_.initial.contains("all") ? "" : owner(call)];
      const int begun = call.inv <= time, ended = call.ret <= time;
      min += call.f == "acquire" ? ended : -begun;
      max += call.f == "acquire" ? begun : -ended;
    }
    int holders = 0;
    for (const auto& [who, range] : holds) {
      if (range.second < 0) return true;
      holders += std::max(range.first, 0);
    }
    return holders > 1;
  }

  // To a count or a version; to a token, at least.
  Wide adds(const Call& call) const {
    if (pure(model_, call)) return 0;
    return is(run_counter) && !call.asked.is_null() ? whole(call.asked) : 1;
  }
  // That number after the call, if its response tells.
  std::optional<Wide> reaches(const Call& call) const {
    if (call.end != End::ok) return std::nullopt;
    Json told;
    if (is(run_versioned)) told = versioned_answer(call).value("version", Json());
    if (model_.initial.contains("token") && call.f == "acquire")
      told = call.answer.is_object() ? call.answer.at("token") : call.answer;
    if (is(run_counter) && (call.f == "read" || call.f == "add-and-get"))
      told = call.answer.is_null() ? Json(0) : call.answer;
    if (told.is_null()) return std::nullopt;
    if (told.is_number_unsigned()) return told.get<std::uint64_t>();
    if (!told.is_string() || !told.dump().starts_with('"' + beyond)) return whole(told);
    const std::string text = told.get<std::string>().substr(1);
    const bool negative = text.starts_with('-');
    Wide sum = 0;  // No count reaches 36 digits.
    for (const char digit : text.substr(negative, 36)) sum = 10 * sum + (digit - '0');
    return negative ? -sum : sum;
  }
  bool is_out_of_bounds(const Call& call) const {
    Wide min = adds(call), max = min;
    for (const Call& other : calls_) {
      if (&other == &call || call.before(other)) continue;
      const Wide step = adds(other);
      if (other.before(call) || step < 0) min += step;
      if (other.before(call) || step > 0) max += step;
    }
    const auto number = reaches(call);
    return number && (*number < min || *number > max);
  }
  // A number that only grows is below an earlier one, or two calls raise it from one value.
  bool goes_back(const Call& call) const {
    const auto number = reaches(call);
    if (!number || std::ranges::any_of(calls_, [&](const Call& it) { return adds(it) < 0; }))
      return false;
    return std::ranges::any_of(core_, [&](const Call* other) {
      const auto earlier = reaches(*other);
      if (other == &call || !earlier) return false;
      const Wide found = *number - adds(call);
      if (adds(call) > 0 && adds(*other) > 0 && found == *earlier - adds(*other)) return true;
      return other->before(call) && found < *earlier;
    });
  }

  std::string initial() const {
    if (is(run_txn)) return model_.initial.at("").get<std::string>();
    return is(run_set) ? "false" : is(run_kv) ? "" : "null";
  }
  static std::string letters(const Call& call) { return kv_text(call).erase(0, 1); }
  // Nothing, unless the text ends with only one of the pieces that clients wrote.
  Cells last_piece(const std::string& key, const std::string& text) const {
    std::vector<std::string> found;
    for (const auto& [of, piece] : pieces_)
      if (of == key && !piece.empty() && text.ends_with(piece)) found.push_back(piece);
    if (text.empty()) found.emplace_back();
    return found.size() == 1 ? Cells{{key, found[0]}} : Cells();
  }
  // What a known call found just before it took effect.
  Cells seen(const Call& call) const {
    Cells out;
    if (is(run_set) && call.f == "read") {
      for (const Json& element : call.answer) out[element.dump()] = "true";
      for (const Call* other : core_)
        if (other->f != "read") out.emplace(other->asked.dump(), "false");
    } else if (is(run_set) && (call.end == End::refused || call.answer.is_boolean())) {
      const bool yes = call.end == End::ok && call.answer == true;
      out[call.asked.dump()] = yes != (call.f == "add") ? "true" : "false";
    } else if (is(run_set) || call.end != End::ok) {
      return out;
    } else if (is(run_kv)) {
      if (call.f == "get") out = last_piece(kv_key(call), letters(call));
    } else if (is(run_txn)) {
      std::unordered_set<std::string> written;
      for (std::size_t i = 0; i < call.asked.size(); ++i) {
        const Json& part = call.asked[i];
        const std::string key = part.at(1).dump();
        if (!reads(part)) written.insert(key);
        if (expects(part)) out[key] = part[2].dump();
        if (!written.contains(key)) out.emplace(key, call.answer.at(i).at(2).dump());
      }
    } else if (call.f == "cas") {
      out[""] = call.asked.at(0).dump();
    } else if (call.f == "read") {
      const Json told = is(run_versioned) ? versioned_answer(call) : Json{{"value", call.answer}};
      if (told.contains("value")) out[""] = told["value"].dump();
    }
    return out;
  }
  Cells written(const Call& call) const {
    Cells out;
    if (pure(model_, call)) return out;
    if (is(run_set)) {
      out[call.asked.dump()] = call.f == "add" ? "true" : "false";
    } else if (is(run_kv)) {
      if (call.f != "append" || !letters(call).empty()) out[kv_key(call)] = letters(call);
    } else if (is(run_txn)) {
      for (const Json& part : call.asked)
        if (!reads(part)) out[part.at(1).dump()] = part.at(2).dump();
    } else {
      out[""] = (call.f == "write" ? call.asked : call.asked.at(1)).dump();
    }
    return out;
  }
  // It gets another response even in a state that has all that it saw.
  bool contradicts_itself(const Call& call, const Cells& found) const {
    if (call.end != End::ok || !(is(run_txn) || (is(run_set) && call.f == "read"))) return false;
    State state = model_.initial;
    for (const auto& [cell, value] : found)
      if (is(run_txn) || value == "true") state[cell] = is(run_txn) ? Json(value) : Json(true);
    return !model_.run(state, call);
  }
  // It saw a value that nobody can have written after an earlier call wrote or saw another.
  bool lacks_source(const Call& call) const {
    Cells wanted = seen(call);
    if (contradicts_itself(call, wanted)) return true;
    std::unordered_map<std::string, std::int64_t> since;  // By cell.
    for (const Call* other : core_) {
      if (!other->before(call)) continue;
      for (const Cells& cells : {seen(*other), written(*other)})
        for (const auto& [cell, value] : cells)
          if (wanted.contains(cell) && wanted.at(cell) != value)
            since[cell] = other->inv;  // The core is sorted by invocation.
    }
    std::erase_if(wanted,
                  [&](auto& it) { return it.second == initial() && !since.count(it.first); });
    std::map<std::string, std::vector<const Call*>> sources;  // By cell.
    for (const Call& other : calls_) {
      if (&other == &call || call.before(other)) continue;
      for (const auto& [cell, value] : written(other))
        if (wanted.contains(cell) && wanted.at(cell) == value) sources[cell].push_back(&other);
    }
    return std::ranges::any_of(wanted, [&](const auto& want) {
      const auto& [cell, value] = want;
      if (!since.contains(cell)) return sources[cell].empty();
      const Calls& writers = sources[cell];
      return std::ranges::all_of(writers, [&, time = since.at(cell)](const Call* writer) {
        return writer->ret < time || was_seen_before(want, *writer, writers, time, call);
      });
    });
  }
  // When no other write of the value had begun. So `writer` cannot take effect again for `call`.
  bool was_seen_before(const Cells::value_type& want, const Call& writer, const Calls& writers,
                       std::int64_t time, const Call& call) const {
    return want.second != initial() && std::ranges::any_of(core_, [&](const Call* other) {
             const auto is_alone = [&](const Call* it) {
               return (it == &writer) != other->before(*it);
             };
             if (other->ret >= time || !other->before(call)) return false;
             const Cells found = seen(*other);
             return found.contains(want.first) && found.at(want.first) == want.second &&
                    std::ranges::all_of(writers, is_alone);
           });
  }

  // A write that the core lacks began in time, and no other lies wholly between it and the call.
  static bool has_outside_source(const Call& call, const std::string& cell,
                                 const std::string& value,
                                 const std::vector<std::pair<const Call*, Cells>>& writes) {
    std::int64_t overwritten = ever;
    for (const auto& [writer, cells] : writes)
      if (writer->before(call) && cells.contains(cell))
        overwritten = std::max(overwritten, writer->inv);
    return std::ranges::any_of(writes, [&](const auto& write) {
      const auto& [writer, cells] = write;
      return !writer->chosen && !call.before(*writer) && writer->ret >= overwritten &&
             cells.contains(cell) && cells.at(cell) == value;
    });
  }
  // Tries all orders of the core, of which each call needs some values. True also if there are too
  // many. `taken` has a bit for each call.
  bool may_have_order(const std::vector<Cells>& needs, std::uint64_t taken, const Cells& state,
                      std::set<std::pair<std::uint64_t, Cells>>& been) const {
    if (!been.emplace(taken, state).second) return false;
    std::int64_t first_end = never;
    for (std::size_t i = 0; i < core_.size(); ++i)
      if ((taken >> i & 1U) == 0) first_end = std::min(first_end, core_[i]->ret);
    if (first_end == never || been.size() > 200'000) return true;
    const auto holds = [&](const auto& need) {
      return need.second == (state.contains(need.first) ? state.at(need.first) : initial());
    };
    for (std::size_t i = 0; i < core_.size() && core_[i]->inv <= first_end; ++i) {
      if ((taken >> i & 1U) != 0 || !std::ranges::all_of(needs[i], holds)) continue;
      Cells next = written(*core_[i]);
      next.insert(state.begin(), state.end());
      if (may_have_order(needs, taken | std::uint64_t{1} << i, next, been)) return true;
    }
    return false;
  }

  const Model& model_;
  const std::deque<Call>& calls_;
  const Calls& core_;
  std::set<std::pair<std::string, std::string>> pieces_{};  // Of a kv, with their keys.
};

}  // namespace

bool breaks_condition(const Model& model, const std::deque<Call>& calls, const Calls& core) {
  const Conditions conditions(model, calls, core);
  return std::ranges::any_of(core, [&](const Call* call) { return conditions.broken_by(*call); });
}

bool has_no_local_order(const Model& model, const std::deque<Call>& calls, const Calls& core) {
  return Conditions(model, calls, core).has_no_local_order();
}

}  // namespace clew_verify
