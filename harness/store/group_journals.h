#pragma once

#include "harness/io/json_fields.h"
#include "harness/records/groups.h"
#include "harness/store/journal.h"

namespace clew {

inline void fields(JsonFields& json, GroupReplicas& it) {
  json("time", it.time)("group", it.group)("replicas", it.replicas);
}
inline const ProbeJournal<GroupReplicas> group_journal("groups.jsonl");

inline void fields(JsonFields& json, KeyGroup& it) {
  json("time", it.time)("key", it.key)("group", it.group);
}
inline const ProbeJournal<KeyGroup> key_group_journal("key-groups.jsonl");

inline void fields(JsonFields& json, GroupOutage& it) {
  json("group", it.group)("from", it.from)("to", it.to);
}
inline const ProbeJournal<GroupOutage> group_outage_journal("group-outages.jsonl");

}  // namespace clew
