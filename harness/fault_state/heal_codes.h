#pragma once

namespace clew {

// Values of FaultRecord::heal_code that an oracle reads.

// The leader responded to a membership change, and then to none for as long as the fault lasted.
inline constexpr const char* change_unanswered = "change-unanswered";

}  // namespace clew
