#include "harness/run/keepalive_stalls.h"

#include <utility>

#include "harness/capabilities/keepalives.h"
#include "harness/error.h"

namespace clew {

std::jthread shorten_keepalive_stalls(Cluster& cluster, const LiveService& service,
                                      std::function<Nanos()> now) {
  auto* sender = dynamic_cast<SendsKeepalives*>(&cluster);
  if (sender == nullptr) return {};
  return std::jthread([sender, &service, now = std::move(now)](const std::stop_token& stop) {
    using std::chrono::seconds;
    try {
      while (sleep_for(seconds(1), stop))
        if (!service.silent_since(now() - seconds(2)).empty()) sender->send_keepalives();
    } catch (const EnvironmentError&) { return; }  // The keepalives then come at their own time.
  });
}

}  // namespace clew
