#include "harness/sim/intercept/call_names.h"

#include <map>

namespace clew::sim {

std::string call_name(long number) {
  static const std::map<long, const char*> names{
#include "call_names.inc"
  };
  const auto found = names.find(number);
  return found == names.end() ? "system call " + std::to_string(number) : found->second;
}

}  // namespace clew::sim
