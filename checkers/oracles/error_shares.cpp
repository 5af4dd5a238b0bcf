#include "checkers/oracles/error_shares.h"

#include <algorithm>
#include <array>
#include <functional>

#include "checkers/oracles/duties.h"
#include "checkers/oracles/stall_limit.h"
#include "harness/records/expected_error.h"
#include "harness/records/key_kinds.h"
#include "harness/records/rejection.h"
#include "harness/redirect.h"
#include "harness/util/text.h"
#include "harness/util/text_pattern.h"
#include "harness/verbs.h"

namespace clew {
namespace {

constexpr std::size_t tries_per_error = 4;  // A share is high from one in so many.
constexpr Nanos shortest_slice = std::chrono::seconds(7);
constexpr std::size_t least_slice_tries = 8, least_slice_errors = 4, least_slices = 2;
constexpr double least_chance = 1e-4;
constexpr int much_quicker = 20;
constexpr std::size_t most_declared = 200;

bool is_high(std::size_t errors, std::size_t tries) { return errors * tries_per_error >= tries; }

// An error that comes at once is no timeout, whatever it says.
bool is_timeout(const ClientEvent& event) {
  constexpr Nanos shortest_timeout = std::chrono::milliseconds(20);
  constexpr std::array signs{"timed out", "timeout",  "deadline",
                             "in time",   "too long", "not respond"};
  const std::string words = ascii_lower(event.op.error);
  return event.op.time - event.invocation.time >= shortest_timeout &&
         std::ranges::any_of(signs, [&](const char* it) { return words.find(it) != words.npos; });
}

// The client says that it is routine, or another check decides it.
bool is_accounted_for(const Op& op) {
  return op.error.ends_with(expected_error) || op.error.starts_with(redirected_to) ||
         op.error.starts_with(not_understood_error) ||
         (blames_request(op.error) && kind_of_key(op.key) != KeyKind::plain);
}

// Other reads may rightly come to nothing, as a watch without events or one of an old revision.
bool is_owed_a_result(const Op& read) {
  return read.f == "read" || read.f == "get" || read.error.starts_with("HTTP 5");
}

// It calls `visit` with `requests` and with each wider class.
template <class Visit>
void for_each_class_of(const RequestClass& requests, const Visit& visit) {
  const std::string any;
  for (const std::string* node : {&any, &requests.node})
    for (const std::string* f : {&any, &requests.f}) {
      visit(RequestClass{*node, any, *f});
      if (!requests.group.empty()) visit(RequestClass{*node, requests.group, *f});
    }
}

}  // namespace

bool ErrorShares::Spell::goes_on() const {
  return is_high(seen.errors, seen.tries) && chance > least_chance;
}

void ErrorShares::see(const ClientEvent& event) {
  const Op& op = event.op;
  if (op.kind == Kind::invoke || (!event.changes && !event.shows)) return;
  quiet_.advance_to(op.time);
  const Nanos began = event.invocation.time;
  const auto node =
      static_cast<std::size_t>(std::ranges::find(run_.nodes, op.node) - run_.nodes.begin());
  if (began < quiet_.since() || node == run_.nodes.size()) return;

  const std::string no_group;
  const std::string& group =
      !run_.groups.empty() && is_of_one_key(op) ? run_.groups.group_of(op.key, op.time) : no_group;
  const Roster& roster = roster_of(run_);
  const bool is_shared = (event.changes ? roster.writers : roster.readers).size() > 1;
  const std::size_t kind = event.changes ? 1 : 0;
  Service& service = services_[group][kind];
  Route& route = (is_shared && !group.empty() ? services_[no_group][kind] : service).routes[node];
  const bool is_serving = route.serves_since >= quiet_.since();

  if (op.kind != Kind::ok && op.error != compare_failed) {
    if (!is_undeclared(event, route) || !is_serving || began < route.serves_since ||
        service.last_success < quiet_.since())
      return;
    Burst& burst = route.bursts[{op.node, group, op.f}];
    if (burst.errors++ == 0) burst.first = op.time;
    burst.last = op.time;
    burst.error = op.error;
    return;
  }
  // A failed comparison is a response, but a client may have made it from a read.
  if (op.kind == Kind::ok) {
    // Where only the leader serves, a node that was deposed meanwhile was right to fail.
    if (is_serving && (is_shared || service.last_to_serve == node))
      for (const auto& [requests, burst] : route.bursts) add_burst(requests, burst);
    route.bursts.clear();
    if (!is_serving) route.serves_since = op.time;
    route.last_request = began;
    route.latency = op.time - began;
    service.last_success = op.time;
    service.last_to_serve = node;
  }
  if (is_serving && !spells_.empty()) add_success({op.node, group, op.f});
}

bool ErrorShares::is_undeclared(const ClientEvent& event, const Route& route) {
  const Op& op = event.op;
  if (op.kind == Kind::fail && event.changes) {
    if (declared_.size() < most_declared) declared_.insert(text_pattern(op.error));
    return false;
  }
  if (is_accounted_for(op)) return false;
  // A read fails whatever its error is. One that is declared for a write is declared for it too.
  if (op.kind == Kind::fail &&
      (!is_owed_a_result(op) || declared_.contains(text_pattern(op.error))))
    return false;
  if (!is_timeout(event)) return true;
  // Overload delays all requests. One that a later and quick request overtook was dropped instead,
  // unless it is of a kind that waits, as for a lock.
  return has_registers(run_.verbs) && !is_outside_model(op.f) &&
         route.last_request > event.invocation.time &&
         route.latency < (op.time - event.invocation.time) / much_quicker;
}

void ErrorShares::add_burst(const RequestClass& requests, const Burst& burst) {
  for_each_class_of(requests, [&](const RequestClass& wider) {
    const auto [entry, is_new] = spells_.try_emplace(wider);
    Spell& spell = entry->second;
    FailingRequests& seen = spell.seen;
    if (is_new) {
      seen = {.requests = wider, .first_error = burst.first};
      spell.began = spell.slice_began = quiet_.total();
    }
    const bool went_on = spell.goes_on();
    // One outage is one burst, however many operations it hits.
    if (is_new || spell.last_try != quiet_.total() || spell.chance < 1) ++spell.bursts;
    seen.errors += burst.errors;
    seen.tries += burst.errors;
    seen.error = burst.error;
    seen.last_error = std::max(seen.last_error, burst.last);
    seen.quiet_since = quiet_.since();
    spell.slice_errors += burst.errors;
    spell.slice_tries += burst.errors;
    spell.last_try = quiet_.total();
    spell.share = static_cast<double>(seen.errors) / static_cast<double>(seen.tries + 2);
    spell.chance = 1;
    if (went_on) decide(spell);
    end_slice_if_full(entry);
  });
}

void ErrorShares::add_success(const RequestClass& requests) {
  for_each_class_of(requests, [&](const RequestClass& wider) {
    const auto entry = spells_.find(wider);
    if (entry == spells_.end()) return;
    Spell& spell = entry->second;
    ++spell.seen.tries;
    ++spell.slice_tries;
    spell.last_try = quiet_.total();
    spell.chance *= 1 - spell.share;
    end_slice_if_full(entry);
  });
}

void ErrorShares::end_slice_if_full(Spells::iterator entry) {
  Spell& spell = entry->second;
  if (quiet_.total() - spell.slice_began < shortest_slice ||
      (spell.slice_tries < least_slice_tries && spell.slice_errors < least_slice_errors))
    return;
  if (!is_high(spell.slice_errors, spell.slice_tries)) {
    spells_.erase(entry);
    return;
  }
  ++spell.slices;
  spell.slice_began = quiet_.total();
  spell.slice_errors = spell.slice_tries = 0;
}

void ErrorShares::decide(const Spell& spell) {
  const FailingRequests& seen = spell.seen;
  const Nanos length = quiet_.total() - spell.began;
  if (length < stall_limit || spell.slices < least_slices || seen.errors < least_errors ||
      decided_.contains(seen.requests))
    return;
  const Nanos overdue = std::min(length - stall_limit, seen.last_error - quiet_.settled_at());
  if (overdue < Nanos{0}) return;
  found_[seen.requests] = seen;
  if (overdue >= spare_time && spell.slices > least_slices &&
      seen.errors >= least_errors + spare_errors)
    decided_.insert(seen.requests);
}

Nanos ErrorShares::undecided_since(Nanos now) const {
  Nanos since = never;
  for (const auto& [requests, spell] : spells_)
    if (spell.bursts >= suspicious_errors && spell.goes_on() &&
        quiet_.total() - spell.last_try < longest_pause_of_load &&
        std::ranges::none_of(decided_,
                             std::bind_front(&RequestClass::overlaps, &spell.seen.requests)))
      since = std::min(since, spell.seen.first_error);
  return since != never && quiet_.lasts_at(now) ? std::max(since, quiet_.since()) : never;
}

std::vector<FailingRequests> ErrorShares::findings() const {
  // A class that is too narrow has few of the errors, and one that is too wide a low share.
  const auto fit = [](const FailingRequests& it) {
    const auto errors = static_cast<double>(it.errors);
    return errors * errors / static_cast<double>(it.tries);
  };
  std::vector<FailingRequests> all;
  all.reserve(found_.size());
  for (const auto& [requests, seen] : found_) all.push_back(seen);
  std::ranges::stable_sort(all, std::greater(), fit);
  std::vector<FailingRequests> best;
  for (const FailingRequests& it : all)
    if (std::ranges::none_of(best, std::bind_front(&RequestClass::overlaps, &it.requests),
                             &FailingRequests::requests))
      best.push_back(it);
  return best;
}

}  // namespace clew
