#pragma once

#include <map>
#include <stop_token>
#include <vector>

#include "harness/checks/member_agreement.h"
#include "harness/checks/probe.h"
#include "harness/fault_record.h"
#include "harness/system.h"

namespace clew {

// By node, the members that it lists: "n1=8e9e, n2=91bc (learner)".
using MemberLists = std::map<std::string, std::string>;
bool are_equal_lists(const MemberLists& lists);

// A node's last response at the end of a run, and how long the nodes were asked.
struct FinalMemberList {
  Nanos from{}, to{};
  std::string node{}, members{};
};
inline void fields(JsonFields& json, FinalMemberList& it) {
  json("from", it.from)("to", it.to)("node", it.node)("members", it.members);
}
inline const ProbeJournal<FinalMemberList> member_list_journal("member-lists.jsonl");

struct MemberListProbe final : Probe {
  using Probe::Probe;
  void after_round(const std::vector<FaultRecord>& round, const std::stop_token& stop) override;
  void examine() override;
};

// Asks every node until those that respond agree. Returns the last response of each.
MemberLists await_equal_member_lists(Cluster& cluster, System& system, Nanos request_timeout,
                                     Deadline deadline, const std::stop_token& stop);

}  // namespace clew
