#pragma once

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "harness/clock.h"
#include "harness/op.h"

namespace clew {

// The error of a watch that asked for changes which the system has forgotten by now.
inline constexpr std::string_view history_forgotten = "history-forgotten";

// The verb that acquires a lock and answers with its fencing token, a number.
inline constexpr const char* acquire_fenced = "acquire-fenced";

// What a client learned about one operation. See Kind for the three answers.
struct Completion {
  Kind kind = Kind::info;
  Value value{};
  std::string error{};
  std::int64_t revision = 0;  // See Op::revision. Only of answers that promise the latest.
  std::string served_by{};    // The name of the node that answered; empty: the client's own.
  // Of an info: the whole response has arrived, so the client may be used again.
  bool is_reusable = false;

  static Completion ok(Value value) { return {.kind = Kind::ok, .value = std::move(value)}; }
  static Completion fail(std::string why) { return {.kind = Kind::fail, .error = std::move(why)}; }
  static Completion info(std::string why) { return {.kind = Kind::info, .error = std::move(why)}; }
};

// One connection to one node, used by one thread.
class Client {
 public:
  virtual ~Client() = default;

  // Performs `op` with at most one request on the wire: a client never retries
  // a mutation. Must return by `deadline`, connecting included. Throwing means
  // info. Never called again after it answered info, unless that is_reusable.
  virtual Completion invoke(const Op& op, Deadline deadline) = 0;

  // From now on a read waits until its deadline, whatever the system's --read-timeout. A client
  // that wraps another passes this on.
  virtual void lift_read_timeout() { read_timeout_lifted_ = true; }

  // Optional: how many operations read_batch() takes. A client that wraps another may pass both on.
  virtual std::size_t largest_read_batch() const { return 0; }
  // Performs `read` and `range` operations in one request. One completion for each, as invoke()
  // would give it; if the request fails, a single one that says why.
  virtual std::vector<Completion> read_batch(const std::vector<Op>& /*reads*/,
                                             Deadline /*deadline*/) {
    return {Completion::fail("this client reads one key at a time")};
  }

 protected:
  // When to give up a read.
  Deadline read_deadline(Deadline deadline, Nanos read_timeout) const {
    return read_timeout_lifted_ ? deadline : std::min(deadline, Clock::now() + read_timeout);
  }

 private:
  bool read_timeout_lifted_ = false;
};

}  // namespace clew
