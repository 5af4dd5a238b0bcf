// In place of supervisor.cpp on other processors than x86-64, and in clew-etcd.

#include "harness/error.h"
#include "harness/sim/cluster/simulated_cluster.h"
#include "harness/sim/supervisor.h"

namespace clew::sim {
namespace {

constexpr const char* only_x86 = "the simulator runs only on x86-64";

}  // namespace

bool is_built_in() { return false; }
bool traps_cpuid() { return false; }

Report supervise(const Setting& /*setting*/, const std::function<int()>& /*first_guest*/,
                 std::FILE* /*call_log*/) {
  return {.error = only_x86};
}

std::unique_ptr<SimulatedCluster> SimulatedCluster::make(int /*nodes*/, bool /*lossy_disks*/) {
  throw EnvironmentError(only_x86);
}

}  // namespace clew::sim
