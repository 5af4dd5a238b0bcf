#pragma once

#include <filesystem>
#include <stop_token>
#include <string>
#include <vector>

#include "harness/lab/node_view.h"
#include "harness/lab/port.h"
#include "harness/machine.h"

namespace clew {

struct IsolatedServer {
  std::vector<Command> commands{};  // Its services: each starts once the one before has.
  const Port& port;
  std::filesystem::path folder{}, seen_at{};  // It sees `folder` at the path `seen_at`.
  std::filesystem::path log{};
  bool yields = false;                  // It gets only spare processor time.
  NodeNames names{};                    // Empty: ours.
  std::vector<std::string> services{};  // The name of each command, if one runs in an image.
};

struct IsolatedStart {
  bool started = false;       // It opened a TCP socket and became idle.
  std::string ending{};       // If it ended by itself: "exited with 1".
  bool sent_packets = false;  // Then its isolation may be why it ended.
};

// Starts a second copy of a node's servers, and kills it once it has started. The copy cannot write
// outside its folder, and reaches no other process or node. Throws EnvironmentError.
IsolatedStart start_isolated(const IsolatedServer& server, Deadline deadline,
                             const std::stop_token& stop);

}  // namespace clew
