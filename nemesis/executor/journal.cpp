#include "nemesis/executor/journal.h"

#include <fcntl.h>

#include <fstream>
#include <map>

#include "harness/io/json_fields.h"
#include "harness/io/json_lines.h"
#include "harness/util/fd.h"
#include "nemesis/schedule/plan.h"

namespace clew {

void fields(JsonFields& json, Trigger& it) {
  for (const std::string& event : trigger_events())
    if (json.has(event.c_str(), it.event == event)) json((it.event = event).c_str(), it.match);
  json.optional("node", it.node, !it.node.empty()).optional("after", it.after, !it.after.empty());
  json.optional("count", it.count, it.count != 1).optional("delay", it.delay, it.delay != Nanos{0});
}

namespace {

// null: nothing but the clock.
void trigger_field(JsonFields& json, const char* name, Trigger& trigger) {
  if (!json.is_null(name, trigger.event.empty())) json(name, trigger);
}

struct FaultLine {
  std::string event{};
  Nanos time{};
  FaultRecord fault{};
};

// Older versions did not write the optional members.
void fields(JsonFields& json, FaultLine& line) {
  FaultRecord& it = line.fault;
  json.optional("event", line.event).optional("time", line.time);
  json("id", it.id)("fault", it.fault).optional("kind", it.kind)("target", it.target);
  if (json.has("parameters")) json.members("parameters", it.parameters);
  json("planned", it.planned)("planned_heal", it.planned_heal);
  trigger_field(json, "on", it.on);
  trigger_field(json, "until", it.until);
  json.optional("lasts", it.lasts).optional("latest", it.latest).optional("due", it.due);
  json.optional("cause", it.cause).optional("leader", it.leader)("applied", it.applied);
  json.optional("healing", it.healing)("healed", it.healed)("hit", it.hit);
  json("verified", it.verified)("evidence", it.evidence)("verified_healed", it.verified_healed);
  json("heal_evidence", it.heal_evidence).optional("heal_code", it.heal_code)("error", it.error);
  json.optional("spared", it.spared, !it.spared.empty());
  json.optional("group", it.group, !it.group.empty());
  json.optional("look", it.looks_first, it.looks_first);
  json.optional("saw_until", it.saw_until, it.saw_until);
}

}  // namespace

FaultJournal::FaultJournal(const std::filesystem::path& path) : path_(path) {
  if (!Fd(::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644)))
    throw EnvironmentError(errno_text("open(" + path.string() + ")", errno));
}

void FaultJournal::write(const FaultRecord& fault, std::string_view event, Nanos time) {
  append_json_line(path_, JsonFields::line(FaultLine{std::string(event), time, fault}));
}

std::vector<FaultRecord> read_journal(const std::filesystem::path& path) {
  if (!std::ifstream(path))
    throw UsageError(path.string() + ": there is no such file, or you may not read it");
  std::vector<FaultRecord> faults;
  std::map<std::string, std::size_t> place;
  read_json_lines(path, [&](const Value& json) {
    FaultLine line;
    JsonFields::decode(json, line);
    const auto [it, fresh] = place.emplace(line.fault.id, faults.size());
    if (fresh) faults.emplace_back();
    faults[it->second] = std::move(line.fault);
  });
  return faults;
}

}  // namespace clew
