#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <variant>
#include <vector>

#include "harness/op.h"
#include "harness/rng.h"

namespace clew {

class Groups;

// Who asks, and when. A worker asks when it has nothing in flight.
struct Context {
  Nanos now{};
  int worker = 0;  // 0..workers-1, for the whole run.
  int workers = 1;
  std::int64_t process = 0;  // The worker's present process number.
  std::string_view node{};   // Where this worker is connected.
  Rng& rng;
  bool large_value = false;  // A fault wants it to write one, as large as the system takes.
  bool reads_only = false;   // A fault wants the cluster idle. A generator may ignore that.
  Groups* groups = nullptr;  // Where the system has several. They may ask for an operation.
};

struct Wait {
  Nanos until{};  // Ask again then.
};
struct Done {};  // This worker gets nothing more; the run ends when all are done.
using Next = std::variant<Op, Wait, Done>;

// Decides what a worker does next. Called under one lock, so no generator needs
// its own. Same seed and same questions, same operations. Never blocks, never
// looks at a clock. Of the returned Op only f, key, value and time count; time
// is the earliest moment to invoke it, so a slot reserved for one worker wakes
// no other.
class Generator {
 public:
  virtual ~Generator() = default;
  virtual Next next(const Context& context) = 0;
  // Sees each completion, right after it was stamped.
  virtual void update(const Op& /*invocation*/, const Op& /*completion*/) {}
  // How long `worker` waits for the answer to what next() gave it, if less than usual.
  virtual Nanos patience(int /*worker*/) const { return Nanos::max(); }
};

using Gen = std::unique_ptr<Generator>;

Gen repeat(std::function<Op(const Context&)> make);    // For ever.
Gen once_each(std::vector<Op> ops);                    // In order, each to whoever asks first.
Gen each_worker(std::function<Gen(int worker)> make);  // One generator for each worker.
Gen impatient(Nanos patience, Gen inner);              // Waits no longer for any answer.
Gen limit(std::int64_t count, Gen inner);
Gen borrow(Generator& inner);  // Lives elsewhere, and can go on after a run.
Gen until(std::function<bool(const Op& completion)> over, Gen inner);  // Then Done for everybody.
Gen time_limit(Nanos end, Gen inner);  // Done for whatever would be invoked at `end` or later.
Gen moving_time_limit(std::function<Nanos()> end, Gen inner);
Gen stagger(double per_second, Gen inner);  // Random gaps; `per_second` in total on average.
Gen mix(std::vector<std::pair<int, Gen>> weighted);  // Draws by weight; drops those that are done.
Gen phases(std::vector<Gen> parts);  // The next one starts when all workers are done with one.

// What some clients of each node do: `per_node` of them, each with a generator of its own.
struct Role {
  int per_node = 1;
  std::function<Gen(int worker)> make{};
};

// Readers, writers, watchers: of each node the first client to ask has the first role, and so on;
// the last role is for all that are left. Of a node with fewer clients than roles, the last
// ones are not played there.
Gen roles(std::vector<Role> cast);

}  // namespace clew
