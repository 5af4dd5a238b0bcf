#include "harness/store/member_lists_file.h"

#include <algorithm>

#include "harness/io/atomic_file.h"
#include "harness/store/json_lines.h"

namespace clew {
namespace {

constexpr const char* member_lists_file = "member-lists.jsonl";

}  // namespace

bool are_equal_lists(const MemberLists& lists) {
  return std::ranges::all_of(
      lists, [&](const auto& each) { return each.second == lists.begin()->second; });
}

void write_member_lists(const std::filesystem::path& run_folder, const FinalMemberLists& seen) {
  std::string text;
  for (const auto& [node, members] : seen.lists)
    text += to_json(Value::object({{"from", seen.from.count()},
                                   {"to", seen.to.count()},
                                   {"node", node},
                                   {"members", members}})) +
            '\n';
  write_file_atomically(run_folder / member_lists_file, text);
}

std::optional<FinalMemberLists> read_member_lists(const std::filesystem::path& run_folder) {
  FinalMemberLists seen;
  read_json_lines(run_folder / member_lists_file, [&](const Value& line) {
    seen.from = Nanos(needed(line, "from", &Value::is_int).as_int());
    seen.to = Nanos(needed(line, "to", &Value::is_int).as_int());
    seen.lists[needed(line, "node", &Value::is_text).as_text()] =
        needed(line, "members", &Value::is_text).as_text();
  });
  return seen.lists.empty() ? std::nullopt : std::optional(seen);
}

}  // namespace clew
