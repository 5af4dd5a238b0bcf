#pragma once

#include <string>
#include <string_view>

namespace clew {

// Tells whether a secret has changed, and may be stored: it depends on a random key that stays in
// the user's cache. Another machine so gets another digest.
std::string secret_digest(std::string_view secret);

}  // namespace clew
