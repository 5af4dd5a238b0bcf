#include "harness/cli/redacted_run.h"

#include <algorithm>
#include <cstdio>
#include <filesystem>

#include "harness/checks/exit_incident.h"
#include "harness/checks/stop_reasons.h"
#include "harness/cli/deliver.h"
#include "harness/io/atomic_file.h"
#include "harness/secrets/redact.h"
#include "harness/systems/runtime_alarms.h"
#include "harness/util/text.h"

namespace clew {

void redact_run(const RunDir& dir, std::size_t most_report_bytes) try {
  const bool had_secrets = redact_files(dir.file("nodes"));
  std::filesystem::remove(dir.file(unmasked_file));
  if (!had_secrets || !std::filesystem::exists(dir.file("results.json"))) return;
  Value::Object members = parse_json(read_file(dir.file("results.json"))).as_object();
  for (auto& [name, member] : members)
    if (name == "sentence" || name == "checkers" || name == "warnings" || name == "faults")
      member = redacted_value(member);
  write_reports(dir, results_from_json(to_json(Value::object(std::move(members)))),
                most_report_bytes);
} catch (const std::exception& e) {
  std::fprintf(stderr, "clew: warning: %s may still contain a credential: %s\n", dir.path().c_str(),
               e.what());
}

void keep_evidence_readable(const System& system, const Waivers& waivers) {
  const SystemFacts facts = system.facts();
  for (const Alarm& alarm : facts.alarms) keep_readable(alarm.text);
  keep_readable(facts.elected_words);
  for (const std::string& entry : facts.exits_by_design)
    std::ranges::for_each(split_by(replace_all(entry, "\n", "*"), "*"), keep_readable);
  std::ranges::for_each(texts_of_errors(), keep_readable);
  std::ranges::for_each(MessageReader::exception_marks(), keep_readable);
  std::ranges::for_each(runtime_error_words, keep_readable);
  std::ranges::for_each(memory_error_words, keep_readable);
  for (const KnownIssue& issue : waivers.issues)
    std::ranges::for_each(split_by(issue.text, "*"), keep_readable);
  // Of the assertions that an Antithesis SDK writes.
  for (const std::string name : {"antithesis_assert", "assert_type", "always", "condition",
                                 "must_hit", "reachability", "sometimes"})
    keep_readable('"' + name + '"');
}

}  // namespace clew
