#pragma once

#include <string>
#include <utility>

#include "harness/capabilities/canaries.h"
#include "harness/nemesis.h"
#include "harness/run/live_service.h"
#include "harness/run/runner.h"
#include "harness/system.h"
#include "workloads/workload.h"

namespace clew {

// Gives faults access to the clients of a run.
class SeatAsker final : public Asker {
 public:
  SeatAsker(Runner& runner, System& system, Cluster& cluster, Workload& workload,
            const LiveService& service, Deadline zero)
      : runner_(runner),
        system_(system),
        cluster_(cluster),
        workload_(workload),
        service_(service),
        zero_(zero) {
    if (auto* owner = dynamic_cast<HasCanaries*>(&workload)) canaries_ = owner->canaries();
  }

  Op ask(const Node& node, Op op) override {
    const bool is_canary = canaries_ != nullptr && canaries_->has_key(op.key);
    const Seat seat{.node = node.name, .connect = [this, &node, is_canary] {
                      std::unique_ptr<Client> client = system_.connect(cluster_, node);
                      if (!client || !is_canary) return client;
                      client->lift_read_timeout();  // An experiment waits for its response.
                      return workload_.adapt(std::move(client));
                    }};
    return runner_.ask(seat, std::move(op));
  }
  Canaries* canaries() override { return canaries_; }
  int clients() const override { return static_cast<int>(runner_.workers()); }
  std::string node_of(int client) const override {
    return runner_.node_of(static_cast<std::size_t>(client));
  }
  void pause(int client, bool paused) override {
    runner_.pause(static_cast<std::size_t>(client), paused);
  }
  bool stands_still(int client) const override {
    return runner_.stands_still(static_cast<std::size_t>(client));
  }
  void want_large_value(int client, bool wanted) override {
    runner_.want_large_value(static_cast<std::size_t>(client), wanted);
  }
  bool owes_large_value(int client) const override {
    return runner_.owes_large_value(static_cast<std::size_t>(client));
  }
  Nanos last_change() const override { return service_.last_acknowledgement(); }
  bool changed_since(Deadline time) const override {
    return service_.has_succeeded_since(time - zero_);
  }
  bool all_answered_since(Nanos time) const override { return runner_.all_answered_since(time); }
  void pause_writes(bool paused) override { runner_.pause_writes(paused); }
  Deadline last_write_due() const override { return zero_ + runner_.last_write_due(); }
  bool all_read_since(Deadline time) const override {
    return service_.all_read_since(time - zero_);
  }

 private:
  Runner& runner_;
  System& system_;
  Cluster& cluster_;
  const Workload& workload_;
  Canaries* canaries_ = nullptr;
  const LiveService& service_;
  Deadline zero_;  // Of the run's clock.
};

}  // namespace clew
