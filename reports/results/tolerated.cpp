#include "reports/results/tolerated.h"

#include <algorithm>
#include <map>

#include "checkers/ruling/verdict_of.h"
#include "harness/util/text.h"
#include "reports/results/results_fields.h"
#include "reports/wording.h"

namespace clew {

void merge_tolerated(std::vector<Tolerated>& all, const std::vector<Tolerated>& more) {
  for (const Tolerated& each : more) add_tolerated(all, each);
}

std::vector<std::string> tolerated_lines(const std::vector<Tolerated>& all, std::size_t most) {
  std::vector<Tolerated> groups;
  for (Tolerated each : all) {
    if (all.size() > most) each.text.clear();
    add_tolerated(groups, std::move(each));
  }
  std::ranges::stable_sort(groups, {}, &Tolerated::rule);
  std::vector<std::string> lines;
  lines.reserve(groups.size());
  for (const Tolerated& group : groups)
    lines.push_back(plain(group.rule, 40) +
                    (group.count == 1 ? "" : " " + grouped(group.count) + " times, such as") +
                    ": " + plain(group.example, 400));
  return lines;
}

std::string tolerated_summary(const std::vector<Tolerated>& all) {
  std::map<std::string, std::uint64_t> by_rule;
  for (const Tolerated& it : all) by_rule[plain(it.rule, 40)] += it.count;
  if (by_rule.size() == 1) {  // The folders of a run would take most of the line.
    std::vector<std::string> words = split_by(tolerated_lines(all, 1).front(), " ");
    for (std::string& word : words)
      if (word.starts_with('/') && std::ranges::count(word, '/') > 3)
        word = "..." + word.substr(word.rfind('/'));
    return join(words, " ");
  }
  std::vector<std::string> parts;
  parts.reserve(by_rule.size());
  for (const auto& [rule, count] : by_rule)
    parts.push_back(rule + (count == 1 ? " once" : " " + grouped(count) + " times"));
  return join(parts, ", ") + "; the report has examples";
}

Value tolerated_value(const std::vector<Tolerated>& all) { return JsonFields::encode(all); }

}  // namespace clew
