#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "harness/records/raft_message.h"
#include "harness/store/journal.h"

namespace clew {

// raft-messages.jsonl: the result of the check of the Raft messages. They are too many to keep.
struct RaftCheck {
  std::string library{};  // Empty if none was recognized.
  std::uint64_t messages = 0, elections = 0;
  std::string why_incomplete{};  // Why later messages were not checked.
  std::optional<RaftViolation> violation{};
};

inline void fields(JsonFields& json, RaftViolation& it) {
  json("anomaly", it.anomaly)("node", it.node)("text", it.text)("time", it.time)("earlier",
                                                                                 it.earlier);
}
inline void fields(JsonFields& json, RaftCheck& it) {
  json("library", it.library)("messages", it.messages)("elections", it.elections);
  json("incomplete", it.why_incomplete).optional("violation", it.violation);
}
inline const ProbeJournal<RaftCheck> raft_journal("raft-messages.jsonl");  // Its last line counts.

}  // namespace clew
