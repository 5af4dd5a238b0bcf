#pragma once

#include <functional>
#include <stop_token>
#include <vector>

#include "checkers/verdict.h"
#include "harness/checks/probe.h"
#include "harness/nemesis.h"

namespace clew {

// A leadership transfer in the recovered, idle cluster.
struct TransferAttempt {
  Nanos begin{}, end{};
  std::string leader{}, target{};
  std::string error{};  // Empty if the target took over.
};
inline void fields(JsonFields& json, TransferAttempt& it) {
  json("begin", it.begin)("end", it.end)("leader", it.leader)("target", it.target)("error",
                                                                                   it.error);
}
inline const ProbeJournal<TransferAttempt> transfer_journal("transfers.jsonl");

struct TransferProbe final : Probe {
  using Probe::Probe;
  void examine() override;
};

// A sequential test: a correct transfer can lose a race, and the target of a broken one can win an
// ordinary election. Unknown while more attempts are needed.
Outcome outcome_of_transfers(const std::vector<TransferAttempt>& attempts);

// Passes the leadership from node to node until outcome_of_transfers() is known, for at most 40
// attempts. Each step of one has `timeout`. All nodes, at least two, must be voters, and have
// recovered.
std::vector<TransferAttempt> try_transfers(const Arena& arena, Nanos timeout,
                                           const std::function<Nanos()>& now,
                                           const std::stop_token& stop);

}  // namespace clew
