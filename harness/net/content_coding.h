#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace clew {

// A body with the Content-Encoding gzip or deflate. Nothing if it is damaged, cut short, or longer
// than `limit` when unpacked.
std::optional<std::string> inflated(std::string_view body, std::size_t limit);

}  // namespace clew
