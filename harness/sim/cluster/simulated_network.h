#pragma once

#include <map>
#include <mutex>

#include "harness/capabilities/connection_reset.h"
#include "harness/capabilities/simulated_faults.h"
#include "harness/network.h"

namespace clew::sim {

class SimulatedNetwork final : public Network,
                               public ResetsConnections,
                               public DisturbsOneConnection {
 public:
  using LinkList = std::vector<std::pair<int, int>>;

  explicit SimulatedNetwork(int nodes) : in_force_(nodes) {}

  void overlay(const std::string& owner, const LinkMatrix& links) override;
  void remove(const std::string& owner) override;
  void remove_all() override;
  LinkMatrix in_force() const override;
  LinkCount count(int from, int to) const override;
  std::uint64_t let_go(int from, int to, std::uint64_t frames) override;
  std::uint64_t held(int from, int to) const override;

  std::size_t reset_connections(const LinkList& links) override;
  void strand(const std::string& owner, const LinkList& links, Deadline until) override;
  std::size_t stranded(const std::string& owner) override;
  void deliver_stranded(const std::string& owner) override;
  void sever(const std::string& owner, const LinkList& links, std::uint32_t bytes) override;
  bool has_severed(const std::string& owner) override;
  void stop_severing(const std::string& owner) override;

  void disturb(const std::string& owner, const LinkList& links, ConnectionTrouble trouble) override;
  std::string disturbed(const std::string& owner) override;
  void stop_disturbing(const std::string& owner) override;

 private:
  void publish();

  mutable std::mutex mutex_;  // Guards both.
  std::map<std::string, LinkMatrix> overlays_{};
  LinkMatrix in_force_;
};

}  // namespace clew::sim
