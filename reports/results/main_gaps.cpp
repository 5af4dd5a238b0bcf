#include "reports/results/main_gaps.h"

#include <algorithm>
#include <array>

#include "harness/util/nearest.h"
#include "harness/util/text.h"
#include "reports/results/group_text.h"
#include "reports/wording.h"

namespace clew {
namespace {

// Where most bugs of consensus implementations show: a gap's code, and its name for people.
constexpr std::array<std::pair<const char*, const char*>, 7> main_topics{
    {{"situation:election", "election"},
     {"situation:snapshot-installed", "snapshot installation"},
     {"situation:log-truncated", "log truncation"},
     {"situation:membership-change", "membership change"},
     {"fault:partition", "partition"},
     {"fault:power-loss", "power loss"},
     {"fault:disk", "disk fault"}}};

bool is_gap_of(const Untested& gap, const std::string& code) {
  return gap.code == code || (gap.code == gap_code::situations &&
                              contains(split_by(gap.what, ", "), code.substr(code.find(':') + 1)));
}

}  // namespace

std::vector<Untested> main_gaps_of(const Results& results) {
  const Coverage& coverage = results.coverage;
  std::vector<Untested> gaps;
  for (const auto& [code, name] : main_topics) {
    const auto gap = std::ranges::find_if(
        coverage.untested, [topic = code](const Untested& it) { return is_gap_of(it, topic); });
    if (gap == coverage.untested.end()) continue;
    const bool needs_peers = gap->code == gap_code::situations || gap->code == "fault:partition";
    if (results.nodes.size() > 1 || !needs_peers)
      gaps.push_back({name, gap->why, gap->enable, code});
  }
  return gaps;
}

std::vector<std::string> main_gap_lines(const std::vector<Untested>& gaps) {
  std::vector<std::string> names, remedies, lines;
  for (const Untested& gap : gaps) {
    if (std::ranges::none_of(main_topics, [&](const auto& it) { return gap.code == it.first; }))
      continue;
    names.push_back(gap.what);
    if (!gap.enable.empty() && !contains(remedies, gap.enable)) remedies.push_back(gap.enable);
  }
  if (!names.empty()) {
    const std::string last = names.back();
    names.pop_back();
    lines.push_back("No " + join(names, ", ") + (names.empty() ? "" : " or ") + last +
                    " was seen." +
                    (remedies.empty() ? "" : " Try: " + plain(join(remedies, "; "), 400)));
  }
  return lines;
}

std::vector<std::string> main_gap_lines(const Results& results) {
  constexpr Nanos long_outage = std::chrono::seconds(10);
  std::vector<std::string> lines = main_gap_lines(main_gaps_of(results));
  if (const Performance& it = results.performance;
      !results.system.empty() && it.longest_outage >= long_outage)
    lines.push_back("No write succeeded for " + format_duration(it.longest_outage) + " from " +
                    format_duration(it.outage_from) + " on.");
  if (const GroupSummary* it = group_with_longest_outage(results);
      it != nullptr && it->longest_outage >= long_outage)
    lines.push_back("No write" + of_group(it->name) + " succeeded for " +
                    format_duration(it->longest_outage) + " from " +
                    format_duration(it->outage_from) + " on.");
  return lines;
}

}  // namespace clew
