#include "reports/serve/skimmed_results.h"

#include <algorithm>
#include <array>
#include <string_view>

#include "harness/error.h"
#include "harness/util/exit_codes.h"

// clew writes each member on a line of its own, indented by its depth, and no JSON text has a line
// break. So a member can be passed over unparsed. A file in another layout loses nothing.

namespace clew {
namespace {

constexpr std::array<std::string_view, 10> bulky_members{
    R"( "groups": [)", R"( "verbs": [)",   R"( "by_function": {)", R"( "by_node": {)",
    R"( "errors": {)", R"( "claims": [)",  R"( "coverage": {)",    R"( "responses": [)",
    R"( "perf": {)",   R"( "recovery": {)"};
// Whether a violation is waived depends on these.
constexpr std::array<std::string_view, 2> members_for_waivers{R"( "faults": [)",
                                                              R"( "leaders": [)"};
constexpr std::string_view keys_of_checker = R"(   "keys": [)";

// The place of the bracket that closes the member which `line` opens; npos if there is none.
std::size_t end_of_member(std::string_view text, std::size_t from, std::string_view line) {
  const char bracket = line.back() == '[' ? ']' : '}';
  const std::string indent = "\n" + std::string(line.find('"'), ' ');
  std::size_t at = text.find(bracket, from);
  while (at != text.npos && !text.substr(0, at).ends_with(indent)) at = text.find(bracket, at + 1);
  return at;
}

void append_invalid_keys(std::string& out, std::string_view keys) {
  constexpr std::string_view invalid = "invalid\",\n", opening = "\n    {", closing = "\n    }";
  std::string_view separator;
  for (std::size_t at = keys.find(invalid); at != keys.npos; at = keys.find(invalid, at)) {
    const std::size_t begin = keys.rfind(opening, at), end = keys.find(closing, at);
    if (begin == keys.npos || end == keys.npos) return;
    at = end + closing.size();
    out.append(separator).append(keys.substr(begin, at - begin));
    separator = ",";
  }
}

std::string without_bulk(std::string_view text) {
  std::string out;
  bool is_violated = false, may_be_waived = false;
  for (std::size_t at = 0; at < text.size();) {
    std::size_t end = std::min(text.find('\n', at), text.size());
    const std::string_view line = text.substr(at, end - at);
    out += line;
    // With exit code 0 all is waived, and nothing is left to decide.
    is_violated = (is_violated || line == R"( "verdict": "invalid",)") && line != R"( "exit": 0,)";
    may_be_waived = may_be_waived || (is_violated && line == R"( "known_issues": [)");
    const bool is_bulk = (line.ends_with('[') || line.ends_with('{')) &&
                         (line == keys_of_checker || std::ranges::count(bulky_members, line) > 0 ||
                          (!may_be_waived && std::ranges::count(members_for_waivers, line) > 0));
    if (is_bulk) {
      const std::size_t begin = end;
      end = end_of_member(text, begin, line);
      if (end == text.npos) break;
      if (may_be_waived && line == keys_of_checker)
        append_invalid_keys(out, text.substr(begin, end - begin));
      at = end;
    } else {
      out += '\n';
      at = end + 1;
    }
  }
  return out;
}

}  // namespace

Results skimmed_results(const std::string& text) {
  try {
    return results_from_json(without_bulk(text));
  } catch (const UsageError&) {
    return results_from_json(text);  // Its error names the right byte.
  }
}

Digest skimmed_digest(const std::string& text) {
  const Results results = skimmed_results(text);
  Digest run = digest_of(results);
  run.sentence = results.sentence;  // Worded anew, it would lack the faults.
  if (results.exit_code == exit_valid && results.outcome == Outcome::invalid &&
      !results.known_issues.empty())
    run.above = {Standing::pass, "KNOWN ISSUES ONLY"};
  return run;
}

}  // namespace clew
