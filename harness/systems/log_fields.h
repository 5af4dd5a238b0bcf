#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/machine.h"
#include "harness/regex.h"

namespace clew {

// A regular expression for a log line, with fields: "voted for {candidate} in term {term}". {term}
// and {index} match a number; {candidate} and {group} match a word.
class LogFields {
 public:
  using Values = std::map<std::string, std::string>;

  // It must have the fields `needed`, and may have {group}. Throws UsageError, which begins with
  // `where`.
  LogFields(const std::string& pattern, const std::vector<std::string>& needed,
            const std::string& where);
  std::optional<Values> match(std::string_view line) const;

 private:
  std::vector<std::string> names_{};  // In the order of their groups.
  Regex regex_;
};

// The regular expression of a pattern whose only field is {group}. That is what it captures.
std::string group_regex(const std::string& pattern);

// Visits each whole line of a service's log after `offset`, and moves that on. Of a long line it
// gives the start, as a regular expression needs stack for each byte.
void each_new_line(const Machine& machine, const std::string& service, std::uint64_t& offset,
                   const std::function<void(std::string_view)>& visit);

}  // namespace clew
