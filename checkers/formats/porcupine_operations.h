#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/formats/import.h"
#include "checkers/formats/porcupine_fields.h"

namespace clew {

// Porcupine's Operation as Go's encoding/json writes it, with its call and return in one object.
// docs/reference/formats.md says which inputs and outputs are understood.
class PorcupineOperations {
 public:
  explicit PorcupineOperations(PorcupineFields fields) : fields_(std::move(fields)) {}

  bool is_one(std::string_view json) const;

  bool empty() const { return calls_.empty() && refusal_.empty(); }
  void add(std::string_view json, std::size_t line);
  void move_into(Imported& imported);  // Throws UsageError.

 private:
  struct Call {
    Op invocation{}, completion{};
    std::uint32_t line = 0;
  };

  using Part = PorcupineFields::Part;

  Call read(const Value& record);
  Op read_input(const Value& input);
  void read_output(const Value* output, Op& completion);
  void refuse_unknown_fields(Part part, const Value& object) const;
  bool separate_clients();

  PorcupineFields fields_;
  std::string
      refusal_{};  // The first. It waits for the proposal of a mapping, which needs all lines.
  std::vector<Call> calls_{};
  std::map<std::string, std::size_t> unknown_{};  // Members.
  bool has_numbered_functions_ = false;
};

}  // namespace clew
