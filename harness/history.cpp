#include "harness/history.h"

#include <algorithm>
#include <array>
#include <limits>
#include <memory_resource>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "harness/history_error.h"
#include "harness/util/check.h"
#include "harness/util/excerpt.h"
#include "harness/util/huge_pages.h"
#include "harness/util/short_text.h"

namespace clew {
namespace {

std::string name_of(const Op& op) {
  return "event " + std::to_string(op.index) + " (process " + std::to_string(op.process) + ", " +
         std::string(to_string(op.kind)) + " " + excerpt(op.f, 40) + ")";
}

// What is known of a process while its events go by.
struct Track {
  std::size_t open = History::none;  // Its invocation without completion.
  std::size_t last = History::none;  // Its last completion.
  bool retired = false;              // Had an unknown outcome.
};

// The tracks of all processes. Few are in use at a time, so most need no search.
class Tracks {
 public:
  Track& operator[](std::int64_t process) {
    auto& [number, track] = recent_[static_cast<std::size_t>(process) % recent_.size()];
    if (track == nullptr || number != process) track = &all_[number = process];
    return *track;
  }

 private:
  std::array<std::pair<std::int64_t, Track*>, 256> recent_{};
  std::pmr::monotonic_buffer_resource memory_;
  std::pmr::unordered_map<std::int64_t, Track> all_{&memory_};
};

// Where no process ends and begins at one time.
bool earlier(const Op& a, const Op& b) {
  if (a.time != b.time) return a.time < b.time;
  return (a.kind == Kind::invoke) > (b.kind == Kind::invoke);
}

[[noreturn]] void reject(const std::vector<Op>& ops, std::size_t at, const std::string& why) {
  throw HistoryError(at, name_of(ops[at]) + ": " + why);
}

void complete(const std::vector<Op>& ops, std::size_t at, const Op& invocation) {
  const Op& op = ops[at];
  if (!same_short_text(invocation.f, op.f) || !same_short_text(invocation.key, op.key))
    reject(ops, at, "it completes " + name_of(invocation) + " but differs in f or key");
  if (op.time < invocation.time) reject(ops, at, "it ends before it began");
}

// An invocation at the very time at which its process' last operation ended.
struct Tie {
  std::uint32_t at = 0;
  std::uint32_t last = 0;  // The completion that it follows.
};

// What clients had done for certain before they went on under another number.
class Inheritance {
 public:
  Inheritance(const std::vector<Op>& ops, const History::Heirs& heirs) : ops_(ops), heirs_(heirs) {}

  void completed(std::size_t at) {
    if (!heirs_.empty() && ops_[at].kind != Kind::info) last_[client(at)] = at;
  }
  // Where the client of the invocation at `at` ended its last known call at this very time.
  std::size_t last_before(std::size_t at) const {
    if (heirs_.empty()) return History::none;
    const auto last = last_.find(client(at));
    return last != last_.end() && ops_[last->second].time == ops_[at].time ? last->second
                                                                           : History::none;
  }

 private:
  std::int64_t client(std::size_t at) const {
    const auto heir = heirs_.find(ops_[at].process);
    return heir == heirs_.end() ? ops_[at].process : heir->second;
  }

  const std::vector<Op>& ops_;
  const History::Heirs& heirs_;
  std::unordered_map<std::int64_t, std::size_t> last_{};  // Completion, by client.
};

// For each invocation the position of its completion. In the order of the file,
// in which each process' own events follow one another: only then may they be
// sorted, or a call of zero length would end before it began.
std::vector<std::size_t> pair_up(const std::vector<Op>& ops, const History::Heirs& heirs,
                                 std::vector<Tie>& ties) {
  CLEW_CHECK(ops.size() < std::numeric_limits<std::uint32_t>::max() / 4);
  std::vector<std::size_t> pair;
  reserve_on_huge_pages(pair, ops.size());
  pair.assign(ops.size(), History::none);
  Tracks tracks;
  Inheritance inheritance(ops, heirs);
  for (std::size_t i = 0; i < ops.size(); ++i) {
    const Op& op = ops[i];
    if (op.process < 0) continue;
    Track& track = tracks[op.process];
    if (op.kind == Kind::invoke) {
      if (track.retired)
        reject(ops, i, "its process had an unknown outcome before and must not be used again");
      if (track.open != History::none) reject(ops, i, "its process has another operation open");
      track.open = i;
      if (track.last == History::none) track.last = inheritance.last_before(i);
      if (track.last == History::none || ops[track.last].time < op.time) continue;
      if (ops[track.last].time > op.time)
        reject(ops, i,
               "it begins before " + name_of(ops[track.last]) +
                   ", though a process does one thing after the other");
      ties.push_back({static_cast<std::uint32_t>(i), static_cast<std::uint32_t>(track.last)});
      continue;
    }
    if (track.open == History::none)
      reject(ops, i,
             "it completes nothing that was invoked; is the beginning of the file missing?");
    complete(ops, i, ops[track.open]);
    pair[track.open] = i;
    track.open = History::none;
    track.last = i;
    track.retired = op.kind == Kind::info;
    inheritance.completed(i);
  }
  return pair;
}

// An event that is to be put in order.
struct Place {
  std::int64_t time = 0;
  std::uint32_t after = 0;  // Among equal times; invocations that follow nothing: 0.
  std::uint32_t at = 0;
  bool operator<(const Place& other) const {
    return time != other.time ? time < other.time : after < other.after;
  }
};

// In the order of the file.
std::vector<Place> places_of(const std::vector<Op>& ops, const std::vector<Tie>& ties) {
  std::vector<Place> places;
  reserve_on_huge_pages(places, ops.size());
  for (std::size_t i = 0; i < ops.size(); ++i) {
    const auto at = static_cast<std::uint32_t>(i);
    places.push_back({ops[i].time.count(), ops[i].kind == Kind::invoke ? 0U : 2 * at + 1, at});
  }
  for (const Tie& tie : ties) places[tie.at].after = 2 * tie.last + 2;
  return places;
}

// The positions in the order of real time. A recorder's file is nearly in order: then
// each event moves a few places only, which takes a tenth of the time of a sort.
std::vector<std::uint32_t> order_of(std::vector<Place> places) {
  std::size_t moves = 0;
  const std::size_t most_moves = 16 * places.size() + 1000;
  for (std::size_t i = 1; i < places.size() && moves < most_moves; ++i) {
    const Place place = places[i];
    std::size_t at = i;
    for (; at > 0 && place < places[at - 1]; --at, ++moves) places[at] = places[at - 1];
    places[at] = place;
  }
  if (moves >= most_moves) std::stable_sort(places.begin(), places.end());
  std::vector<std::uint32_t> order(places.size());
  for (std::size_t i = 0; i < order.size(); ++i) order[i] = places[i].at;
  return order;
}

// Where `order[i]` goes to i. Only what changes its place is moved.
void put_in_order(std::vector<Op>& ops, std::vector<std::uint32_t> order) {
  for (std::size_t start = 0; start < order.size(); ++start) {
    if (order[start] == start) continue;
    Op first = std::move(ops[start]);
    std::size_t at = start;
    for (;;) {
      const std::size_t from = std::exchange(order[at], static_cast<std::uint32_t>(at));
      if (from == start) break;
      ops[at] = std::move(ops[from]);
      at = from;
    }
    ops[at] = std::move(first);
  }
}

// How many clients there are. Where faults ask, too (Runner::ask), they have a seat of their own:
// then somebody has a number that no lost answer explains.
std::int64_t count_clients(const std::vector<Op>& ops, std::int64_t concurrency) {
  std::unordered_set<std::int64_t> retired;
  for (const Op& op : ops) {
    if (op.process >= concurrency && op.process < first_batch_process &&
        !retired.contains(op.process - concurrency))
      return concurrency + 1;
    if (op.process >= 0 && op.kind == Kind::info) retired.insert(op.process);
  }
  return concurrency;
}

}  // namespace

History::History(std::vector<Op> ops, int concurrency)
    : clients_(concurrency > 0 ? count_clients(ops, concurrency) : 0), ops_(std::move(ops)) {
  arrange();
}

History::History(std::vector<Op> ops, Heirs heirs)
    : heirs_(std::move(heirs)), ops_(std::move(ops)) {
  arrange();
}

void History::arrange() {
  std::vector<Tie> ties;
  pair_ = pair_up(ops_, heirs_, ties);
  if (ties.empty() && std::is_sorted(ops_.begin(), ops_.end(), earlier)) return;
  const std::vector<std::uint32_t> order = order_of(places_of(ops_, ties));
  std::vector<std::uint32_t> place(order.size());
  for (std::size_t i = 0; i < order.size(); ++i) place[order[i]] = static_cast<std::uint32_t>(i);
  std::vector<std::size_t> sorted_pair(ops_.size(), none);
  for (std::size_t i = 0; i < order.size(); ++i)
    if (pair_[order[i]] != none) sorted_pair[i] = place[pair_[order[i]]];
  put_in_order(ops_, order);
  pair_ = std::move(sorted_pair);
}

}  // namespace clew
