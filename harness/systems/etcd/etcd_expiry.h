#pragma once

#include "harness/systems/etcd/etcd_directory_client.h"

namespace clew {

// `hold-lease`, `renew-lease` or `list-leases` (docs/reference/client-protocol.md). Throws
// protozero::exception if a response is not etcd's.
Completion invoke_on_expiring_leases(const Op& op, const EtcdDirectoryClient::Call& call,
                                     Deadline deadline);

}  // namespace clew
