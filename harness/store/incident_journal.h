#pragma once

#include "harness/records/incident.h"
#include "harness/store/journal.h"

namespace clew {

inline void fields(JsonFields& json, Incident& it) {
  json.code("kind", it.kind, incident_codes)("time", it.time)("node", it.node)("text", it.text);
}

// The incidents that no other file of a run shows.
inline const ProbeJournal<Incident> incident_journal("incidents.jsonl");

}  // namespace clew
