#pragma once

namespace clew {

// How the error of an operation begins that a node has referred to another one.
inline constexpr const char* redirected_to = "redirected to ";

}  // namespace clew
