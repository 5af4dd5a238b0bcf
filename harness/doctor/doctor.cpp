#include "harness/doctor/doctor.h"

#include <algorithm>
#include <array>

#include "harness/doctor/stages.h"
#include "harness/io/json_fields.h"
#include "harness/secrets/redact.h"

namespace clew::doctor {
namespace {

constexpr std::array status_names{"works", "wrong", "missing", "untried"};

// Each stage needs what the ones before it have shown to work.
void try_tables(Checkup& checkup) {
  checkup.progress.begin(checkup.is_existing() ? "connecting to the cluster"
                                               : "starting the cluster");
  const Start start = check_start(checkup);
  if (start == Start::failed) return;
  checkup.progress.begin("trying each table");
  const bool serves = start == Start::serves && check_operations(checkup);
  if (serves && std::ranges::count(checkup.lines(), Status::wrong, &Line::status) == 0)
    check_workloads(checkup);
  check_leader(checkup);
  check_alarms(checkup);
  if (serves) check_state(checkup);
  if (serves && !checkup.is_existing()) check_upkeep(checkup);
  const bool is_whole = serves && (checkup.is_existing() || check_outages(checkup));
  check_log(checkup);
  if (is_whole && checkup.file.members) checkup.progress.begin("trying [members]");
  if (is_whole) check_members(checkup);
  list_missing(checkup);
  suggest_jvm_flags(checkup);
}

}  // namespace

void fields(JsonFields& json, Line& it) {
  json.code("status", it.status, status_names)("table", it.table)("line", it.number);
  json("text", it.text)("evidence", it.evidence)("toml", it.toml);
}

std::vector<Line> examine(System& system, Cluster& cluster, const Watcher& watcher) {
  Checkup checkup(dynamic_cast<PlainSystem&>(system), cluster, watcher);
  try {
    try_tables(checkup);
  } catch (const ServerExited& exit) {
    checkup.report(exit.line);
  } catch (const Progress::Interrupted&) { return checkup.progress.so_far(); }
  list_untried(checkup);
  return presentable(checkup.lines());
}

Line interruption(const std::string& when) {
  return {.status = Status::untried, .table = "the rest", .text = "interrupted " + when};
}

std::vector<Line> presentable(std::vector<Line> lines) {
  std::ranges::stable_sort(lines, {}, [](const Line& line) {
    return line.status == Status::missing ? INT32_MAX : line.number;
  });
  for (Line& line : lines) {
    line.text = redacted(line.text);
    for (auto* texts : {&line.evidence, &line.toml})
      for (std::string& text : *texts) text = redacted(text);
  }
  return lines;
}

std::string lines_to_json(const std::vector<Line>& lines) {
  return to_json(JsonFields::encode(lines));
}

std::vector<Line> lines_from_json(const std::string& text) {
  std::vector<Line> lines;
  JsonFields::decode(parse_json(text), lines);
  return lines;
}

const char* name_of(Status status) { return status_names.at(static_cast<std::size_t>(status)); }

}  // namespace clew::doctor
