#pragma once

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <span>
#include <string>
#include <thread>
#include <vector>

#include "harness/capabilities/connection_reset.h"
#include "harness/capabilities/simulated_faults.h"
#include "harness/lab/capture.h"
#include "harness/lab/forgotten_connections.h"
#include "harness/lab/retransmissions.h"
#include "harness/lab/severed_connection.h"
#include "harness/lab/silenced_connections.h"
#include "harness/lab/stranded_connections.h"
#include "harness/network.h"
#include "harness/node/lanes.h"
#include "harness/rng.h"
#include "harness/util/fd.h"

namespace clew {

// An Ethernet switch in user space, on a thread of its own. Every frame between two ports passes
// through it and is treated as the link from the one to the other says, in force at the moment the
// frame is read: see LinkLanes. When a cut ends, TCP goes on at once: see Retransmissions.
// Thread-safe.
class Switch final : public Network,
                     public ResetsConnections,
                     public DisturbsOneConnection,
                     private LinkLanes::Exit {
 public:
  // Borrows the ports' descriptors, by id; they must outlive the switch, as must `capture`.
  Switch(std::vector<int> ports, Rng rng, Capture* capture = nullptr);
  ~Switch() override;
  Switch(const Switch&) = delete;
  Switch& operator=(const Switch&) = delete;

  // These return within a few milliseconds; HarnessError if the switch's thread
  // did not get to it within two seconds.
  void overlay(const std::string& owner, const LinkMatrix& links) override;
  void remove(const std::string& owner) override;
  void remove_all() override;
  LinkMatrix in_force() const override;
  LinkCount count(int from, int to) const override;
  std::uint64_t let_go(int from, int to, std::uint64_t frames) override;
  std::uint64_t held(int from, int to) const override;
  std::size_t reset_connections(const std::vector<std::pair<int, int>>& links) override;
  void strand(const std::string& owner, const std::vector<std::pair<int, int>>& links,
              Deadline until) override;
  std::size_t stranded(const std::string& owner) override;
  void deliver_stranded(const std::string& owner) override;
  void sever(const std::string& owner, const std::vector<std::pair<int, int>>& links,
             std::uint32_t bytes) override;
  bool has_severed(const std::string& owner) override;
  void stop_severing(const std::string& owner) override;
  // It can only hold them all.
  void disturb(const std::string& owner, const std::vector<std::pair<int, int>>& links,
               ConnectionTrouble trouble) override;
  std::string disturbed(const std::string& owner) override;
  void stop_disturbing(const std::string& owner) override;

  // See ForgottenConnections. The links from `node` must be cut.
  void forget(int node, const std::vector<Flow>& flows);

  // From now on `see` gets each frame from one node to another, before a fault or its receiver
  // does. It runs on the switch's thread, and must not throw.
  void tap(SendFrame see);

 private:
  SendFrame direct_sender();  // Past the rules of the link.
  void on_thread(const std::function<void()>& task);
  void publish(std::unique_lock<std::mutex>& lock);
  void await_thread(std::unique_lock<std::mutex>& lock);
  void run();
  void apply();
  void serve(int from);
  void forward(int from, std::span<const char> frame);
  bool deliver(std::size_t link, std::span<const char> frame) override;
  void lose(std::size_t link, std::span<const char> frame) override;
  void record(std::size_t link, std::span<const char> frame, bool dropped) const;
  std::size_t link_index(int from, int to) const;

  const std::vector<int> ports_;
  const int nodes_;
  Capture* const capture_;
  Fd epoll_, wake_, timer_;
  std::atomic<std::uint64_t> wanted_{0};  // Changes asked for.
  std::atomic<bool> stop_{false};

  mutable std::mutex mutex_;  // Guards the four below.
  std::condition_variable applied_;
  std::map<std::string, LinkMatrix> overlays_;
  LinkMatrix in_force_;
  std::vector<const std::function<void()>*> tasks_;
  std::uint64_t done_ = 0;  // Changes in force.

  // The thread's own.
  LinkLanes lanes_;
  std::map<std::size_t, Retransmissions> retransmissions_;  // By link.
  std::map<std::string, StrandedConnections> stranded_;     // By owner.
  std::map<std::string, SeveredConnection> severed_;        // By owner.
  std::map<std::string, SilencedConnections> silenced_;     // By owner.
  ForgottenConnections forgotten_;
  SendFrame tap_;
  std::uint64_t seen_ = 0;  // == done_, without the lock.
  Deadline armed_ = Deadline::max();
  std::vector<char> buffer_;

  std::thread thread_;
};

}  // namespace clew
