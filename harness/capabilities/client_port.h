#pragma once

#include <cstdint>

namespace clew {

// For a System whose nodes serve clients on one known port.
class HasClientPort {
 public:
  virtual ~HasClientPort() = default;
  virtual std::uint16_t client_port() const = 0;  // 0: it is not known.
};

}  // namespace clew
