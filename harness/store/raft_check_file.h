#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>

#include "harness/raft_message.h"

namespace clew {

inline constexpr const char* raft_messages_checker = "raft-messages";

// raft-messages.jsonl: the result of the check of the Raft messages. They are too many to keep.
struct RaftCheck {
  std::string library{};  // Empty if none was recognized.
  std::uint64_t messages = 0, elections = 0;
  std::string why_incomplete{};  // Why later messages were not checked.
  std::optional<RaftViolation> violation{};
};

// Throws EnvironmentError.
void write_raft_check(const std::filesystem::path& run_folder, const RaftCheck& check);
// Nothing if the run had no such check. Throws UsageError for a damaged file.
std::optional<RaftCheck> read_raft_check(const std::filesystem::path& run_folder);

}  // namespace clew
