#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "harness/node/process.h"
#include "harness/system.h"
#include "harness/systems/described/described_connection.h"
#include "harness/systems/described/description.h"

namespace clew {

// The requests to one node that are no operations of a workload. Each has a connection, a process
// or a client of its own.
struct NodeRequests {
  const Description& system;
  Cluster& cluster;
  Node node;
  Variables variables;
  std::function<std::unique_ptr<Client>()> connect_program;
  DescribedConnection* connection = nullptr;  // Used instead of a new one.
  // For a command with `image` or `inside`.
  std::function<CommandResult(const RequestTemplate&, const Variables&, Deadline)>
      run_in_container{};

  // `own`: see DescribedConnection.
  DescribedReply ask(const RequestTemplate& request, const Variables& own, Deadline deadline) const;
  // Anything but success becomes an error without a response.
  DescribedReply need(const RequestTemplate& request, const Variables& own,
                      Deadline deadline) const;

  MemberState state(std::int64_t revision, Deadline deadline) const;  // See TellsState.
  // {revision} is the node's current one minus `keep`.
  Upkeep upkeep(const RequestTemplate& request, std::int64_t keep, Deadline deadline) const;
};

}  // namespace clew
