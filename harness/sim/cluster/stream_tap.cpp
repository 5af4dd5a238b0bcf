#include "harness/sim/cluster/stream_tap.h"

#include <cstring>

#include "harness/error.h"
#include "harness/sim/kernel/kernel.h"
#include "harness/sim/remote_call.h"

namespace clew::sim {

StreamTap::StreamTap() {
  in_supervisor([](Call& call) { call.kernel.net.tap.start(); });
  routine_ = std::jthread([this](const std::stop_token& stop) {
    while (sleep_for(std::chrono::milliseconds(200), stop)) drain();
  });
  prompt_ = bell_.listen([this] { drain(); });
}

void StreamTap::add(TcpStreams::Open open, TapsStreams::OnGap on_gap) {
  const std::lock_guard lock(mutex_);
  consumers_.push_back({std::move(open), std::move(on_gap)});
}

void StreamTap::set_prompt(bool is_prompt) {
  in_supervisor(
      [](Call& call, int descriptor) {
        std::function<void()> ring;
        if (const auto bell = Bell::at(call, descriptor)) ring = [bell] { bell->add(1); };
        call.kernel.net.tap.on_each_record(std::move(ring));
      },
      is_prompt ? bell_.descriptor() : -1);
}

void StreamTap::drain() {
  const std::lock_guard lock(mutex_);
  const std::optional<std::string> records = in_supervisor([](Call& call) {
    Tap& tap = call.kernel.net.tap;
    return tap.has_overflowed() ? std::nullopt : std::optional(tap.take());
  });
  for (Consumer& consumer : consumers_) {
    try {
      if (!records) throw HarnessError("the servers sent too much at once");
      if (!consumer.has_gap) consumer.feed(*records);
    } catch (const std::exception& e) {
      if (!std::exchange(consumer.has_gap, true)) consumer.on_gap(e.what());
    }
  }
}

void StreamTap::Consumer::feed(std::string_view records) {
  while (!records.empty()) {
    Tap::Record it;
    std::memcpy(static_cast<void*>(&it), records.data(), sizeof it);
    const std::string_view bytes = records.substr(sizeof it, it.size);
    records.remove_prefix(sizeof it + it.size);
    if (bytes.empty()) {
      readers.erase(it.connection);
      continue;
    }
    const auto [entry, is_new] = readers.try_emplace(it.connection);
    std::unique_ptr<ConnectionReader>& reader = entry->second;
    if (is_new) reader = open({it.client, it.server, it.client_port, it.server_port}, it.opened);
    if (reader && !reader->read(it.is_from_client, bytes, it.time)) reader.reset();
  }
}

}  // namespace clew::sim
