#include "harness/campaigns/certify/loaded_code.h"

#include <algorithm>

#include "harness/campaigns/certify/checksums.h"
#include "harness/error.h"
#include "harness/store/simulation_file.h"
#include "harness/util/code_file.h"

namespace clew {

void add_loaded_code(CampaignJournal& journal, const RunRecord& run) {
  namespace fs = std::filesystem;
  std::set<fs::path> files = run.loaded_code;
  if (const auto simulated = run.folder.empty() ? std::nullopt : read_simulation_file(run.folder))
    for (const auto& [file, hash] : simulated->inputs)
      if (is_code_file(file) || file.ends_with(".so") || file.find(".so.") != file.npos)
        files.insert(file);
  std::error_code error;
  for (const fs::path& file : files) {
    const auto is_it = [&](const HashedFile& known) {
      return fs::equivalent(known.path, file, error);
    };
    // What a server has unpacked for itself comes from another of these files.
    if (!fs::is_regular_file(file, error) ||
        file.string().starts_with(fs::weakly_canonical(run.folder, error).string()) ||
        std::ranges::any_of(journal.subject.files, is_it))
      continue;
    const HashedFile now{file, file_sha256(file)};
    const auto known = std::ranges::find_if(journal.loaded, is_it);
    if (known == journal.loaded.end())
      journal.loaded.push_back(now);
    else if (known->sha256 != now.sha256)
      throw EnvironmentError(
          now.path +
          " has changed during the campaign; restore it and resume, or start a new campaign");
  }
}

}  // namespace clew
