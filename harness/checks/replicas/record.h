#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "harness/clock.h"
#include "harness/store/journal.h"
#include "harness/value.h"

namespace clew {

// A key whose value on one replica is none that the history allows.
struct Divergence {
  std::string key{};
  Value held{};
  Value::List expected{};  // Any of these.
};

// One comparison of a replica with the history: a line of replicas.jsonl.
struct Examination {
  Nanos time{};
  Nanos last_event{};  // The time of the latest client event by then.
  std::string node{};
  std::string method{};   // "local-read" or "leader-read"
  std::int64_t keys = 0;  // That were compared.
  std::optional<Divergence> divergence{};
  std::string error{};  // Why no key was compared.
  std::string group{};  // If there are several: the one whose keys were read.
};

inline void fields(JsonFields& json, Examination& it) {
  json("time", it.time)("last_event", it.last_event)("node", it.node)("method", it.method)("keys",
                                                                                           it.keys);
  if (json.has("held", it.divergence.has_value())) {
    Divergence& found = it.divergence ? *it.divergence : it.divergence.emplace();
    json("key", found.key)("held", found.held)("expected", found.expected);
  }
  json.optional("error", it.error, !it.error.empty());
  json.optional("group", it.group, !it.group.empty());
}
inline const ProbeJournal<Examination> examination_journal("replicas.jsonl");

}  // namespace clew
