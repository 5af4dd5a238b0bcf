#include "harness/store/known_issues_file.h"

#include "harness/io/atomic_file.h"
#include "harness/store/json_lines.h"

namespace clew {
namespace {

constexpr const char* known_issues_file = "known-issues.jsonl";

}  // namespace

void write_known_issues(const std::filesystem::path& run_folder,
                        const std::vector<KnownIssue>& issues) {
  std::string lines;
  for (const KnownIssue& issue : issues)
    lines += to_json(Value::object({{"fingerprint", issue.fingerprint},
                                    {"text", issue.text},
                                    {"diagnosis", issue.diagnosis},
                                    {"reason", issue.reason},
                                    {"expires", issue.expires}})) +
             "\n";
  if (!lines.empty()) write_file_atomically(run_folder / known_issues_file, lines);
}

std::vector<KnownIssue> read_known_issues(const std::filesystem::path& run_folder) {
  std::vector<KnownIssue> issues;
  read_json_lines(run_folder / known_issues_file, [&](const Value& line) {
    const auto text = [&](const char* name) {
      return needed(line, name, &Value::is_text).as_text();
    };
    issues.push_back({.fingerprint = text("fingerprint"),
                      .reason = text("reason"),
                      .expires = text("expires"),
                      .text = text("text"),
                      .diagnosis = text("diagnosis")});
  });
  return issues;
}

}  // namespace clew
