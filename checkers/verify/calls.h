// What clew-verify knows of calls and models.
#pragma once

#include <cstdint>
#include <deque>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

namespace clew_verify {

using Json = nlohmann::json;  // Keeps members by name: {"a":1,"b":2} and {"b":2,"a":1} are one.
using State = Json;
__extension__ using Wide = __int128;
inline constexpr std::int64_t never = INT64_MAX, ever = INT64_MIN;

// A failed call never happened; of a refused one it is known that the system looked and said no.
enum class End { ok, refused, failed, unknown };
struct Call {
  std::int64_t index = 0, process = 0;  // The index of its invocation.
  std::string f{}, key{};
  Json asked{}, answer{};
  std::int64_t inv = 0, ret = never;
  const Call* last = nullptr;  // Of its process,
  std::size_t turn = 0;        // which made so many calls before.
  End end = End::unknown;
  bool chosen = false;         // By the certificate.
  mutable bool taken = false;  // Used by check_together().
  bool known() const { return end == End::ok || end == End::refused; }
  // Different processes that meet at one time are concurrent; one process never is.
  bool before(const Call& other) const {
    return known() && (ret < other.inv || (process == other.process && turn < other.turn));
  }
  // What a client may see of a call that does something exactly if `hit`, or that tells this.
  bool told(bool hit) const { return !known() || hit == (end == End::ok); }
  bool tells(const std::string& found) const { return !known() || answer.dump() == found; }
};
using Calls = std::vector<const Call*>;

inline std::string all(const Call& /*call*/) { return "*"; }

// The models are plain sequential programs over JSON texts, so that 42, 42.0 and "42" differ.
struct Model {
  std::string verbs;  // "=read !write ?cas ": = changes nothing, ? may be refused.
  State initial;
  bool (*run)(State& state, const Call& call);  // Whether it gives the answer, if one was seen.
  // What a call is about, as an element: all its calls can be left out of an order, and with
  // them some unknown ones. "": nothing. "*": everything, so that nothing can be left out.
  std::string (*part)(const Call& call) = all;
  Json no = Json::value_t::discarded;  // The `ok` answer of a ? function that refuses.
  bool has(char kind, const std::string& f) const {
    return verbs.find(kind + f + ' ') != std::string::npos;
  }
};

// A whole number beyond 64 bits is a text that no other value is; see exactly().
inline const std::string beyond = "\\u0000";

// In clew_verify.cpp.
std::int64_t whole(const Json& number);
bool run_register(State& state, const Call& call);
bool run_versioned(State& state, const Call& call);
bool run_txn(State& state, const Call& call);
bool run_kv(State& state, const Call& call);
bool run_queue(State& state, const Call& call);
bool run_lock(State& state, const Call& call);
bool run_set(State& set, const Call& call);
bool run_counter(State& count, const Call& call);
Json versioned_answer(const Call& call);
bool reads(const Json& part);
bool expects(const Json& part);
std::string owner(const Call& call);
std::string kv_key(const Call& call);
std::string kv_text(const Call& call);
bool pure(const Model& model, const Call& call);

// Whether a call of `core`, which is sorted by invocation, breaks a necessary condition. It then
// has no place in any order of `calls`, which are all those of its key.
bool breaks_condition(const Model& model, const std::deque<Call>& calls, const Calls& core);
// Whether `core` has no order even if it saw only what no other of `calls` can have written. An
// order of all calls, less the others, would be one.
bool has_no_local_order(const Model& model, const std::deque<Call>& calls, const Calls& core);

}  // namespace clew_verify
