#include "harness/store/history_folder.h"

#include <string>

#include "harness/error.h"
#include "harness/store/compressed_run.h"

namespace clew {

std::optional<std::filesystem::path> foreign_history_in(const std::filesystem::path& folder) {
  const auto has = [&](const std::string& name) {
    std::error_code error;
    return std::filesystem::is_regular_file(folder / name, error);
  };
  if (has("run.json") || has("history.jsonl")) return std::nullopt;
  for (const std::string name : {"history.edn", "history.json", "history.txt", "jepsen.log"})
    for (const std::string& file : {name, name + ".gz"})
      if (has(file)) return folder / file;
  if (has("test.jepsen") || has("test.fressian"))
    throw UsageError(folder.string() +
                     ": this Jepsen run has only its binary test file, which clew does not read; "
                     "have Jepsen write history.edn (jepsen.store/write-history!)");
  return std::nullopt;
}

std::optional<std::filesystem::path> history_file_named(const std::filesystem::path& input,
                                                        const std::filesystem::path& store) {
  std::error_code error;
  if (input == "-") return input;
  if (std::filesystem::is_directory(input, error)) return foreign_history_in(input);
  if (std::filesystem::exists(input, error)) return input;
  if (input.filename() == "history.jsonl" &&
      std::filesystem::exists(input.parent_path() / recording_archive, error))
    return open_run_folder(std::filesystem::absolute(input).parent_path()) / input.filename();
  return foreign_history_in(store / input);
}

}  // namespace clew
