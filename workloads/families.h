#pragma once

#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/verb.h"

namespace clew {

// Operations that the register workload can add to read, write and CAS: a word of --operations.
struct Family {
  std::string_view name;             // "ranges"
  std::string_view what;             // "prefix reads"
  std::vector<std::string> needs{};  // Client operations.
  std::vector<Verb> verbs{};         // In the history.

  bool is_edge_case() const;  // See harness/capabilities/edge_cases.h.
  bool is_supported(const std::vector<std::string>& client_operations) const;
};

std::span<const Family> families();

using Families = std::set<std::string_view>;  // By name.

// "ranges,deletes", "all" or "none". Throws UsageError.
Families parse_families(const std::string& text);
std::string families_text(const Families& chosen);

// Whether any of them has operations or keys of its own.
bool adds_operations(const Families& chosen);

// Whether any of them works on directories (checkers/models/directory.h).
bool uses_directories(const Families& chosen);

// Optional interface of a Workload whose adapt() translates its verbs into other operations.
class TranslatesVerbs {
 public:
  virtual ~TranslatesVerbs() = default;
  virtual std::vector<std::string> client_operations() const = 0;
};

}  // namespace clew
