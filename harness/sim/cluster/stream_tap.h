#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <thread>
#include <vector>

#include "harness/lab/tcp_streams.h"
#include "harness/sim/cluster/bell.h"

namespace clew::sim {

// Feeds what the supervisor's Tap has kept to readers for each connection. Its methods are those of
// TapsStreams.
class StreamTap {
 public:
  StreamTap();

  void add(TcpStreams::Open open, TapsStreams::OnGap on_gap);
  void set_prompt(bool is_prompt);
  void drain();

 private:
  struct Consumer {
    TcpStreams::Open open{};
    TapsStreams::OnGap on_gap{};
    std::map<std::uint64_t, std::unique_ptr<ConnectionReader>>
        readers{};  // Null: it wants no more.
    bool has_gap = false;

    void feed(std::string_view records);
  };

  const Bell bell_{};
  std::mutex mutex_;  // Guards the next.
  std::vector<Consumer> consumers_{};
  std::jthread routine_{}, prompt_{};
};

}  // namespace clew::sim
