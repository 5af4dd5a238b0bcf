#include "harness/campaigns/certify/recipe_schedules.h"

#include <vector>

#include "harness/util/text.h"

namespace clew {
namespace {

// Faults that each start when the one before is healed.
class FaultChain {
 public:
  FaultChain& then(const std::string& delay, const std::string& fault, const std::string& target,
                   const std::vector<std::string>& lines) {
    add(last_ == 0 ? R"(at = "1s")" : after("healed", delay), fault, target, lines);
    last_ = steps_;
    return *this;
  }
  // Starts while the last fault of the chain is in force; the chain does not wait for it.
  FaultChain& meanwhile(const std::string& delay, const std::string& fault,
                        const std::string& target, const std::vector<std::string>& lines) {
    add(after("applied", delay), fault, target, lines);
    return *this;
  }
  const std::string& text() const { return text_; }

 private:
  std::string after(const std::string& event, const std::string& delay) const {
    return "on = { " + event + R"( = "step-)" + std::to_string(last_) + R"(", delay = ")" + delay +
           "\" }";
  }
  void add(const std::string& start, const std::string& fault, const std::string& target,
           const std::vector<std::string>& lines) {
    text_ += "[[fault]]\nid = \"step-" + std::to_string(++steps_) + "\"\nfault = \"" + fault +
             "\"\ntarget = \"" + target + "\"\n" + start + "\n" + join(lines, "\n") + "\n\n";
  }

  std::string text_;
  int steps_ = 0, last_ = 0;
};

constexpr const char* until_writes_succeed = R"(until = { ack = "write", count = 100 })";

// Each fault stays until writes succeed, or for longer than a system may take for that.
std::string minority_rounds(const std::string& target) {
  FaultChain chain;
  for (const char* fault : {"kill", "pause", "kill", "pause"})
    chain.then("1500ms", fault, target, {R"(lasts = "11s")", until_writes_succeed});
  return chain.text();
}

}  // namespace

std::string lying_fsync_schedule(int /*nodes*/) {
  return R"(# A control: no system can keep what it acknowledged on these disks.
[[fault]]
id = "lie"
fault = "disk"
kind = "lying-fsync"
target = "all"
at = "1s"
until = { applied = "power" }

[[fault]]
id = "power"
fault = "power-loss"
target = "all"
at = "2500ms"
on = { ack = "write", after = "lie", count = 30 }
lasts = "300ms"
)";
}

std::string minority_schedule(int /*nodes*/) { return minority_rounds("minority"); }

std::string leading_minority_schedule(int nodes) {
  return minority_rounds(nodes <= 4 ? "leader" : nodes <= 6 ? "leader+follower" : "minority");
}

std::string torn_writes_schedule(int /*nodes*/) {
  FaultChain chain;
  for (int round = 0; round < 12; ++round)
    chain.then("1200ms", "power-loss", "one", {R"(lasts = "50ms")", "kept = 0.5"});
  return chain.text();
}

std::string new_member_schedule(int nodes) {
  std::vector<std::string> minority;
  for (int node = nodes; node > nodes - (nodes - 1) / 2; --node)
    minority.push_back("n" + std::to_string(node));
  FaultChain chain;
  // The leader is removed, so that n1's term begins without the member that it will need.
  for (int round = 0; round < 5; ++round)
    chain.then("5s", "elect", "n2", {R"(lasts = "1s")"})
        .then("200ms", "membership", "n2", {R"(kind = "remove")", R"(lasts = "3s")"})
        .meanwhile("500ms", "elect", "n1", {R"(lasts = "1s")"})
        // Longer than the liveness check waits.
        .then("2s", "partition", join(minority, "+"), {R"(lasts = "62s")", until_writes_succeed});
  return chain.text();
}

}  // namespace clew
