#pragma once

#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "harness/network.h"
#include "harness/ssh/agent_link.h"

namespace clew {

// The links between machines behind SSH. Each machine treats what arrives there, see PeerLinks. All
// are told at once, and an overlay is in force when all have answered; there may be some
// milliseconds between the first and the last. It ends by itself some seconds after clew does.
class SshNetwork final : public Network {
 public:
  // By Node::id - 1. Borrowed. All know their peers already.
  explicit SshNetwork(std::vector<AgentLink*> agents);

  void overlay(const std::string& owner, const LinkMatrix& links) override;
  void remove(const std::string& owner) override;
  void remove_all() override;
  LinkMatrix in_force() const override;
  LinkCount count(int from, int to) const override;
  std::uint64_t let_go(int from, int to, std::uint64_t frames) override;
  std::uint64_t held(int from, int to) const override;

 private:
  struct End {  // Where a link is treated.
    int at = 0, peer = 0;
    bool in = false;
  };
  End end_of(int from, int to) const;
  PeerCount look(const End& end) const;
  void count_all() const;
  LinkMatrix combined() const;
  void put_in_force();

  const std::vector<AgentLink*> agents_;
  mutable std::mutex mutex_;  // Guards all below.
  std::map<std::string, LinkMatrix> overlays_;
  LinkMatrix in_force_;
  // What each machine counted, and when: many links are asked for at once.
  mutable std::vector<std::vector<PeerCount>> counted_;
  mutable Deadline counted_at_{};
};

}  // namespace clew
