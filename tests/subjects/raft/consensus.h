#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <random>
#include <set>
#include <string>
#include <vector>

#include "tests/subjects/raft/bugs.h"
#include "tests/subjects/raft/log.h"
#include "tests/subjects/raft/message.h"

namespace raft {

struct Settings {
  NodeId self = 1;
  Members members{};  // Of a new cluster, with itself; empty: it joins one.
  Time heartbeat = std::chrono::milliseconds(50);
  Time election = std::chrono::milliseconds(300);  // Silence of one to two of these: elect another.
  Index snapshot_every = 100;                      // Entries.
  std::size_t batch = 256;                         // Entries in one message, at most.
  bool lease = false;  // The leader reads without asking while nobody else can have been elected.
  std::uint64_t seed = 1;  // Of the election timeouts.
  Bug bug = Bug::none;
  void (*on_wrong_branch)(Bug) = nullptr;

  bool has(Bug which) const { return bug == which; }
  // has(), which also reports the bug if a correct node would now act differently.
  bool errs(Bug which, bool differs = true) const {
    if (has(which) && differs && on_wrong_branch != nullptr) on_wrong_branch(which);
    return has(which);
  }
};

// What has to be done now, in this order.
struct Effects {
  std::vector<Record> records{};    // 1. Write them to the journal,
  bool sync = false;                // 2. and wait until they are on the disk.
  std::vector<Message> messages{};  // 3. Send.

  struct Committed {
    Index index = 0;
    Entry entry{};
  };
  std::optional<Snapshot> restore{};   // 4. Begin again with this state,
  std::vector<Committed> committed{};  // 5. and apply these.

  struct ReadPoint {
    std::uint64_t ticket = 0;
    Index index = 0;
  };
  std::vector<ReadPoint> reads{};  // 6. These may be answered as soon as `index` is applied.
};

// Raft (Ongaro and Ousterhout 2014) without a clock, a disk or a socket: time, messages and
// requests go in, what has to be done comes out of take(). The same input always gives the same
// output.
//
// Elections begin with a trial, so that who was cut off does not depose a leader when it comes
// back. Reads are linearizable at every node: the leader names the index that they must wait for,
// once a majority has confirmed that it still leads.
class Consensus {
 public:
  // `log`: as the journal tells it.
  Consensus(const Settings& settings, Log log, Time now);

  void receive(const Message& message, Time now);
  void tick(Time now);     // Every few milliseconds.
  void wait_for_leader();  // Starts the election timeout anew.

  // Puts a command into the log, here or at the leader. False: nobody leads, and nothing was done.
  // True promises nothing: the command is done when it comes out as committed.
  bool propose(const std::string& command);
  // False: nobody leads. Else Effects::reads names the ticket some time, or never.
  bool read(std::uint64_t ticket, Time now);
  // A leader's: one member more or less. False: it does not lead, or cannot now.
  bool change(const Members& members);
  // Lets `successor` be elected. False: this node does not lead.
  bool hand_over(NodeId successor);
  // Everything up to `index` is in `state`: the log may forget it.
  void compact(Index index, std::string state);

  Effects take();

  bool leads() const { return role_ == Role::leader; }
  NodeId leader() const { return leader_; }  // 0: none is known.
  Term term() const { return log_.vote().term; }
  Index commit() const { return commit_; }
  Index settled() const { return settled_; }
  Index reached(NodeId member) const;  // As a leader knows of it.
  const Log& log() const { return log_; }

 private:
  enum class Role : std::uint8_t { follower, candidate, leader };
  // What a leader knows of another node.
  struct Peer {
    Index has = 0;     // It has the same log up to here.
    Index next = 1;    // What to send it next.
    Time confirmed{};  // When the latest message that it answered was sent,
    Time heard{};      // and when that answer came.
  };
  struct Read {
    NodeId from = 0;
    std::uint64_t ticket = 0;
    Index index = 0;
    Time asked{};  // A majority must confirm a message that was sent later.
  };

  // Elections
  void follow(Term term);
  void campaign(bool trial, bool sent = false);  // `sent`: by the leader, as its successor.
  void count_votes();
  void lead();
  void on_ask_vote(const Message& message);
  void on_vote(const Message& message);
  bool hears_a_leader() const;

  // The log
  void record(Record record);
  void append(Entry entry);
  void on_append(const Message& message);
  void on_snapshot(const Message& message);
  void on_appended(const Message& message);
  void advance_commit();
  void send_news();
  void send_append(NodeId to, Peer& peer);
  void meet(const Members& members);

  // Reads
  void on_ask_read(NodeId from, std::uint64_t ticket);
  void answer_reads();
  bool has_lease() const;

  bool is_member() const { return log_.members().contains(settings_.self); }
  template <class T>
  T of_majority(T Peer::*what, T own) const;  // The highest that a majority has reached.
  void send(NodeId to, Message message);

  const Settings settings_;
  std::mt19937_64 random_;
  Time now_;

  Log log_;
  Index commit_;
  Index taken_;  // Committed entries up to here came out of take().

  Role role_ = Role::follower;
  NodeId leader_ = 0;
  Time heard_;     // From a leader, last.
  Time patience_;  // Until then a follower or candidate waits.

  bool trial_ = false;      // A candidate's: it only asks whether it could win.
  std::set<NodeId> votes_;  // For it.

  std::map<NodeId, Peer> peers_;  // The rest is a leader's.
  Index settled_ = 0;             // Once this entry is committed, all of earlier terms is, too.
  bool deposed_ = false;          // It steps down with the next tick.
  bool handed_over_ = false;
  Time sent_{};  // Its latest news; each is later than the one before.
  bool has_news_ = false;
  std::vector<Read> reads_;

  Effects effects_;
};

}  // namespace raft
