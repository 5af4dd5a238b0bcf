#include "harness/fault_uses.h"

#include <map>

#include "harness/nemesis.h"

namespace clew {
namespace {

// Filled before main() and only read after that.
auto& declared_uses() {
  static std::map<std::string_view, FaultUses (*)(const FaultRecord&)> by_fault;
  return by_fault;
}

}  // namespace

FaultUses uses_of(const FaultRecord& record) {
  const auto found = declared_uses().find(record.fault);
  return found == declared_uses().end() ? FaultUses{} : found->second(record);
}

void declare_uses(std::string_view fault, FaultUses (*uses)(const FaultRecord&)) {
  declared_uses().emplace(fault, uses);
}

}  // namespace clew
