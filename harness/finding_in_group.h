#pragma once

#include <string>

#include "harness/known_issue.h"

namespace clew {

// For matching only: a known issue may end its fingerprint with "@GROUP". A stored fingerprint has
// no group, since the same cause in another group is the same bug.
inline FindingSignature in_group(FindingSignature finding, const std::string& group) {
  if (!group.empty()) finding.fingerprint += "@" + group;
  return finding;
}

}  // namespace clew
