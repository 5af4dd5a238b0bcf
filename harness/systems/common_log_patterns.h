#pragma once

#include "harness/system_facts.h"

namespace clew {

// For a system that declares none: the lines of etcd-io/raft, hashicorp/raft and ZooKeeper.
inline LogPatterns common_log_patterns() {
  return {
      .snapshot_taken = "saved snapshot|snapshot complete up to|Snapshot taken in",
      .snapshot_installed =
          "starts to restore snapshot|copied to local snapshot|Getting a snapshot from leader",
      .log_truncated = "found conflict at index|clearing log suffix|Truncating log to get in sync",
      .snapshot_transfer = "receiving database snapshot"};
}

}  // namespace clew
