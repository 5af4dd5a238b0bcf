#pragma once

#include "harness/systems/etcd/etcd_api_session.h"

// The groups of `check-api` that open watches.
namespace clew {

void announce_watch_checks(EtcdApiSession& api);
void check_invalid_watches(EtcdApiSession& api);
void check_watch_from_now(EtcdApiSession& api);

// Liveness: a watch that stays silent has no wrong event for another check to find.
void check_past_events(EtcdApiSession& api);
void check_new_events(EtcdApiSession& api);
void check_slow_watchers(EtcdApiSession& api);
void check_requested_progress(EtcdApiSession& api);

}  // namespace clew
