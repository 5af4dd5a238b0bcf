#include "harness/store/raft_check_file.h"

#include "harness/io/atomic_file.h"
#include "harness/store/json_lines.h"

namespace clew {
namespace {

constexpr const char* raft_check_file = "raft-messages.jsonl";

std::string raft_text(const Value& line, const char* name) {
  return needed(line, name, &Value::is_text).as_text();
}

std::int64_t raft_number(const Value& line, const char* name) {
  return needed(line, name, &Value::is_int).as_int();
}

}  // namespace

void write_raft_check(const std::filesystem::path& run_folder, const RaftCheck& check) {
  Value::Object line{{"library", check.library},
                     {"messages", static_cast<std::int64_t>(check.messages)},
                     {"elections", static_cast<std::int64_t>(check.elections)},
                     {"incomplete", check.why_incomplete}};
  if (const std::optional<RaftViolation>& it = check.violation)
    line.emplace_back("violation", Value::object({{"anomaly", it->anomaly},
                                                  {"node", it->node},
                                                  {"text", it->text},
                                                  {"time", it->time.count()},
                                                  {"earlier", it->earlier.count()}}));
  write_file_atomically(run_folder / raft_check_file,
                        to_json(Value::object(std::move(line))) + "\n");
}

std::optional<RaftCheck> read_raft_check(const std::filesystem::path& run_folder) {
  std::optional<RaftCheck> check;
  read_json_lines(run_folder / raft_check_file, [&](const Value& line) {
    check = {.library = raft_text(line, "library"),
             .messages = static_cast<std::uint64_t>(raft_number(line, "messages")),
             .elections = static_cast<std::uint64_t>(raft_number(line, "elections")),
             .why_incomplete = raft_text(line, "incomplete")};
    if (const Value* it = line.find("violation"))
      check->violation = {.anomaly = raft_text(*it, "anomaly"),
                          .node = raft_text(*it, "node"),
                          .text = raft_text(*it, "text"),
                          .time = Nanos(raft_number(*it, "time")),
                          .earlier = Nanos(raft_number(*it, "earlier"))};
  });
  return check;
}

}  // namespace clew
