#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/secrets/references.h"
#include "harness/systems/described/description.h"

namespace clew {

// A description as it may be recorded and shown.
struct MaskedDescription {
  std::string text{};                           // The file, with references for its credentials.
  std::string summary{};                        // Empty if the file has none.
  std::map<std::string, std::string> values{};  // By option: its default, or its text as a flag.
  std::set<std::string> credential_options{};   // Those that feed a credential.
  std::vector<ReferenceUse> references{};       // In the original file, outside of [options].
};

MaskedDescription mask_description(const Description& what);

}  // namespace clew
