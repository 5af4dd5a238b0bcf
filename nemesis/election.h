#pragma once

#include <functional>
#include <string>

#include "harness/nemesis.h"

namespace clew {

// Whether `node` itself reports that it is the leader.
bool claims_to_lead(const Arena& arena, const Node& node, Deadline deadline);

// Sends one request to `leader`. "" if it was accepted, else why not.
std::string transfer_leadership(const Arena& arena, const Node& leader, const Node& node,
                                Deadline deadline);

// Makes one node the leader: by a leadership transfer if the system has one, else by cutting links
// so that no other node can win an election.
struct Election {
  Node node{};
  std::string owner{};  // Of the network overlay.
  // Writes through the given leader, to make the node's log the longest. Empty: the load does.
  std::function<void(const Node&)> write{};
  bool may_transfer = true;
  bool may_retry = true;  // A second transfer may cure what the first has left behind.

  // "" once the node leads, and then no link is cut. Otherwise the reason, and links may stay cut
  // until end(). Throws EnvironmentError if it needs to cut links and the cluster cannot.
  std::string hold(const Arena& arena, Deadline deadline) const;
  // Of five nodes or more, no other can then win.
  void open_only_links_of_node(const Arena& arena) const;
  void end(const Arena& arena) const;
};

// "" if the links between all nodes decide who leads, else why not.
std::string why_no_elections(const System& system);

// Until the node reports its status. Throws HarnessError at the deadline.
void await_status(const Arena& arena, const Node& node, Deadline deadline);

}  // namespace clew
