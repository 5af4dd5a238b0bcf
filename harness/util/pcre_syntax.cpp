#include "harness/util/pcre_syntax.h"

#include <cctype>
#include <regex>
#include <stdexcept>
#include <vector>

namespace clew {
namespace {

class PatternRewriter {
 public:
  explicit PatternRewriter(std::string_view pattern) : rest_(pattern) {}

  std::string rewrite() && {
    for (bool is_repeated = false; !rest_.empty();) {
      const bool repeats = next_is_in("*+?{");
      if (repeats && is_repeated) out_.insert(atom_, "(?:") += ')';  // To PCRE2, a++ is possessive.
      repeats ? quantifier() : atom();
      is_repeated = repeats;
    }
    return std::move(out_);
  }

 private:
  bool next_is_in(std::string_view set) const {
    return !rest_.empty() && set.find(rest_.front()) != set.npos;
  }

  bool replace(std::string_view from, std::string_view to) {
    if (!rest_.starts_with(from)) return false;
    rest_.remove_prefix(from.size());
    out_ += to;
    return true;
  }
  bool keep(std::string_view text) { return replace(text, text); }
  void keep_one() { keep(rest_.substr(0, 1)); }

  bool number() {
    const std::string_view digits = rest_.substr(0, rest_.find_first_not_of("0123456789"));
    return !digits.empty() && keep(digits);
  }

  void quantifier() {
    if (keep("{")) {
      const bool has_minimum = number();
      if (keep(",")) number();
      if (!has_minimum || !keep("}"))
        throw std::invalid_argument("a { starts no count; write \\{ for the character");
    } else {
      keep_one();
    }
    keep("?");
  }

  void atom() {
    atom_ = out_.size();
    if (keep("(?:") || keep("(?=") || keep("(?!") || keep("(")) {
      if (next_is_in("?*")) throw std::invalid_argument("a group starts with (, (?:, (?= or (?!");
      groups_.push_back(atom_);
    } else if (!groups_.empty() && keep(")")) {
      atom_ = groups_.back();
      groups_.pop_back();
    } else if (keep("[")) {
      keep("^");
      while (!rest_.empty() && !keep("]")) class_member();
    } else {
      character();
    }
  }

  void class_member() {
    if (replace("[:w:]", "\\w") || replace("[:d:]", "\\d") || replace("[:s:]", "\\s")) return;
    if (const std::size_t end = rest_.find(":]"); rest_.starts_with("[:") && end != rest_.npos)
      return void(keep(rest_.substr(0, end + 2)));
    if (rest_.starts_with("[.") || rest_.starts_with("[=")) return collating_element();
    if (next_is_in("[:.=")) out_ += '\\';
    character();
  }

  // [.hyphen.] is that character, and [=a=] is that letter in either case.
  void collating_element() {
    const std::size_t end = rest_.find(std::string{rest_[1], ']'}, 2);
    const std::string_view name = end == rest_.npos ? "" : rest_.substr(2, end - 2);
    const std::string found =
        std::regex_traits<char>().lookup_collatename(name.begin(), name.end());
    if (found.empty()) throw std::invalid_argument("no character has the name after [. or [=");
    if (std::isalnum(found[0]) == 0) out_ += '\\';
    out_ += found;
    if (rest_[1] == '=' && std::isalpha(found[0]) != 0)
      out_ += static_cast<char>(found[0] ^ 'a' ^ 'A');
    rest_.remove_prefix(end + 2);
  }

  // An escaped letter without a meaning is that letter.
  void character() {
    if (replace("\\v", "\\x0b") || replace("\\0", "\\x00")) return;
    if (keep("\\") && !rest_.empty() && std::isalpha(static_cast<unsigned char>(rest_[0])) != 0 &&
        !next_is_in("bBcdDfnrsStuwWx"))
      out_.pop_back();
    keep_one();
  }

  std::string_view rest_;
  std::string out_{};
  std::size_t atom_ = 0;               // Where the last one starts in out_.
  std::vector<std::size_t> groups_{};  // Likewise, of those that are open.
};

}  // namespace

std::string to_pcre_syntax(std::string_view pattern) { return PatternRewriter(pattern).rewrite(); }

}  // namespace clew
