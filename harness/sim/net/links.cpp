#include "harness/sim/net/links.h"

#include <algorithm>
#include <utility>

#include "harness/util/check.h"

namespace clew::sim {
namespace {

constexpr int most_retransmissions = 6;
constexpr std::size_t header_bytes = 66;
constexpr std::size_t most_queued_datagrams = 4096;

}  // namespace

Links::Links(Timers& timers, int nodes, Nanos latency, Rng rng)
    : timers_(timers),
      latency_(latency),
      rng_(rng),
      matrix_(nodes),
      states_(static_cast<std::size_t>(nodes + 1) * static_cast<std::size_t>(nodes + 1)) {}

void Links::send(const SharedLane& lane, std::size_t size, std::function<void()> arrive) {
  Lane::Packet packet{.sent = timers_.now(),
                      .due = timers_.now() + lane->delay,
                      .size = size,
                      .arrive = std::move(arrive)};
  if (lane->from != lane->to) {
    const Link& how = link(lane->from, lane->to);
    State& it = state(lane->from, lane->to);
    ++it.count.frames;
    packet.was_lost = how.hole;
    int losses = 0;
    while (how.drop > 0 && losses < most_retransmissions && rng_.chance(how.drop)) ++losses;
    const bool is_dropped = how.hole || losses > 0;
    it.count.dropped += is_dropped ? 1 : 0;
    if (!lane->is_reliable && (is_dropped || lane->packets.size() >= most_queued_datagrams)) return;
    packet.due += base_latency(*lane) + added_delay(how, it, size) +
                  retransmission_timeout * ((1 << losses) - 1);
  }
  if (!lane->packets.empty()) packet.due = std::max(packet.due, lane->packets.back().due);
  CLEW_CHECK(packet.due >= packet.sent);
  pump_at(packet.due, lane);
  lane->bytes += size;
  lane->packets.push_back(std::move(packet));
}

Nanos Links::base_latency(const Lane& lane) {
  const Nanos least = lane.from != 0 && lane.to != 0 ? peer_latency_ : latency_;
  return Nanos(rng_.between(least.count(), 2 * least.count()));
}

Nanos Links::added_delay(const Link& link, State& state, std::size_t size) {
  Nanos delay = link.delay;
  if (link.jitter > Nanos{0})
    delay += Nanos(rng_.between(-link.jitter.count(), link.jitter.count()));
  if (link.rate_bps > 0) {
    const Nanos on_wire(
        static_cast<std::int64_t>((size + header_bytes) * 8'000'000'000 / link.rate_bps));
    state.busy_until = std::max(state.busy_until, timers_.now()) + on_wire;
    delay += state.busy_until - timers_.now();
  }
  state.count.late += delay > Nanos{0} || link.hold ? 1U : 0U;
  return std::max(delay, Nanos{0});
}

void Links::pump_at(Nanos when, const SharedLane& lane) {
  timers_.at(when, [this, lane] { pump(lane); });
}

void Links::pump(const SharedLane& lane) {
  static const Link loopback;
  while (!lane->packets.empty() && lane->packets.front().due <= timers_.now()) {
    const Link& how = lane->from == lane->to ? loopback : link(lane->from, lane->to);
    if (how.hole && !std::exchange(lane->packets.front().was_lost, true))
      ++state(lane->from, lane->to).count.dropped;
    if (how.hole && !lane->is_reliable) {
      lane->bytes -= lane->packets.front().size;
      lane->packets.pop_front();
    } else if (how.hole || how.hold || lane->is_held) {
      if (!std::exchange(lane->is_blocked, true)) blocked_.push_back(lane);
      return;
    } else {
      deliver_first(*lane);
    }
  }
}

void Links::deliver_first(Lane& lane) {
  CLEW_CHECK(!lane.packets.empty() && lane.packets.front().size <= lane.bytes);
  CLEW_CHECK(lane.from == lane.to || !link(lane.from, lane.to).hole);
  const Lane::Packet packet = std::move(lane.packets.front());
  lane.packets.pop_front();
  lane.bytes -= packet.size;
  CLEW_CHECK(!lane.packets.empty() || lane.bytes == 0);
  if (packet.was_lost) ++state(lane.from, lane.to).count.frames;
  packet.arrive();
}

void Links::set(const LinkMatrix& links) {
  CLEW_CHECK(links.nodes() == matrix_.nodes());
  matrix_ = links;
  for (int from = 0; from <= links.nodes(); ++from)
    for (int to = 0; to <= links.nodes(); ++to) {
      const Link& how = links.at(from, to);
      State& it = state(from, to);
      if (how.rate_bps == 0) it.busy_until = {};
      const bool is_silent = from != to && (how.hole || how.hold);
      it.silent_since = is_silent ? std::min(it.silent_since, timers_.now()) : forever;
    }
  retry_blocked();
}

void Links::retry_blocked() {
  for (const SharedLane& lane : std::exchange(blocked_, {})) {
    if (lane->packets.empty()) {
      lane->is_blocked = false;
    } else if (const Link& how = link(lane->from, lane->to); how.hole || how.hold) {
      blocked_.push_back(lane);
    } else {
      lane->is_blocked = false;
      pump_at(timers_.now() + base_latency(*lane), lane);
    }
  }
}

std::uint64_t Links::held(int from, int to) const {
  std::uint64_t packets = 0;
  if (const Link& how = link(from, to); how.hold && !how.hole)
    for (const SharedLane& lane : blocked_)
      if (lane->from == from && lane->to == to) packets += lane->packets.size();
  return packets;
}

std::uint64_t Links::let_go(int from, int to, std::uint64_t packets) {
  std::uint64_t gone = 0;
  for (; gone < packets && !link(from, to).hole; ++gone) {
    SharedLane oldest;
    for (const SharedLane& lane : blocked_)
      if (lane->from == from && lane->to == to && !lane->is_held && !lane->packets.empty() &&
          (!oldest || lane->packets.front().due < oldest->packets.front().due))
        oldest = lane;
    if (!oldest) break;
    deliver_first(*oldest);
  }
  return gone;
}

Links::State& Links::state(int from, int to) {
  return states_.at(static_cast<std::size_t>(from) * static_cast<std::size_t>(matrix_.nodes() + 1) +
                    static_cast<std::size_t>(to));
}

}  // namespace clew::sim
