#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <thread>

#include "harness/lab/tcp_streams.h"

namespace clew::sim {

// Feeds what the supervisor's Tap has kept to a reader for each connection.
class StreamTap {
 public:
  StreamTap(TcpStreams::Open open, TapsStreams::OnGap on_gap);

  void drain();

 private:
  void feed(std::string_view records);

  const TcpStreams::Open open_;
  const TapsStreams::OnGap on_gap_;
  std::mutex mutex_;                                                      // Guards the next two.
  std::map<std::uint64_t, std::unique_ptr<ConnectionReader>> readers_{};  // Null: it wants no more.
  bool has_gap_ = false;
  std::jthread thread_{};
};

}  // namespace clew::sim
