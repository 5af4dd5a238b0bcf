#pragma once

#include <memory>

#include "harness/client.h"

namespace clew {

// Translates operations on a directory, "dir7", into client operations on its keys, "dir7-a", or on
// their prefix, "dir7-". Operations on other keys pass unchanged.
std::unique_ptr<Client> with_directories(std::unique_ptr<Client> client, bool unusual_keys);

}  // namespace clew
