// Who led each group when, and which groups the faults have reached.

#include <algorithm>
#include <array>
#include <cmath>
#include <map>

#include "harness/util/text.h"
#include "reports/html/html.h"
#include "reports/html/svg.h"
#include "reports/results/group_text.h"
#include "reports/wording.h"

namespace clew {
namespace {

// Okabe and Ito's colours, which people who are colour-blind can tell apart. Red is for outages.
constexpr std::array<Paint, 7> leader_paints{{{"", "#0072b2", "none"},
                                              {"", "#e69f00", "none"},
                                              {"", "#009e73", "none"},
                                              {"", "#cc79a7", "none"},
                                              {"", "#56b4e9", "none"},
                                              {"", "#f0e442", "none"},
                                              {"", "#999999", "none"}}};

// A row for each group, in the colour of its leader. Rows get thinner as there are more.
class GroupChart {
 public:
  GroupChart(Markup& page, const Results& results) : page_(page), results_(results) {
    for (const LeaderSpan& span : results.leaders) {
      end_ = std::max(end_, span.to);
      spans_[span.group].push_back(&span);
    }
  }

  void draw() {
    const double bottom = top + row_ * static_cast<double>(rows_);
    open_svg(page_, left + plot + 20, bottom + 28,
             "The leaders of " + counted(rows_, "group") + " over time");
    draw_legend();
    for (std::size_t row = 0; row < rows_; ++row) draw_row(row);
    const double seconds = std::chrono::duration<double>(end_).count();
    const std::vector<double> marks = ticks(0, seconds, 8);
    for (const double mark : marks)
      svg_text(page_, left + plot * mark / seconds, bottom + 17,
               tick_label(mark, marks.size() > 1 ? marks[1] - marks[0] : 1, "s"),
               {"m", "middle", 11});
    page_.close();
  }
  std::size_t rows() const { return rows_; }

 private:
  static constexpr double left = 104, plot = 976, top = 28, label_height = 13;
  static constexpr std::size_t most_rows = 512;

  double x(Nanos time) const {
    return left +
           plot * std::clamp(static_cast<double>(time.count()) / static_cast<double>(end_.count()),
                             0.0, 1.0);
  }
  const Paint& paint_of(const std::string& node) const {
    const auto place = std::ranges::find(results_.nodes, node) - results_.nodes.begin();
    return leader_paints.at(static_cast<std::size_t>(place) % leader_paints.size());
  }

  void draw_legend() {
    constexpr std::size_t most_named = 14;
    double at = left;
    for (std::size_t i = 0; i < std::min(results_.nodes.size(), most_named); ++i, at += 64) {
      svg_rect(page_, at, 6, 12, 12, paint_of(results_.nodes[i]), 2);
      svg_text(page_, at + 16, 16, plain(results_.nodes[i], 6));
    }
  }

  void draw_row(std::size_t row) {
    const GroupSummary& group = results_.groups[row];
    const double y = top + row_ * static_cast<double>(row), height = row_ - (row_ > 3 ? 1 : 0);
    page_.open("g").element("title", "group " + plain(group.name, 60));
    // Spans of one leader that the chart could not tell apart are one bar.
    const std::vector<const LeaderSpan*>& spans = spans_[group.name];
    for (auto it = spans.begin(); it != spans.end();) {
      const LeaderSpan& first = **it;
      Nanos to = first.to;
      for (; it != spans.end() && (*it)->node == first.node &&
             (*it == &first || x((*it)->from) < x(to) + 2);
           ++it)
        to = std::max(to, (*it)->to);
      svg_rect(page_, x(first.from), y, std::max(x(to) - x(first.from), 1.0), height,
               paint_of(first.node));
    }
    if (group.longest_outage >= std::chrono::seconds(10))
      svg_rect(page_, x(group.outage_from), y + height / 4,
               x(group.outage_from + group.longest_outage) - x(group.outage_from), height / 2,
               paint::bad);
    page_.close();
    const auto labelled_every = static_cast<std::size_t>(std::ceil(label_height / row_));
    const double middle = y + height / 2 + 4;
    if (row % labelled_every == 0)
      svg_text(page_, left - 18, middle, plain(group.name, 11), {"t", "end", 11});
    for (const RuledFinding& finding : results_.findings)
      if (finding.group == group.name && finding.at != never) {
        svg_text(page_, left - 9, middle, "✗", {"r", "middle", 12});
        svg_line(page_, x(finding.at), y - 3, x(finding.at), y + height + 3, paint::split, 2);
        break;
      }
  }

  Markup& page_;
  const Results& results_;
  const std::size_t rows_ = std::min(results_.groups.size(), most_rows);
  const double row_ = std::clamp(std::floor(520 / static_cast<double>(rows_)), 2.0, 16.0);
  Nanos end_{1};
  std::map<std::string, std::vector<const LeaderSpan*>> spans_{};
};

void group_table(Markup& page, const Results& results) {
  page.open("details").element("summary", "Each group");
  open_table(page, "Groups",
             {"group", "replicas", "#keys", "#faults aimed at it", "#faults on its leader",
              "#leader changes", "#longest outage"});
  for (const GroupSummary& group : results.groups) {
    page.open("tr");
    cell(page, plain(group.name, 60));
    cell(page, group.replicas.empty() ? "not known" : plain(join(group.replicas, ", "), 200));
    for (const std::uint64_t count : {group.keys, group.aimed, group.leader_hits,
                                      static_cast<std::uint64_t>(group.leader_changes)})
      cell(page, grouped(count), "num");
    cell(page, group.longest_outage > Nanos{0} ? format_duration(group.longest_outage) : "–",
         "num");
    page.close();
  }
  close_table(page);
  page.close();
}

}  // namespace

void html_groups(Markup& page, const Results& results) {
  if (results.groups.empty()) return;
  page.open("section", {{"id", "groups"}}).element("h2", "Groups");
  std::vector<std::string> spared;
  for (const GroupSummary& group : results.groups)
    if (group.leader_hits == 0) spared.push_back(group.name);
  page.element("p", capitalized(groups_line(results)) + "." +
                        (spared.empty() ? ""
                                        : " No fault hit the leader of " +
                                              plain(join(spared, ", "), 600) + "."));
  page.open("figure");
  open_scroll(page, "The leaders of the groups over time");
  GroupChart chart(page, results);
  chart.draw();
  page.close();
  page.element(
      "figcaption",
      std::string(
          "Each row is a group, in the colour of the node that was seen to lead it. A red line is "
          "its longest outage, if that took 10 s or more. ✗ marks a group with a finding.") +
          (chart.rows() < results.groups.size()
               ? " Only the first " + grouped(chart.rows()) + " are drawn."
               : ""));
  page.close();
  group_table(page, results);
  page.close();
}

}  // namespace clew
