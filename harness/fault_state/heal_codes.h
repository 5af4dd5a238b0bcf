#pragma once

namespace clew {

// Values of FaultRecord::heal_code that an oracle reads.

// The leader responded to a membership change, and then to none for as long as the fault lasted.
inline constexpr const char* change_unanswered = "change-unanswered";

// What the member lists showed after a request for a removal.
inline constexpr const char* members_removed = "members-removed";
inline constexpr const char* members_kept = "members-kept";

}  // namespace clew
