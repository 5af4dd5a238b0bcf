#include "harness/campaigns/launcher/run_journal.h"

#include "harness/campaigns/shards/shard.h"
#include "harness/error.h"
#include "harness/io/atomic_file.h"
#include "harness/io/json_fields.h"
#include "harness/io/json_lines.h"

namespace clew {

void read_run_journal(const std::filesystem::path& file,
                      const std::function<void(const Value&, const RunStamp&)>& take) try {
  read_json_lines(file, [&](const Value& line) {
    RunStamp stamp;
    JsonFields::decode(line, stamp);
    take(line, stamp);
  });
} catch (const UsageError& error) {
  throw UsageError(std::string(error.what()) + "; remove that line, or give another --batch");
}

RunJournal::RunJournal(std::filesystem::path file, const Resume& resume) : file_(std::move(file)) {
  std::string kept;
  read_run_journal(file_, [&](const Value& line, const RunStamp& stamp) {
    if (resume(line, stamp)) kept += to_json(line) + "\n";
  });
  std::error_code error;
  std::filesystem::create_directories(file_.parent_path(), error);
  if (error) throw cannot_make_in_store(file_.parent_path(), error);
  // Without a line that a kill has cut.
  if (std::filesystem::exists(file_, error)) write_file_atomically(file_, kept);
}

void RunJournal::add(const Value& line, const RunStamp& stamp) try {
  Value::Object members = line.as_object();
  const Value own = JsonFields::encode(stamp);
  members.insert(members.end(), own.as_object().begin(), own.as_object().end());
  append_json_line(file_, to_json(Value::object(std::move(members))) + "\n");
} catch (const EnvironmentError& error) {
  if (failure_.empty()) failure_ = error.what();
}

void RunJournal::clear() {
  std::error_code ignored;
  std::filesystem::resize_file(file_, 0, ignored);
}

}  // namespace clew
