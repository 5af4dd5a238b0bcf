#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <string>

#include "harness/clock.h"

namespace clew {

// By node, the members that it lists: "n1=8e9e, n2=91bc (learner)".
using MemberLists = std::map<std::string, std::string>;

bool are_equal_lists(const MemberLists& lists);

// member-lists.jsonl: the nodes' last responses at the end of a run, and how long they were asked.
struct FinalMemberLists {
  Nanos from{}, to{};
  MemberLists lists{};
};

// Throws EnvironmentError.
void write_member_lists(const std::filesystem::path& run_folder, const FinalMemberLists& seen);
// Nothing if the nodes were not asked. Throws UsageError for a damaged file.
std::optional<FinalMemberLists> read_member_lists(const std::filesystem::path& run_folder);

}  // namespace clew
