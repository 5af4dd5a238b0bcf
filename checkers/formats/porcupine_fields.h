#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "harness/value.h"

namespace clew {

// What the fields of Porcupine's operations mean. Each user defines Input and Output anew, so
// --fields maps their names to roles, and the values of the role `op` to operations.
class PorcupineFields {
 public:
  enum class Part : std::uint8_t { record, input, output };

  PorcupineFields() = default;
  // "Input.Kind=op,Op.0=put". Throws UsageError.
  explicit PorcupineFields(std::string_view mapping);

  bool empty() const { return given_.empty(); }
  bool is_given(Part part, std::string_view name) const;
  bool maps(Part part, std::string_view role) const;
  // Empty if it has none.
  std::string_view role_of(Part part, std::string_view name) const;
  // Null if `object` has no field with the role.
  const Value* find(Part part, const Value& object, std::string_view role) const;
  Value get(Part part, const Value& object, std::string_view role) const;
  // The operation that the mapping gives this value of `op`, or that it names itself.
  std::optional<std::string> function(const Value& op) const;
  bool maps_functions() const { return !functions_.empty(); }

  // Remembers what a record has that needs a mapping.
  void survey(const Value& record);
  // The mapping with guesses for the rest, and ? where there is none. Empty if nothing is missing.
  std::string proposal() const;

 private:
  using Field = std::pair<Part, std::string>;

  std::string_view guess(Part part, std::string_view name) const;

  std::string given_;
  std::map<Field, std::string> roles_;            // Names are in lower case.
  std::map<std::string, std::string> functions_;  // Likewise.
  std::set<Field> unmapped_;
  std::map<std::string, bool> unmapped_ops_;  // Whether one of them has an argument.
  bool has_odd_ops_ = false;                  // They are not Porcupine's own 0, 1 and 2.
};

bool is_go_zero(const Value& value);
// 0 is get, 1 put and 2 append in Porcupine's own tests. Nothing if the argument contradicts that.
std::optional<std::string> numbered_function(const Value& op, const Value& argument);

}  // namespace clew
