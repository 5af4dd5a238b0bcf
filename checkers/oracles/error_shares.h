#pragma once

#include <array>
#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "checkers/oracles/failing_requests.h"
#include "checkers/oracles/quiet_time.h"
#include "checkers/scan.h"

namespace clew {

// Finds a lasting share of undeclared errors, for each node, group and operation and each
// combination of them. It counts only errors between two successes of their node: ServiceTracker
// has the nodes that serve nothing.
//
// Errors add up over all quiet periods, and make the run go on. They become a finding only if they
// outlast the time that a recovery may take.
class ErrorShares final : public EventScan {
 public:
  // `run` must outlive it, and may grow meanwhile.
  explicit ErrorShares(const RunEvidence& run) : run_(run), quiet_(run) {}

  void see(const ClientEvent& event) override;
  void see_new_evidence() { quiet_.see_new_evidence(); }

  // Since when errors have gone on in this quiet period that are undecided; `never` if none have.
  Nanos undecided_since(Nanos now) const;
  bool has_decided_any() const { return !decided_.empty(); }
  // Of classes that overlap, only the one that describes the errors best.
  std::vector<FailingRequests> findings() const;

 private:
  // The errors of one class of requests since the last success of their node.
  struct Burst {
    std::size_t errors = 0;
    std::string error{};
    Nanos first{}, last{};
  };
  // The reads or the writes through one node.
  struct Route {
    Nanos serves_since = Nanos::min();  // Its first success in a quiet period.
    Nanos last_request{}, latency{};    // Of its last success.
    std::map<RequestClass, Burst> bursts{};
  };
  // The reads or the writes of one group.
  struct Service {
    Nanos last_success = Nanos::min();
    std::size_t last_to_serve = 0;
    std::map<std::size_t, Route> routes{};  // By node.
  };
  // It lasts while each slice of its quiet time has a high share of errors.
  struct Spell {
    FailingRequests seen{};
    std::size_t bursts = 0, slices = 0;
    std::size_t slice_errors = 0, slice_tries = 0;
    Nanos began{}, slice_began{}, last_try{};  // By QuietTime::total().
    double share = 0;                          // At the last error.
    double chance = 1;                         // Of the successes since, at that share.

    bool goes_on() const;
  };
  using Spells = std::map<RequestClass, Spell>;

  bool is_undeclared(const ClientEvent& event, const Route& route);
  void add_burst(const RequestClass& requests, const Burst& burst);
  void add_success(const RequestClass& requests);
  void end_slice_if_full(Spells::iterator entry);
  void decide(const Spell& spell);

  const RunEvidence& run_;
  QuietTime quiet_;
  std::map<std::string, std::array<Service, 2>> services_{};  // By group, and whether they write.
  std::set<std::string> declared_{};                          // Patterns of errors.
  Spells spells_{};
  std::map<RequestClass, FailingRequests> found_{};
  std::set<RequestClass> decided_{};  // Those found, with some to spare.
};

}  // namespace clew
