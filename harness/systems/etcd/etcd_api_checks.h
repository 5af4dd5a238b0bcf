#pragma once

#include "harness/systems/etcd/etcd_directory_client.h"

namespace clew {

// `check-api` (docs/reference/client-protocol.md). Throws protozero::exception if a response is not
// etcd's.
Completion check_etcd_api(const Op& op, const EtcdDirectoryClient::Call& call,
                          const EtcdDirectoryClient::Stream& stream, Deadline deadline);

}  // namespace clew
