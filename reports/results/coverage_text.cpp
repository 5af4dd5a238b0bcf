#include "reports/results/coverage_text.h"

#include <algorithm>

#include "harness/util/text.h"
#include "reports/results/group_text.h"
#include "reports/wording.h"

namespace clew {
namespace {

constexpr std::size_t coverage_line_width = 300;

// As many as fit into a line.
std::string abridged(const std::vector<std::string>& items, const std::string& separator) {
  std::string text;
  for (std::size_t i = 0; i < items.size(); ++i) {
    if (i > 0 && text.size() + items[i].size() > coverage_line_width)
      return text + " and " + grouped(items.size() - i) + " more (see the report)";
    text += (i == 0 ? "" : separator) + items[i];
  }
  return text;
}

// "--nemesis NAME", for the gap "fault:damage" with "--nemesis damage".
std::string general_enable(const Untested& gap) {
  if (!gap.code.starts_with("fault:")) return gap.enable;
  return replace_all(gap.enable, "--nemesis " + gap.code.substr(gap.code.find(':') + 1),
                     "--nemesis NAME");
}

}  // namespace

bool has_coverage(const Results& results) { return !results.coverage.situations.empty(); }

std::vector<Untested> joined_gaps(const std::vector<Untested>& gaps) {
  std::vector<Untested> joined;
  for (const Untested& gap : gaps) {
    const std::size_t colon = gap.code.find(':');
    const auto alike = std::ranges::find_if(joined, [&](const Untested& other) {
      return colon != std::string::npos && other.code.starts_with(gap.code.substr(0, colon + 1)) &&
             other.why == gap.why && general_enable(other) == general_enable(gap);
    });
    if (alike == joined.end()) {
      joined.push_back(gap);
      continue;
    }
    alike->enable = general_enable(gap);
    alike->code += ", " + gap.code.substr(colon + 1);
    alike->what = "the " + gap.code.substr(0, colon) + "s " + alike->code.substr(colon + 1);
  }
  return joined;
}

std::vector<std::string> coverage_lines(const Results& results) {
  if (!has_coverage(results)) return {};
  std::vector<std::string> operations, reached, untested;
  for (const auto& [f, tally] : results.by_function)
    operations.push_back(plain(f, 40) + " " + grouped(tally.ok));
  for (const Reached& each : results.coverage.situations)
    if (each.count > 0) reached.push_back(plain(each.name, 60) + " " + grouped(each.count));
  for (const Untested& gap : joined_gaps(results.coverage.untested))
    untested.push_back(plain(gap.what, 90) +
                       (gap.enable.empty() ? "" : " (" + plain(gap.enable, 60) + ")"));
  std::vector<std::string> lines;
  if (!operations.empty()) lines.push_back("successful operations: " + abridged(operations, ", "));
  lines.push_back("situations reached: " + grouped(reached.size()) + " of " +
                  grouped(results.coverage.situations.size()) + (reached.empty() ? "" : ": ") +
                  abridged(reached, ", "));
  if (!results.groups.empty()) lines.push_back(groups_line(results));
  if (!untested.empty()) lines.push_back("not tested: " + abridged(untested, "; "));
  if (results.calibration) lines.push_back(calibration_text(*results.calibration));
  return lines;
}

std::string calibration_text(const Calibration& calibration) {
  const auto measured = [](Nanos time) {
    return time > Nanos{0} ? format_duration(time) : "not measured";
  };
  return "Calibration: latency " + measured(calibration.latency) + ", election " +
         measured(calibration.election) + ", restart " + measured(calibration.restart) +
         "; so reads time out after " + format_duration(calibration.read_timeout) +
         ", the rate is " +
         (calibration.rate > 0 ? decimal(calibration.rate, 0) + " a second" : "unlimited") +
         ", and the times of scenarios are multiplied by " + decimal(calibration.time_scale, 1);
}

}  // namespace clew
