#include "harness/store/transfers_file.h"

#include "harness/io/atomic_file.h"
#include "harness/store/json_lines.h"

namespace clew {
namespace {

constexpr const char* transfers_file = "transfers.jsonl";

}  // namespace

void write_transfers(const std::filesystem::path& run_folder,
                     const std::vector<TransferAttempt>& attempts) {
  std::string text;
  for (const TransferAttempt& attempt : attempts)
    text += to_json(Value::object({{"begin", attempt.begin.count()},
                                   {"end", attempt.end.count()},
                                   {"leader", attempt.leader},
                                   {"target", attempt.target},
                                   {"error", attempt.error}})) +
            '\n';
  write_file_atomically(run_folder / transfers_file, text);
}

std::vector<TransferAttempt> read_transfers(const std::filesystem::path& run_folder) {
  std::vector<TransferAttempt> attempts;
  read_json_lines(run_folder / transfers_file, [&](const Value& line) {
    attempts.push_back({.begin = Nanos(needed(line, "begin", &Value::is_int).as_int()),
                        .end = Nanos(needed(line, "end", &Value::is_int).as_int()),
                        .leader = needed(line, "leader", &Value::is_text).as_text(),
                        .target = needed(line, "target", &Value::is_text).as_text(),
                        .error = needed(line, "error", &Value::is_text).as_text()});
  });
  return attempts;
}

}  // namespace clew
