#include "harness/run/kept_data.h"

#include <filesystem>

#include "harness/error.h"

namespace clew {

void keep_data_of(LiveRun& run, const Node& node) try {
  const auto to = run.setting.folder / "nodes" / node.name / "data-at-violation";
  if (std::error_code ignored; !std::filesystem::exists(to, ignored))
    run.setting.cluster.machine(node).fetch("data", to);
} catch (const EnvironmentError& e) {
  run.warn("the data of " + node.name + " could not be kept: " + e.what());
}

}  // namespace clew
