#include "harness/cli/redacted_run.h"

#include <cstdio>
#include <filesystem>

#include "harness/cli/deliver.h"
#include "harness/io/atomic_file.h"
#include "harness/secrets/redact.h"

namespace clew {

void redact_run(const RunDir& dir, std::size_t most_report_bytes) try {
  if (!redact_files(dir.file("nodes")) || !std::filesystem::exists(dir.file("results.json")))
    return;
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

}  // namespace clew
