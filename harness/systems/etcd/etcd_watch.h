#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/client.h"
#include "harness/net/grpc.h"
#include "harness/systems/etcd/etcd_known_bugs.h"

namespace clew {

// By then a new watcher has usually caught up: etcd serves those that are behind every 100 ms.
inline constexpr Nanos etcd_watcher_sync = std::chrono::milliseconds(130);

// The WatchRequests of a `watch-from` or one of its variants, for one stream.
GrpcRequests etcd_watch_requests(const Op& op, const EtcdKnownBugs& avoided);

// If a watcher goes back and `may_go_back()` holds, its events end there. Throws
// protozero::exception if a response is not etcd's.
Completion etcd_watch_result(const Op& op, const GrpcResult& stream,
                             const std::function<bool()>& may_go_back);

}  // namespace clew
