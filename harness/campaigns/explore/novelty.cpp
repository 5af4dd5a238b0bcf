#include "harness/campaigns/explore/novelty.h"

#include <algorithm>

#include "harness/fault_record.h"
#include "harness/known_issue.h"
#include "reports/results/node_logs.h"
#include "reports/results/results.h"

namespace clew::explore {

Features features_of(const Results& results, const std::filesystem::path& folder) {
  // The end of a line has the names and values that differ each time.
  constexpr std::size_t telling_length = 100, most_features = 5000;
  Features features;
  for (const Reached& a : results.coverage.situations)
    for (const Reached& b : results.coverage.situations)
      if (a.count > 0 && b.count > 0 && a.name <= b.name)
        features[a.name + " and " + b.name] = never;
  for (const std::string& node : results.nodes)
    each_log_line(folder, results, node, std::string(), [&](const std::string& line, Nanos at) {
      if (features.size() >= most_features) return;
      Nanos& first =
          features.try_emplace(text_pattern(line).substr(0, telling_length), at).first->second;
      first = std::min(first, at);
    });
  return features;
}

}  // namespace clew::explore
