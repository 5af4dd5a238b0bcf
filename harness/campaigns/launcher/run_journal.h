#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "harness/value.h"
#include "reports/results/run_record.h"

namespace clew {

// The runs of a command that can be resumed, with a line of JSON for each. The planner says what a
// line has besides the run's stamp, and gets the lines back when it is started again.
class RunJournal {
 public:
  // Called for each line in turn. It returns whether the run still counts, and the others leave the
  // file. It may throw UsageError.
  using Resume = std::function<bool(const Value& line, const RunStamp& stamp)>;

  // Throws UsageError, which names the file and the damaged line, and EnvironmentError.
  RunJournal(std::filesystem::path file, const Resume& resume);

  // A full disk must not hide what a run has found, so this only notes the first failure.
  void add(const Value& line, const RunStamp& stamp = {});
  const std::string& failure() const { return failure_; }

  void clear();

 private:
  std::filesystem::path file_;
  std::string failure_{};
};

// Only reads, as `clew collect` does. Throws UsageError.
void read_run_journal(const std::filesystem::path& file,
                      const std::function<void(const Value&, const RunStamp&)>& take);

}  // namespace clew
