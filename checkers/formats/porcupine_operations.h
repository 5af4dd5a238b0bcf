#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/formats/import.h"

namespace clew {

// Porcupine's Operation as Go's encoding/json writes it, with its call and return in one object.
// docs/reference/formats.md says which inputs and outputs are understood.
class PorcupineOperations {
 public:
  static bool is_one(std::string_view json);

  bool empty() const { return calls_.empty(); }
  void add(std::string_view json, std::size_t line);  // Throws UsageError.
  void move_into(Imported& imported);

 private:
  struct Call {
    Op invocation{}, completion{};
    std::uint32_t line = 0;
  };

  Call read(const Value& record);
  bool separate_clients();

  std::vector<Call> calls_{};
  std::map<std::string, std::size_t> unknown_{};  // Members.
  bool has_numbered_functions_ = false;
};

}  // namespace clew
