#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "tests/subjects/raft/consensus.h"
#include "tests/subjects/raft/store.h"

namespace raft {

// What a client asks of a node.
struct Request {
  enum class Kind : std::uint8_t { read, stale_read, write };
  Kind kind = Kind::read;
  std::string key{};
  std::string value{};  // This and `old` are as in a Command.
  std::optional<std::string> old{};
};

struct Answer {
  enum class Kind : std::uint8_t {
    done,     // Written; or read, and `value` is it.
    absent,   // Read: there is no such key.
    differs,  // Not written: `old` is not the value.
    refused,  // Nobody leads. Nothing was done, and nothing will be.
    unknown,  // It took too long. A write may still be done, or was.
  };
  std::uint64_t client = 0;
  Kind kind = Kind::done;
  std::string value{};
};

// What has to be done now, in this order.
struct Work {
  std::vector<Record> records{};    // Write them to the journal,
  bool sync = false;                // wait until they are on the disk,
  std::vector<Message> messages{};  // send,
  std::vector<Answer> answers{};    // and answer clients.
};

// One node: consensus on a log, a store that applies it, and the clients that wait for that. As
// deterministic as they are.
class Replica {
 public:
  // `session`: a number that no other start of any node has.
  Replica(const Settings& settings, Log log, std::uint64_t session, Time now);

  // `client`: names the one that its answer is for.
  void request(std::uint64_t client, const Request& request, Time now);
  void receive(const Message& message, Time now) { consensus_.receive(message, now); }
  void tick(Time now);
  void wait_for_leader() { consensus_.wait_for_leader(); }
  bool change(const Members& members) { return consensus_.change(members); }
  bool hand_over(NodeId successor) { return consensus_.hand_over(successor); }
  void drop_values() { store_.drop_values(); }
  Work take();

  const Consensus& consensus() const { return consensus_; }
  const Store& store() const { return store_; }
  Index applied() const { return applied_; }
  // Of its values after entry `index`; nothing where that is not applied yet, or forgotten.
  std::optional<std::uint64_t> digest_after(Index index) const;

 private:
  struct Waiting {
    std::uint64_t client = 0;
    Request request{};
    Time since{};
    Time asked{};                  // Last.
    std::optional<Index> point{};  // A read may be answered once this is applied.
  };

  bool ask(std::uint64_t ticket, const Waiting& waiting, Time now);
  bool reads_alone() const;
  std::optional<Command> command_at(Index index, const Entry& entry) const;
  void apply(Index index, const Entry& entry);
  void answer_reads();
  void answer(std::uint64_t client, Answer::Kind kind) { answers_.push_back({client, kind}); }
  void answer_read(const Waiting& waiting);

  const Settings settings_;
  Consensus consensus_;
  Store store_;
  Index applied_;
  const Index recovered_;              // The last entry that it found in its journal.
  std::deque<std::uint64_t> digests_;  // After the last entries, `applied_` last.
  const std::uint64_t session_;
  std::uint64_t next_ticket_;
  std::map<std::uint64_t, Waiting> waiting_;  // By ticket.
  std::vector<Answer> answers_;
};

}  // namespace raft
