#include "reports/html/html.h"
#include "reports/results/recording.h"

namespace clew {

void html_diagram(Markup& page, const Diagram& diagram, const std::string& label) {
  page.open("figure", {{"class", "space-time"}});
  if (!diagram.svg.empty()) {
    open_scroll(page, label);
    page.open("div", {{"class", "broad"}}).raw(diagram.svg).close();
    // The style sheet shows it in place of the other.
    page.open("div", {{"class", "slim"}, {"hidden", "hidden"}}).raw(diagram.narrow_svg).close();
    page.close();
  }
  page.element("figcaption", diagram.caption).close();
}

void html_diagrams(Markup& page, const Recording& recording) {
  if (recording.diagrams.empty()) return;
  page.open("section", {{"id", "diagram"}}).element("h2", "What the nodes did");
  for (const Diagram& it : recording.diagrams) {
    const bool is_first = &it == &recording.diagrams.front();
    if (!is_first) page.open("details", {{"class", "data"}}).element("summary", it.title);
    html_diagram(page, it, "Diagram " + std::to_string(&it - recording.diagrams.data() + 1));
    if (!is_first) page.close();
  }
  page.close();
}

}  // namespace clew
