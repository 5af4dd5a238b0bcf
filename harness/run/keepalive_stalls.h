#pragma once

#include <functional>
#include <thread>

#include "harness/cluster.h"
#include "harness/run/live_service.h"

namespace clew {

// While a node serves nothing, this thread has the cluster send its TCP keepalives early, if it
// can. Waiting for one would cost half of a default run.
[[nodiscard]] std::jthread shorten_keepalive_stalls(Cluster& cluster, const LiveService& service,
                                                    std::function<Nanos()> now);

}  // namespace clew
