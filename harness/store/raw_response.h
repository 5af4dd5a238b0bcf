#pragma once

#include <string>
#include <utility>

namespace clew {

// What a server or a client program replied to one operation, before clew interpreted it. All
// texts are bounded and masked.
struct RawResponse {
  std::string request{};   // "GET /kv/k7"
  std::string response{};  // "HTTP 404: no such key"; empty: none came.
  std::string place{};     // "my.toml:29"; empty of a client program.
  std::string rule{};      // What stands there and classified it: "absent = 404".
};

// Receives the raw response to an operation that this thread invokes while it exists. It bypasses
// the adapters around a client, which make completions of their own. Of several, the last counts.
class ResponseTap {
 public:
  ResponseTap() : outer_(std::exchange(current_, this)) {}
  ~ResponseTap() { current_ = outer_; }
  ResponseTap(const ResponseTap&) = delete;
  ResponseTap& operator=(const ResponseTap&) = delete;

  // For clients. `make` returns a RawResponse, and is called only if somebody listens.
  template <class Make>
  static void offer(const Make& make) {
    if (current_ != nullptr) current_->last = make();
  }

  RawResponse last{};

 private:
  static inline thread_local ResponseTap* current_ = nullptr;
  ResponseTap* const outer_;
};

}  // namespace clew
