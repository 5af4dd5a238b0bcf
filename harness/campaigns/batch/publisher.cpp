#include "harness/campaigns/batch/publisher.h"

#include <cstdio>

#include "harness/cli/status/hook.h"

namespace clew {

std::string Publisher::attempt(const std::string& folder) const {
  const std::filesystem::path path(folder);
  // "etcd-register/20261222T...", or "test-all/nightly/2-of-5".
  std::filesystem::path place = path.parent_path().filename() / path.filename();
  if (path.parent_path().parent_path().filename() == "test-all") place = "test-all" / place;
  return run_hook({"/bin/sh", "-c", command_},
                  {"CLEW_RUN=" + folder, "CLEW_PLACE=" + place.string()}, {}, limit_);
}

void Publisher::publish(const std::filesystem::path& folder) {
  if (command_.empty()) return;
  std::vector<std::string> again;
  again.swap(left_);
  for (const std::string& earlier : again)
    if (!attempt(earlier).empty()) left_.push_back(earlier);
  std::string problem;
  for (int tries = 0; tries < 3; ++tries)
    if ((problem = attempt(folder.string())).empty()) return;
  std::fprintf(stderr, "clew: warning: --publish '%s' %s; %s stays here\n", command_.c_str(),
               problem.c_str(), folder.c_str());
  left_.push_back(folder.string());
}

}  // namespace clew
