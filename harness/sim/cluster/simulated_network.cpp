#include "harness/sim/cluster/simulated_network.h"

#include "harness/sim/kernel/kernel.h"
#include "harness/sim/remote_call.h"

namespace clew {

inline auto members(ConnectionTrouble& it) {
  return std::tie(it.kind, it.delay, it.skip, it.hits_all);
}

}  // namespace clew

namespace clew::sim {
namespace {

Links& links_of(Call& call) { return call.kernel.net.links; }
ConnectionFaults& faults_of(Call& call) { return call.kernel.net.faults; }

}  // namespace

void SimulatedNetwork::overlay(const std::string& owner, const LinkMatrix& links) {
  const std::lock_guard lock(mutex_);
  overlays_.insert_or_assign(owner, links);
  publish();
}

void SimulatedNetwork::remove(const std::string& owner) {
  const std::lock_guard lock(mutex_);
  if (overlays_.erase(owner) != 0) publish();
}

void SimulatedNetwork::remove_all() {
  const std::lock_guard lock(mutex_);
  overlays_.clear();
  publish();
}

void SimulatedNetwork::publish() {
  const int nodes = in_force_.nodes();
  in_force_ = LinkMatrix(nodes);
  for (const auto& [owner, overlay] : overlays_) in_force_.combine(overlay);
  std::vector<Link> all;
  for (int from = 0; from <= nodes; ++from)
    for (int to = 0; to <= nodes; ++to) all.push_back(in_force_.at(from, to));
  in_supervisor(
      [](Call& call, int count, const std::vector<Link>& links) {
        LinkMatrix matrix(count);
        int place = 0;
        for (const Link& link : links) {
          matrix.at(place / (count + 1), place % (count + 1)) = link;
          ++place;
        }
        links_of(call).set(matrix);
      },
      nodes, all);
}

LinkMatrix SimulatedNetwork::in_force() const {
  const std::lock_guard lock(mutex_);
  return in_force_;
}

LinkCount SimulatedNetwork::count(int from, int to) const {
  return in_supervisor([](Call& call, auto... link) { return links_of(call).count(link...); }, from,
                       to);
}

std::uint64_t SimulatedNetwork::let_go(int from, int to, std::uint64_t frames) {
  return in_supervisor([](Call& call, auto... given) { return links_of(call).let_go(given...); },
                       from, to, frames);
}

std::uint64_t SimulatedNetwork::held(int from, int to) const {
  return in_supervisor([](Call& call, auto... link) { return links_of(call).held(link...); }, from,
                       to);
}

std::size_t SimulatedNetwork::reset_connections(const LinkList& links) {
  return in_supervisor([](Call& call, auto& cut) { return faults_of(call).reset_lost(cut); },
                       links);
}

void SimulatedNetwork::strand(const std::string& owner, const LinkList& links, Deadline until) {
  in_supervisor([](Call& call, auto&... given) { faults_of(call).strand(given...); }, owner, links,
                Nanos(until.time_since_epoch()));
}

std::size_t SimulatedNetwork::stranded(const std::string& owner) {
  return in_supervisor([](Call& call, auto& by) { return faults_of(call).stranded(by); }, owner);
}

void SimulatedNetwork::deliver_stranded(const std::string& owner) {
  in_supervisor([](Call& call, auto& by) { faults_of(call).deliver_stranded(by); }, owner);
}

void SimulatedNetwork::sever(const std::string& owner, const LinkList& links, std::uint32_t bytes) {
  in_supervisor([](Call& call, auto&... given) { faults_of(call).sever(given...); }, owner, links,
                bytes);
}

bool SimulatedNetwork::has_severed(const std::string& owner) {
  return in_supervisor([](Call& call, auto& by) { return faults_of(call).has_severed(by); }, owner);
}

void SimulatedNetwork::stop_severing(const std::string& owner) {
  in_supervisor([](Call& call, auto& by) { faults_of(call).stop_severing(by); }, owner);
}

void SimulatedNetwork::disturb(const std::string& owner, const LinkList& links,
                               ConnectionTrouble trouble) {
  in_supervisor([](Call& call, auto&... given) { faults_of(call).disturb(given...); }, owner, links,
                trouble);
}

std::string SimulatedNetwork::disturbed(const std::string& owner) {
  return in_supervisor([](Call& call, auto& by) { return faults_of(call).disturbed(by); }, owner);
}

void SimulatedNetwork::stop_disturbing(const std::string& owner) {
  in_supervisor([](Call& call, auto& by) { faults_of(call).stop_disturbing(by); }, owner);
}

}  // namespace clew::sim
