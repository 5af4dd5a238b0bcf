#include "harness/systems/log_fields.h"

#include "harness/error.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"

namespace clew {
namespace {

// Only the fields capture.
std::string with_groups(std::string_view pattern, std::vector<std::string>& names) {
  std::string out;
  for (bool in_class = false; !pattern.empty();) {
    std::size_t length = pattern.front() == '\\' ? std::min<std::size_t>(2, pattern.size()) : 1;
    const std::string name(pattern.substr(1, pattern.find('}') - 1));
    if (pattern.front() == '{' && pattern.size() > name.size() + 1 &&
        contains({"term", "index", "candidate", "group"}, name)) {
      out += name == "term" || name == "index" ? "([0-9]{1,18})" : R"(([^\s,'"]+))";
      length = names.emplace_back(name).size() + 2;
    } else {
      out += pattern.substr(0, length);
      if (!in_class && pattern.starts_with('(') && !pattern.starts_with("(?")) out += "?:";
      in_class = in_class ? !pattern.starts_with(']') : pattern.starts_with('[');
    }
    pattern.remove_prefix(length);
  }
  return out;
}

}  // namespace

LogFields::LogFields(const std::string& pattern, const std::vector<std::string>& needed,
                     const std::string& where)
    : regex_(with_groups(pattern, names_), where) {
  for (const std::string& name : needed)
    if (!contains(names_, name))
      throw UsageError(where + ": write {" + name + "} where the line has the " + name);
}

std::optional<LogFields::Values> LogFields::match(std::string_view line) const {
  const auto groups = regex_.groups(line);
  if (!groups) return std::nullopt;
  Values values;
  for (std::size_t i = 0; i < std::min(names_.size(), groups->size()); ++i)
    if (!(*groups)[i].empty()) values[names_[i]] = (*groups)[i];
  // An alternative that lacks a field is no match.
  for (const std::string& name : names_)
    if (!values.contains(name)) return std::nullopt;
  return values;
}

std::string group_regex(const std::string& pattern) {
  std::vector<std::string> names;
  const std::string regex = with_groups(pattern, names);
  return names == std::vector<std::string>{"group"} ? regex : "";
}

void each_new_line(const Machine& machine, const std::string& service, std::uint64_t& offset,
                   const std::function<void(std::string_view)>& visit) {
  constexpr std::size_t chunk_size = 1U << 18U, longest_line = 4096;
  const std::string file = Machine::log_of(service);
  for (const std::uint64_t size = machine.size_of(file); offset < size;) {
    const std::string chunk =
        machine.read(file, offset, std::min<std::uint64_t>(chunk_size, size - offset));
    std::size_t begin = 0;
    for (std::size_t end = chunk.find('\n'); end != std::string::npos;
         end = chunk.find('\n', begin)) {
      visit(std::string_view(chunk).substr(begin, std::min(end - begin, longest_line)));
      begin = end + 1;
    }
    if (begin == 0 && chunk.size() < chunk_size) return;
    offset += begin == 0 ? chunk_size : begin;
  }
}

}  // namespace clew
