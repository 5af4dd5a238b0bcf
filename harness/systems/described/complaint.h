#pragma once

#include <string>
#include <vector>

#include "harness/alarm.h"
#include "harness/cluster.h"
#include "harness/machine.h"

namespace clew {

// Of what a server that ended wrote last, the line that tells why; with its log's name, as the end
// of a sentence: ": OSError: address in use; its log: store/.../n1/log".
std::string complaint(const Machine& machine, const std::string& service);

// Whether a server of the node has ended by a signal such as SIGSEGV, or has logged an alarm.
bool has_crashed(Cluster& cluster, const Node& node, const std::vector<Alarm>& alarms);

}  // namespace clew
