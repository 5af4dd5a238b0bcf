#include "checkers/formats/last_value.h"

#include <string>

namespace clew {
namespace {

struct WordSearch {
  std::string_view word;
  bool same = false;
  bool extended = false;  // By a longer value that begins with it.
  bool more_digits = false;

  void compare(std::string_view text) {
    same |= text == word;
    extended |= text.size() > word.size() && text.starts_with(word);
  }
  void visit(const Value& value) {
    if (value.is_list()) {
      for (const Value& item : value.as_list()) visit(item);
      return;
    }
    const std::string text = value.is_text() ? value.as_text() : to_text(value);
    compare(text);
    more_digits |= value.is_int() && text.size() > word.size();
  }
};

}  // namespace

LastValue classify_last_value(std::string_view word, const std::vector<Op>& earlier) {
  if (word.starts_with(':')) word.remove_prefix(1);
  WordSearch search{.word = word};
  for (const std::string_view known : {"nil", "true", "false"}) search.compare(known);
  bool counts = false;  // A counter's values are sums, which need not have occurred before.
  for (const Op& op : earlier) {
    if (op.process == nemesis_process) continue;
    search.visit(op.value);
    counts |= op.f == "add" || op.f == "increment" || op.f == "add-and-get";
  }
  if (counts && word != "0" && search.more_digits) return LastValue::ambiguous;
  if (!search.extended) return LastValue::whole;
  return search.same ? LastValue::ambiguous : LastValue::cut;
}

}  // namespace clew
