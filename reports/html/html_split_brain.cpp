#include "reports/html/html_split_brain.h"

#include <algorithm>

#include "harness/util/nearest.h"
#include "reports/html/html.h"
#include "reports/html/svg.h"
#include "reports/results/node_parts.h"
#include "reports/results/reigns.h"
#include "reports/results/split_brain_text.h"
#include "reports/results/story.h"
#include "reports/wording.h"

namespace clew {
namespace {

class SplitFigure {
 public:
  SplitFigure(Markup& page, Nanos from, Nanos to)
      : page_(page),
        from_(std::max(from - (to - from) / 8, Nanos{0})),
        to_(std::max(to + (to - from) / 8, from_ + Nanos{1})) {}

  static constexpr double left = 112, right = 1000, row_height = 40;

  void begin_row(const std::string& name) {
    y_ += row_height;
    svg_text(page_, left - 12, y_ + 31, plain(name, 14), {"t", "end", 13});
    svg_line(page_, left, y_ + 27, right, y_ + 27, paint::grid);
  }
  // The label stands above the bar, which may be narrow.
  void bar(Nanos from, Nanos to, const Paint& colours, const std::string& label = "") {
    if (from > to_ || to < from_) return;
    svg_rect(page_, x(from), y_ + 20, std::max(x(to) - x(from), 2.0), 14, colours, 3);
    if (label.empty()) return;
    const double room = 7.0 * static_cast<double>(width(label));
    svg_text(page_, std::max(left, std::min(x(from), right - room)), y_ + 15, label,
             {"t", "start", 13});
  }
  void axis() {
    const auto seconds = [](Nanos time) { return std::chrono::duration<double>(time).count(); };
    const std::vector<double> marks = ticks(seconds(from_), seconds(to_), 8);
    for (const double mark : marks)
      svg_text(page_, x(std::chrono::round<Nanos>(std::chrono::duration<double>(mark))),
               y_ + row_height + 12,
               tick_label(mark, marks.size() > 1 ? marks[1] - marks[0] : 1, "s"),
               {"m", "middle", 11});
  }

 private:
  double x(Nanos time) const {
    return left + (right - left) *
                      static_cast<double>((std::clamp(time, from_, to_) - from_).count()) /
                      static_cast<double>((to_ - from_).count());
  }

  Markup& page_;
  const Nanos from_, to_;
  double y_ = -row_height;
};

}  // namespace

void html_split_brain(Markup& page, const Results& results, const RuledFinding& finding) {
  if (!finding.split_brain) return;
  const SplitBrain& split = *finding.split_brain;
  const std::vector<const FaultRecord*> faults = faults_of(results, finding);
  const FaultRecord* fault = faults.empty() ? nullptr : faults.front();
  page.element("p", split_brain_sentence(split), {{"id", "split-brain"}});
  page.open("figure");
  open_scroll(page, "The split brain");
  open_svg(page, SplitFigure::right + 24, (fault == nullptr ? 2 : 3) * SplitFigure::row_height + 18,
           "The split brain: " + split_brain_words(split));
  SplitFigure figure(page, std::min(split.from, fault == nullptr ? never : fault->applied),
                     split.to);
  if (fault != nullptr) {
    figure.begin_row("fault");
    figure.bar(fault->applied, fault->healed, fault_paint(fault->fault), fault_label(*fault));
  }
  for (const SplitBrain::Side* side : {&split.loser, &split.winner}) {
    figure.begin_row(side->nodes.size() == 1 ? node_label(results, side->nodes.front())
                                             : side_name(*side));
    for (const LeaderSpan& span : reigns(results, finding.group))
      if (contains(side->nodes, span.node)) figure.bar(span.from, span.to, paint::leader);
    figure.bar(split.from, split.to, paint::split,
               "acknowledged " + counted(side->acknowledged, "write") +
                   (side->lost == 0 ? "" : ", lost at least " + grouped(side->lost)));
  }
  figure.axis();
  page.close().close();
  page.element("figcaption",
               std::string("Red: both sides took writes.") +
                   (results.leaders.empty() ? "" : " Purple: the node was seen to lead."));
  page.close();
}

}  // namespace clew
