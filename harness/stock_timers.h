#pragma once

#include <map>
#include <string>

namespace clew {

// Optional interface: systems whose timers clew shortens, so that a real minute has many elections.
class HasStockTimers {
 public:
  virtual ~HasStockTimers() = default;
  // By option of the system: the value that its servers ship with. The simulator uses these.
  virtual std::map<std::string, std::string> stock_timers() const = 0;
};

}  // namespace clew
