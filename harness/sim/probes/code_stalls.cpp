#include "harness/sim/probes/code_stalls.h"

#include <cmath>

#include "harness/sim/containers.h"
#include "harness/sim/kernel/kernel.h"

namespace clew::sim {
namespace {

constexpr std::size_t most_recorded_stalls = 1000;
// A goroutine wakes this often to learn whether its fault has ended.
constexpr Nanos longest_nap = std::chrono::milliseconds(50);

Nanos times(double factor, Nanos span) { return std::chrono::duration_cast<Nanos>(factor * span); }

}  // namespace

const CodeStalls::Sites& CodeStalls::sites_in(CodeFile& file, const StallRequest& request) {
  const auto [entry, is_new] =
      sites_.try_emplace(join({file.key, std::to_string(request.slice),
                               std::to_string(request.slices), join(request.places, "\n")},
                              "\n"));
  Sites& sites = entry->second;
  if (is_new) try {
      const Program& program = breakpoints_.program_of(file);
      sites.go = program.go_runtime();
      if (request.places.empty()) sites.all = program.sites_in_slice(request.slice, request.slices);
      for (const std::string& place : request.places) {
        const std::vector<Site> more = program.sites_at(CodePlace::of(place));
        sites.all.insert(sites.all.end(), more.begin(), more.end());
        sites.has_place.push_back(!more.empty());
      }
    } catch (const UnreadableCode& why) { sites = {.why_none = file.name + " " + why.what()}; }
  return sites;
}

// A node that is down can be judged only by whether it stalls later.
std::string CodeStalls::begin(const std::string& owner, int node, const StallRequest& request) {
  Order& order =
      orders_.try_emplace(owner, Order{node, request, kernel_.timers.now(), Rng(request.seed)})
          .first->second;
  active_.push_back(&order);
  std::vector<std::string> missing = request.places;
  std::string why_unreadable;
  bool is_readable = false;
  for (const Process* server : kernel_.processes.all_that(
           [&](const Process& it) { return it.node == node && !it.ending && !it.is_harness; }))
    for (const LoadedCode& code : breakpoints_.code_of(server->id)) {
      add_traps(order, server->id, code);
      const Sites& sites = sites_in(*code.file, request);
      is_readable = is_readable || sites.why_none.empty();
      if (code.file->path == path_in_image(server->program)) why_unreadable = sites.why_none;
      for (std::size_t index = 0; index < sites.has_place.size(); ++index)
        if (sites.has_place[index]) std::erase(missing, request.places[index]);
    }
  if (!is_readable) return why_unreadable;
  return missing.empty()
             ? ""
             : "the server has no code at '" + missing.front() +
                   "'; name a function that is not inlined, or in Go a line such as cache.go:53";
}

// If all hot sites were armed at once, the first would keep the load from the others.
void CodeStalls::add_traps(Order& order, pid_t process, const LoadedCode& code) {
  const Sites& sites = sites_in(*code.file, order.request);
  const double spread = order.request.rare > Nanos{0} || !order.request.places.empty() ? 0 : 5;
  Traps& traps = order.traps[process];
  for (const Site& site : sites.all)
    if (const Address at = code.base + site.offset;
        code.has(at) && traps.all.try_emplace(at, Trap{code, &site, sites.go}).second)
      traps.due.emplace(
          kernel_.timers.now() + times(spread * order.rng.unit(), order.request.longest), at);
}

void CodeStalls::see_new_code(const Process& process, const LoadedCode& code) {
  for (Order* order : active_)
    if (order->node == process.node) add_traps(*order, process.id, code);
}

void CodeStalls::arm_due_sites(const Process& process) try {
  const Nanos now = kernel_.timers.now();
  for (Order* order : active_) {
    if (order->node != process.node) continue;
    for (Traps& traps = order->traps[process.id];
         !traps.due.empty() && traps.due.begin()->first <= now;
         traps.due.erase(traps.due.begin())) {
      Trap& trap = traps.all.at(traps.due.begin()->second);
      if (std::ranges::count(breakpoints_.code_of(process.id), trap.code) == 0)
        continue;  // Unloaded.
      breakpoints_.set(process.id, trap.code, {&trap.site->offset, 1});
      trap.is_armed = true;
    }
  }
} catch (const UnreadableCode& why) { throw Unsupported(why.what()); }

// How long to stall at a site that was just reached; zero for not at all. The more sites are hot,
// the longer each one rests, so that the process is stalled about half of the time.
Nanos CodeStalls::next_stall(Order& order, Traps& traps, Address address) {
  const StallRequest& request = order.request;
  const Nanos now = kernel_.timers.now();
  Trap& trap = traps.all.at(address);
  trap.is_armed = false;
  if (now - order.began < request.rare) return {};
  if (trap.visits++ == 0) ++traps.visited;
  if (request.longest == Nanos{0}) {
    if (order.count > 0) return {};
    traps.due.emplace(now + longest_nap, address);  // The runtime may refuse this time.
    return std::chrono::days(1);
  }
  const Nanos span = times(std::pow(10, -order.rng.unit()), request.longest);
  if (request.rare > Nanos{0}) return next_rare_stall(order, traps, address, span);
  traps.due.emplace(now + times(1 + 2 * traps.visited * order.rng.unit(), span), address);
  return span;
}

// These are long, so a process has one at a time, or nothing would be left to overtake it. And the
// first place on a path must not always keep the later ones from their turn.
Nanos CodeStalls::next_rare_stall(Order& order, Traps& traps, Address address, Nanos span) {
  constexpr int most_visits = 8;
  const Nanos now = kernel_.timers.now();
  if (traps.all.at(address).visits < most_visits) traps.due.emplace(now, address);
  if (now < traps.stalled_until || !order.rng.chance(1 / (1 + std::sqrt(traps.visited)))) return {};
  traps.stalled_until = now + span;
  return span;
}

CodeStalls::Standing& CodeStalls::record(Order& order, const Standing& stall) const {
  std::erase_if(order.stalls, [&](const auto& it) {
    return it.first + most_recorded_stalls <= order.count && it.second.to <= kernel_.timers.now();
  });
  return order.stalls[order.count++] = stall;
}

void CodeStalls::stall_goroutine(Order& order, const Thread& thread, const Trap& trap, Nanos span) {
  const Standing planned{thread.process->id, 0, trap.site, kernel_.timers.now(), forever};
  const GoRuntime go = trap.go.value_or(GoRuntime{});
  Standing* stall = nullptr;
  sleeps_[planned.process].begin(
      thread.id, trap.code.base + go.debug_call, trap.code.base + go.sleep,
      [this, &order, planned, span, stall]() mutable {
        if (stall == nullptr) stall = &record(order, planned);
        const Nanos now = kernel_.timers.now(),
                    left = order.has_ended ? Nanos{0} : planned.from + span - now;
        if (left <= Nanos{0}) stall->to = now;
        return std::min(left, longest_nap);
      });
}

bool CodeStalls::see_breakpoint(Thread& thread, Address address) {
  for (Order* order : active_) {
    if (order->node != thread.process->node) continue;
    Traps& traps = order->traps[thread.process->id];
    const auto trap = traps.all.find(address);
    const Nanos span = trap != traps.all.end() && trap->second.is_armed
                           ? next_stall(*order, traps, address)
                           : Nanos{0};
    if (span == Nanos{0}) continue;
    if (trap->second.go) return stall_goroutine(*order, thread, trap->second, span), false;
    const Nanos now = kernel_.timers.now();
    record(*order, {thread.process->id, thread.id, trap->second.site, now, now + span});
    kernel_.scheduler.sleep(thread, now + span);
    return true;
  }
  return false;
}

bool CodeStalls::see_other_trap(const Thread& thread) {
  return sleeps_[thread.process->id].go_on(thread.id);
}

StallProgress CodeStalls::progress(const std::string& owner) {
  const auto found = orders_.find(owner);
  if (found == orders_.end()) return {};
  const Order& order = found->second;
  const Nanos now = kernel_.timers.now();
  StallProgress progress{order.count};
  for (const auto& [number, it] : order.stalls) {
    progress.latest.push_back(
        {"", it.site->place, it.from - order.began, std::min(it.to, now) - it.from});
    progress.is_standing = progress.is_standing || it.to > now;
  }
  return progress;
}

// The breakpoints that are left do nothing.
void CodeStalls::end(const std::string& owner) {
  const auto found = orders_.find(owner);
  if (found == orders_.end()) return;
  Order& order = found->second;
  order.has_ended = true;
  order.traps.clear();
  std::erase(active_, &order);
  for (auto& [number, it] : order.stalls)
    if (Thread* thread = kernel_.scheduler.find(it.thread);
        thread != nullptr && it.to > kernel_.timers.now()) {
      it.to = kernel_.timers.now();
      kernel_.scheduler.wake(*thread);
    }
}

void CodeStalls::forget(pid_t process) {
  sleeps_.erase(process);
  for (auto& [owner, order] : orders_) {
    order.traps.erase(process);
    for (auto& [number, it] : order.stalls)
      if (it.process == process) it.to = std::min(it.to, kernel_.timers.now());
  }
}

}  // namespace clew::sim
