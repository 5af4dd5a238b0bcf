#pragma once

#include "harness/cpu_wait.h"
#include "harness/io/record_fields.h"
#include "harness/known_issue.h"
#include "harness/member_state.h"
#include "harness/records/moment.h"
#include "harness/store/journal.h"

namespace clew {

// The journals that belong to no one check.

inline void fields(JsonFields& json, CpuWait& it) {
  json("from", it.from)("to", it.to)("mean", it.mean);
  if (json.has("node", !it.node.empty())) json("node", it.node)("waited", it.waited)("ran", it.ran);
}
inline constexpr Journal<CpuWait> cpu_wait_journal{"cpu-wait.jsonl"};

inline void fields(JsonFields& json, SeenState& it) {
  MemberState& state = it.state;
  json("time", it.time)("node", it.node)("settled", it.settled)
      .optional("error", state.error, !state.error.empty())
      .optional("group", it.group, !it.group.empty());
  if (state.error.empty())
    json("revision", state.revision)("compacted", state.compacted)("digest", state.digest);
}
inline constexpr Journal<SeenState> member_journal{"members.jsonl"};

inline void fields(JsonFields& json, Moment& it) {
  json("round", it.round)("time", it.time)("node", it.node)("event", it.event)("match", it.match);
  json.optional("after", it.after, !it.after.empty());
}
inline constexpr Journal<Moment> moment_journal{"moments.jsonl"};

// Those in force when a run began, so that a later check waives the same.
inline constexpr Journal<KnownIssue> known_issue_journal{"known-issues.jsonl"};

}  // namespace clew
