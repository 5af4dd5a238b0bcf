#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "harness/io/json_fields.h"
#include "harness/io/json_lines.h"
#include "harness/records/records.h"

namespace clew {

// A file in a run's folder with one record a line. It can be read after the run was killed.
// `Record` needs a function fields(): see JsonFields.
template <class Record>
struct Journal {
  const char* file;

  // Thread-safe. Throws EnvironmentError.
  void append(const std::filesystem::path& run_folder, const Record& record) const {
    append_json_line(run_folder / file, JsonFields::line(record));
  }
  // A missing file has no records. Throws UsageError, which names a damaged line.
  std::vector<Record> read(const std::filesystem::path& run_folder) const {
    std::vector<Record> all;
    read_json_lines(run_folder / file,
                    [&](const Value& line) { JsonFields::decode(line, all.emplace_back()); });
    return all;
  }
};

// By file name, what reads each ProbeJournal of this program.
inline auto& probe_journals() {
  static std::map<std::string, std::function<void(const std::filesystem::path&, Records&)>> all;
  return all;
}

// The journal of a check. Its definition makes it known to the analysis and to `clew prune`.
template <class Record>
struct ProbeJournal : Journal<Record> {
  explicit ProbeJournal(const char* name) : Journal<Record>{name} {
    probe_journals()[name] = [name](const std::filesystem::path& run_folder, Records& records) {
      records.set(Journal<Record>{name}.read(run_folder));
    };
  }
};

}  // namespace clew
