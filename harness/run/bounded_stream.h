#pragma once

#include <cstddef>
#include <functional>
#include <memory>

#include "checkers/stream.h"

namespace clew {

// A stream keeps a little of each key for ever. This one starts a new stream, by `make`, for each
// `keys` new keys, and keeps the first and the last two. It ignores the operations on older keys,
// which the check of the whole history covers; its outcome is then unknown at best. A directory
// counts as 16 keys.
std::unique_ptr<Stream> with_bounded_keys(std::function<std::unique_ptr<Stream>()> make,
                                          std::size_t keys = 2048);

}  // namespace clew
