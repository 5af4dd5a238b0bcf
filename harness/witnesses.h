#pragma once

#include <cstddef>

namespace clew {

// For a System in which some nodes only vote, and never serve a client.
class HasWitnesses {
 public:
  virtual ~HasWitnesses() = default;
  virtual std::size_t witnesses() const = 0;
};

}  // namespace clew
