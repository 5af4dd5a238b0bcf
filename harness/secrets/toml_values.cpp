#include "harness/secrets/toml_values.h"

#define TOML_EXCEPTIONS 1
#define TOML_HEADER_ONLY 0
#include <toml++/toml.h>

#include <algorithm>
#include <boost/locale/utf.hpp>
#include <string_view>

#include "harness/error.h"
#include "harness/secrets/masker.h"
#include "harness/value.h"

namespace clew {
namespace {

// Columns count code points, from 1.
std::size_t offset_in_toml(std::string_view file, const toml::source_position& position) {
  std::size_t at = file.starts_with("\xEF\xBB\xBF") ? 3 : 0;
  for (std::size_t line = 1; line < position.line; ++line) at = file.find('\n', at) + 1;
  for (std::size_t column = 1; column < position.column; ++column) do
      ++at;
    while (at < file.size() && boost::locale::utf::utf_traits<char>::is_trail(file[at]));
  return at;
}

std::size_t end_of_toml_value(std::string_view file, std::size_t begin) {
  const char quote = file.at(begin);
  if (quote != '"' && quote != '\'')
    return std::min(file.find_first_of(" \t\r\n,]}#", begin), file.size());
  const std::string triple(3, quote);
  const std::string closing = file.substr(begin).starts_with(triple) ? triple : triple.substr(2);
  std::size_t at = begin + closing.size();
  while (at < file.size() && !file.substr(at).starts_with(closing))
    at += quote == '"' && file[at] == '\\' ? 2U : 1U;
  // A multi-line string may end in quotes of its own.
  return std::min(file.find_first_not_of(quote, at), file.size());
}

// `place` has the keys of `node` and the values before it.
void collect_toml_values(std::string_view file, const toml::node& node, TomlValue place,
                         std::vector<TomlValue>& values) {
  if (const toml::table* table = node.as_table()) {
    for (const auto& [key, member] : *table) {
      TomlValue inner{.keys = place.keys};
      inner.keys.emplace_back(key.str());
      collect_toml_values(file, member, std::move(inner), values);
    }
  } else if (const toml::array* list = node.as_array()) {
    for (const toml::node& item : *list) {
      collect_toml_values(file, item, place, values);
      if (item.is_string()) place.earlier.push_back(values.back().text);
    }
  } else if (node.is_string() || node.is_integer()) {
    place.text =
        node.is_string() ? node.as_string()->get() : std::to_string(node.as_integer()->get());
    place.line = static_cast<int>(node.source().begin.line);
    place.begin = offset_in_toml(file, node.source().begin);
    place.end = end_of_toml_value(file, place.begin);
    values.push_back(std::move(place));
  }
}

// What lies between two values: keys, punctuation and comments.
std::string masked_toml_gap(std::string_view gap) {
  std::string out;
  while (!gap.empty()) {
    const char first = gap.front();
    std::size_t length = 1;
    if (first == '"' || first == '\'') length = end_of_toml_value(gap, 0);
    if (first == '#') length = std::min(gap.find_first_of("\r\n"), gap.size());
    out += first == '#' ? "#" + masked_comment(gap.substr(1, length - 1))
                        : std::string(gap.substr(0, length));
    gap.remove_prefix(length);
  }
  return out;
}

}  // namespace

std::vector<TomlValue> toml_values(const std::string& file) {
  std::vector<TomlValue> values;
  collect_toml_values(file, toml::parse(file), {}, values);
  std::sort(values.begin(), values.end(),
            [](const TomlValue& a, const TomlValue& b) { return a.begin < b.begin; });
  return values;
}

std::string masked_toml(const std::string& file, const std::vector<TomlValue>& values) {
  const std::vector<TomlValue> written = toml_values(file);
  std::string out;
  std::size_t done = 0;
  for (std::size_t i = 0; i < written.size(); ++i) {
    const TomlValue& value = values.at(i);
    out += masked_toml_gap(std::string_view(file).substr(done, value.begin - done));
    if (value.text == written[i].text)
      out.append(file, value.begin, value.end - value.begin);
    else
      append_json_string(out, value.text);
    done = value.end;
  }
  out += masked_toml_gap(std::string_view(file).substr(done));
  // A value that was not replaced would be a leak.
  const std::vector<TomlValue> result = toml_values(out);
  if (!std::equal(result.begin(), result.end(), values.begin(), values.end(),
                  [](const TomlValue& a, const TomlValue& b) { return a.text == b.text; }))
    throw HarnessError("cannot mask the credentials of a TOML file");
  return out;
}

}  // namespace clew
