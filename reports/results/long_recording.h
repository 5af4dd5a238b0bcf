#pragma once

#include <cstddef>

#include "harness/io/ordered_events.h"
#include "reports/results/recording.h"

namespace clew {

// make_recording() for a history that is too long for memory. The disturbances are those of all
// operations; about `listed` are listed, around the first finding or else the first fault. Throws
// NotStreamable.
Recording make_long_recording(const EventFile& file, const Results& results, Detail detail,
                              std::size_t listed = 100'000);

}  // namespace clew
