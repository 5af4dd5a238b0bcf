#pragma once

#include <deque>
#include <unordered_map>

#include "checkers/messaging/request.h"
#include "checkers/scan.h"

namespace clew::messaging {

// Keeps a stream of events in a fraction of the memory of a History. Each process is a client.
class PackedRequests final : public Requests, public EventScan {
 public:
  // Stores an event, and replaces its value by a ticket for see(). The thread that parsed the value
  // calls this, while it is in the cache; see() may run in another. Throws NotStreamable.
  void pack(Op& op);
  void see(const ClientEvent& event) override;

  std::uint32_t size() const override { return size_; }
  const Op& invocation(std::uint32_t at, Buffer& buffer) const override;
  Exchange exchange(std::uint32_t at, Buffer& buffer) const override;
  std::int64_t client(std::int64_t process) const override { return process; }

 private:
  using Ticket = std::uint64_t;  // An event's block, offset and size. 0: there is no event.
  struct Events {
    Ticket invocation = 0, completion = 0;
  };

  const Op& unpack(Ticket ticket, Buffer& buffer, std::size_t place) const;

  std::vector<std::string> blocks_;
  std::string last_event_;
  std::deque<Events> requests_;
  std::uint32_t size_ = 0;
  std::unordered_map<std::int64_t, Events*> latest_;  // By process.
};

}  // namespace clew::messaging
