#pragma once

#include <map>
#include <string>

#include "harness/client.h"
#include "harness/cluster.h"
#include "harness/systems/described/described_connection.h"
#include "harness/systems/described/description.h"

namespace clew {

// The rule that decides what a response means, and its key: "absent". Null if none matches.
struct Classified {
  std::string key{};
  const AnswerRule* rule = nullptr;
};
Classified classified(const DescribedVerb& verb, const StoreAnswer& answer);

// A client of a described system whose requests the description tells. It asks its own node, and
// goes where an answer sends it. A mutation of the history that is sent elsewhere has failed, and
// only the next one goes there: a second attempt would hide a refusal that was applied.
class DescribedClient final : public Client {
 public:
  // `system` outlives it. `options`: the variables that the command line sets.
  DescribedClient(const Description& system, Variables options, Cluster& cluster, Node node);

  Completion invoke(const Op& op, Deadline deadline) override;

  // Of the last operation: whether there was an answer, one that the description knows, be it a
  // refusal, and one that may be different soon.
  bool answered() const { return reply_.answer.has_value(); }
  bool understood() const { return understood_; }
  bool in_trouble() const { return answered() && reply_.answer->is_trouble(); }
  const DescribedReply& last_reply() const { return reply_; }

 private:
  Completion perform(const Op& op, Deadline deadline);
  DescribedReply ask(const Op& op, const DescribedVerb& verb, Deadline deadline);
  DescribedConnection* connection_to(const std::string& address);
  Completion judge(const Op& op, const DescribedVerb& verb, const DescribedReply& reply);
  std::string first_address(const Op& op) const;
  void remember_server(const Op& op, const std::string& address);

  const Description& system_;
  Cluster& cluster_;
  const Node node_;   // Who is asked first.
  Variables others_;  // All variables but those of an operation.
  std::map<std::string, DescribedConnection> connections_{};  // By address.
  DescribedReply reply_{};
  // Where refusals have sent mutations: by key, as a store may have shards, and under "" the
  // latest.
  std::map<std::string, std::string> servers_{};
  std::int64_t sequence_ = 0;
  bool understood_ = false;
};

// `node` with a {client} and a {sequence}, for an operation's request that no client sends.
Variables with_new_session(const Description& system, Variables node);

}  // namespace clew
