#pragma once

#include "harness/sim/kernel/call.h"

namespace clew::sim {

// The ioctls that list a node's interfaces: lo and eth0.
Answer describe_interfaces(Call& call, unsigned request, Address argument);

}  // namespace clew::sim
