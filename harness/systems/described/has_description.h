#pragma once

#include <string>

namespace clew {

// Optional interface of a System that a TOML file defines.
class HasDescription {
 public:
  virtual ~HasDescription() = default;
  // Throws if a program that the file names is missing. Starts nothing.
  virtual void need_programs() const = 0;
  // Where the file defines one of its operations: "my.toml:12".
  virtual std::string place_of(const std::string& operation) const = 0;
};

}  // namespace clew
