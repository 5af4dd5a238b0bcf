#pragma once

#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <span>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>

#include "harness/system.h"

namespace clew {

class Groups;

// Holds the load back for a moment, so that replicas reach the same revision.
struct LoadPause {
  std::function<bool()> is_allowed{};  // Empty: never.
  std::function<void(bool)> set{};
};

// Asks the members of a cluster what each of them holds, all at one revision, and writes what they
// tell to members.jsonl, for the checker of equal members. Twice a second while a run goes on,
// on a thread of its own and one member at a time, so that the load does not feel it; the longer
// an answer takes, the more seldom. Does nothing for a system whose members do not tell.
// Members that report only their present state are compared in short pauses of the load, and those
// that report no revision only at the end. Where each group has its own state, each comparison is
// of one group: in turn, the one that faults aim at and the next of all.
class StateWatch {
 public:
  using OnState = std::function<void(const SeenState&)>;
  using OnDoubt = std::function<void(const std::vector<SeenState>&)>;

  // `on_doubt` gets, on the watch's thread, the answers of each comparison in which members did not
  // agree. `now`: the time of the run.
  StateWatch(Cluster& cluster, System& system, std::function<Nanos()> now, OnState record,
             OnDoubt on_doubt = {}, LoadPause pause = {}, const Groups* groups = nullptr);

  // False for a system that cannot report its replicas' state, and for a single node.
  bool compares() const { return record_ != nullptr; }
  // Whether it can compare them at any time.
  bool compares_under_load() const;

  // Compares more often until `node` has taken part. From any thread.
  void expect_recovery(const std::string& node);

  // Ends the questions of the run. Idempotent.
  void stop();

  // The last comparison, when everything is healed and nobody changes anything any more: gives
  // members some time to catch up. `caught_up` proves that each has, and is asked before members
  // that stay apart are taken for different. A sentence for each that could not be compared.
  std::vector<std::string> compare_settled(const std::function<bool()>& caught_up,
                                           const std::stop_token& stop);

 private:
  struct Asked {
    Node node;
    MemberState state;
  };
  using Round = std::vector<Asked>;

  void select_next_group();
  void select(const std::string& group);
  bool compare_selected(const std::function<bool()>& caught_up, const std::stop_token& stop,
                        std::vector<std::string>& left_out);
  void watch(const std::stop_token& stop);
  void look(std::size_t first, const std::stop_token& stop);
  void watch_in_pauses(const std::stop_token& stop);
  void look_in_pause();
  Round ask_all_at_once(Deadline resume_at);
  bool awaits_recovery();
  MemberState query(const Node& node, std::int64_t revision) const;
  MemberState ask(const Node& node, std::int64_t revision);
  Round ask_all();
  bool awaits_laggard(const Round& round);
  void write(const Asked& asked, bool settled);

  Cluster& cluster_;
  const std::span<const Node> all_nodes_;
  TellsState* const system_;
  const Groups* const groups_;  // Null if a node has one state.
  std::string group_{};         // That is being compared,
  std::vector<Node> nodes_;     // and its replicas.
  std::size_t turns_ = 0;
  const std::function<Nanos()> now_;
  const OnDoubt on_doubt_;
  const LoadPause pause_;
  std::mutex mutex_;                            // Guards the next two.
  std::map<std::string, Deadline> healed_;      // When the last fault on each node ended.
  std::map<std::string, Deadline> recovering_;  // Until when each node is waited for.
  std::vector<SeenState> answers_;              // Of the comparison that goes on.
  std::optional<Nanos> quickest_;               // Of these.
  OnState record_;                              // Null if it compares nothing.
  std::jthread thread_;
};

}  // namespace clew
