// A search on the page of a CI job.

#include "reports/exploration/exploration.h"
#include "reports/files/markdown_text.h"

namespace clew {

std::string exploration_markdown(const Exploration& it, const std::filesystem::path& folder) {
  constexpr std::size_t most_text = most_markdown * 3 / 4;  // The rest is for title and fences.
  const Headline top = exploration_headline(it);
  std::string text = exploration_text(it, folder);
  const bool is_cut = text.size() > most_text;
  if (is_cut) text.resize(text.rfind('\n', most_text) + 1);
  return "## " + literal(top.mark()) + " " + top.words + ": " + literal(exploration_title(it)) +
         "\n\n" + fenced(text) +
         (is_cut ? "\nThe rest was too long for this summary; report.html has it.\n" : "");
}

}  // namespace clew
