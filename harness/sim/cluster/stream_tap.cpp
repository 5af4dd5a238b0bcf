#include "harness/sim/cluster/stream_tap.h"

#include <cstring>

#include "harness/error.h"
#include "harness/sim/kernel/kernel.h"
#include "harness/sim/remote_call.h"

namespace clew::sim {

StreamTap::StreamTap(TcpStreams::Open open, TapsStreams::OnGap on_gap)
    : open_(std::move(open)), on_gap_(std::move(on_gap)) {
  in_supervisor([](Call& call) { call.kernel.net.tap.start(); });
  thread_ = std::jthread([this](const std::stop_token& stop) {
    while (sleep_for(std::chrono::milliseconds(200), stop)) drain();
  });
}

void StreamTap::drain() {
  const std::lock_guard lock(mutex_);
  const std::optional<std::string> records = in_supervisor([](Call& call) {
    Tap& tap = call.kernel.net.tap;
    return tap.has_overflowed() ? std::nullopt : std::optional(tap.take());
  });
  try {
    if (!records) throw HarnessError("the servers sent too much at once");
    if (!has_gap_) feed(*records);
  } catch (const std::exception& e) {
    if (!std::exchange(has_gap_, true)) on_gap_(e.what());
  }
}

void StreamTap::feed(std::string_view records) {
  while (!records.empty()) {
    Tap::Record it;
    std::memcpy(static_cast<void*>(&it), records.data(), sizeof it);
    const std::string_view bytes = records.substr(sizeof it, it.size);
    records.remove_prefix(sizeof it + it.size);
    if (bytes.empty()) {
      readers_.erase(it.connection);
      continue;
    }
    const auto [entry, is_new] = readers_.try_emplace(it.connection);
    std::unique_ptr<ConnectionReader>& reader = entry->second;
    if (is_new) reader = open_({it.client, it.server, it.client_port, it.server_port}, it.opened);
    if (reader && !reader->read(it.is_from_client, bytes, it.time)) reader.reset();
  }
}

}  // namespace clew::sim
