#include "checkers/messaging/packed_requests.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "harness/io/ordered_events.h"
#include "harness/io/packed_events.h"
#include "harness/util/check.h"

namespace clew::messaging {
namespace {

// The ranges of a ticket's parts. A longer event has a block of its own.
constexpr std::size_t most_blocks = 1U << 16, block_bytes = 1U << 20, most_event_bytes = 1U << 27;

}  // namespace

void PackedRequests::pack(Op& op) {
  std::size_t bytes = 0;
  if (op.kind == Kind::invoke) {
    pack_event(op, last_event_, bytes);
  } else {  // Its invocation has the same f and key.
    std::string f = std::exchange(op.f, {}), key = std::exchange(op.key, {});
    pack_event(op, last_event_, bytes);
    op.f = std::move(f);
    op.key = std::move(key);
  }
  const std::size_t needed = bytes + packing_margin;
  if (bytes >= most_event_bytes || blocks_.size() == most_blocks)
    throw NotStreamable("its events are too large");
  if (blocks_.empty() || blocks_.back().size() + needed > block_bytes)
    blocks_.emplace_back().reserve(std::max(block_bytes, needed));
  const std::size_t start = (blocks_.size() - 1) * block_bytes + blocks_.back().size();
  blocks_.back().append(last_event_.data(), bytes);
  op.value = static_cast<std::int64_t>(start * most_event_bytes + bytes);
}

const Op& PackedRequests::unpack(Ticket ticket, Buffer& buffer, std::size_t place) const {
  const std::size_t start = ticket / most_event_bytes;
  std::size_t count = place;
  unpack_events({&blocks_[start / block_bytes][start % block_bytes], ticket % most_event_bytes},
                nullptr, buffer, count);
  return buffer[place];
}

void PackedRequests::see(const ClientEvent& event) {
  const auto ticket = static_cast<Ticket>(event.op.value.as_int());
  Events*& latest = latest_[event.op.process];
  if (event.op.kind != Kind::invoke) {
    latest->completion = ticket;
    return;
  }
  CLEW_CHECK(size_ < std::numeric_limits<std::uint32_t>::max());
  latest = &requests_.emplace_back(Events{.invocation = ticket});
  ++size_;
}

const Op& PackedRequests::invocation(std::uint32_t at, Buffer& buffer) const {
  return unpack(requests_[at].invocation, buffer, 0);
}

Exchange PackedRequests::exchange(std::uint32_t at, Buffer& buffer) const {
  if (buffer.size() < 2) buffer.resize(2);  // The completion must not move the invocation.
  const Events& events = requests_[at];
  const Op& op = unpack(events.invocation, buffer, 0);
  if (events.completion == 0) return {{at, op, nullptr}, &op, nullptr};
  const Op* completion = &unpack(events.completion, buffer, 1);
  buffer[1].f = op.f;
  buffer[1].key = op.key;
  return {{at, op, completion}, &op, completion};
}

}  // namespace clew::messaging
