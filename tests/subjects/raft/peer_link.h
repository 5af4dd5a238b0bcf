#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "tests/subjects/raft/bugs.h"
#include "tests/subjects/raft/log.h"
#include "tests/subjects/raft/message.h"
#include "tests/subjects/raft/socket.h"

namespace raft {

// Who a node is: its number, and "n1=10.0.0.1:7000". A connection from another node begins with
// this on a line, a client's with a method.
struct Introduction {
  NodeId id = 0;
  std::string where{};
};
std::string encode(const Introduction& introduction);
// Takes it out of what came so far. `id` is 0 where a client speaks, or not enough has come.
Introduction take_introduction(std::string& received);

// The way to another node. Its answers come on a connection of its own. What cannot be sent is
// dropped: consensus lives with that.
class PeerLink {
 public:
  // Throws std::runtime_error where `where` is no place.
  PeerLink(const std::string& where, const Introduction& self, Bug bug)
      : name_(where.substr(0, where.find('='))),
        address_(parse_address(where.substr(where.find('=') + 1))),
        greeting_(encode(self)),
        bug_(bug) {}

  void send(const Message& message);
  void tick(Time now);  // Connects, sends what waits, gives up connections that lead nowhere.

  const std::string& name() const { return name_; }
  int socket() const { return socket_.get(); }  // Negative: there is none.
  bool wants_to_send() const { return !connected_ || !waiting_.empty(); }

 private:
  void drop();

  std::string name_;
  Address address_;
  std::string greeting_;
  Bug bug_;
  bool has_given_up_ = false;
  clew::Fd socket_{};
  bool connected_ = false;
  Time since_{};   // When it began to connect.
  Time looked_{};  // At its socket, last.
  std::string waiting_{};
};

// Takes the first message out of what came so far; false while none is whole. Throws Malformed.
bool take_message(std::string& received, Message& message);

}  // namespace raft
