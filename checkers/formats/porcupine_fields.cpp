#include "checkers/formats/porcupine_fields.h"

#include <algorithm>
#include <array>
#include <vector>

#include "checkers/formats/words.h"
#include "harness/error.h"
#include "harness/util/excerpt.h"
#include "harness/util/text.h"

namespace clew {
namespace {

using GoPart = PorcupineFields::Part;

// The lists have a space around each name.
struct GoRole {
  GoPart part;
  std::string_view role;
  std::string_view usual{};   // These names need no mapping.
  std::string_view likely{};  // These are proposed.
};
constexpr std::array<GoRole, 19> go_roles{{
    {GoPart::record, "input", " input "},
    {GoPart::record, "output", " output "},
    {GoPart::record, "call", " call "},
    {GoPart::record, "return", " return "},
    {GoPart::record, "client", " clientid client_id client "},
    {GoPart::record, "ignore"},
    {GoPart::input, "op", " op ", " kind type optype op_type operation method cmd command action "},
    {GoPart::input, "key", " key ", " k name path "},
    {GoPart::input, "value", " value ", " val v data arg new newvalue new_value to "},
    {GoPart::input, "expected", "", " expected expect old oldvalue old_value from prev "},
    {GoPart::input, "ignore", "", " id seq client clientid client_id node "},
    {GoPart::output, "value", " value ", " val v data result "},
    {GoPart::output, "found", " found ", " exists present "},
    {GoPart::output, "ok", " ok ", " success succeeded "},
    {GoPart::output, "applied", "", " applied "},
    {GoPart::output, "swapped", "", " swapped "},
    {GoPart::output, "unknown", " unknown ", " timeout timedout timed_out indeterminate "},
    {GoPart::output, "error", "", " error err "},
    {GoPart::output, "ignore", "", " key node "},
}};
constexpr std::array<std::string_view, 3> go_prefixes{"", "Input.", "Output."};

bool is_listed(std::string_view list, std::string_view name) {
  for (std::size_t at = 1, end = 0; at < list.size(); at = end + 1) {
    end = list.find(' ', at);
    if (same_word(name, list.substr(at, end - at))) return true;
  }
  return false;
}

std::string_view prefix_of(GoPart part) { return go_prefixes.at(static_cast<std::size_t>(part)); }

std::string text_of_op(const Value& op) { return op.is_text() ? op.as_text() : to_json(op); }

void need_role(const std::string& entry, GoPart part, const std::string& role) {
  std::vector<std::string> roles;
  for (const GoRole& known : go_roles)
    if (known.part == part) roles.emplace_back(known.role);
  if (std::ranges::count(roles, role) == 0)
    throw UsageError(
        "--fields: in '" + excerpt(entry) + "', the role must be one of " + join(roles, ", ") +
        (part == GoPart::record ? "; other names begin with Input., Output. or Op." : ""));
}

std::string likely_function(const std::string& op, bool has_argument, bool is_first_write) {
  if (is_listed(" set store update ", op)) return "put";
  if (is_listed(" del remove ", op)) return "delete";
  if (is_listed(" compareandswap compare_and_swap compareandset swap ", op)) return "cas";
  if (!has_argument) return "get";
  return is_first_write ? "put" : "?";
}

}  // namespace

bool is_go_zero(const Value& value) {
  return value.is_nil() || value == Value("") || value == Value(0) || value == Value(false);
}

std::optional<std::string> numbered_function(const Value& op, const Value& argument) {
  if (op == Value(0) && is_go_zero(argument)) return "get";
  if (op == Value(1) && !is_go_zero(argument)) return "put";
  if (op == Value(2) && !is_go_zero(argument)) return "append";
  return std::nullopt;
}

PorcupineFields::PorcupineFields(std::string_view mapping) : given_(mapping) {
  if (mapping.empty()) return;
  for (std::string entry : split_by(mapping, ",")) {
    std::erase(entry, ' ');
    const std::vector<std::string> sides = split_by(ascii_lower(entry), "=");
    if (sides.size() != 2 || sides[0].empty() || sides[1].empty())
      throw UsageError("--fields: '" + excerpt(entry) +
                       "' is not NAME=ROLE; write it like Input.Kind=op,Op.0=put");
    const std::string &name = sides[0], &role = sides[1];
    if (name.starts_with("op.")) {
      if (role == "?")
        throw UsageError("--fields: in '" + excerpt(entry) + "', replace ? by an operation");
      functions_[name.substr(3)] = role;
      continue;
    }
    const Part part = name.starts_with("input.")    ? Part::input
                      : name.starts_with("output.") ? Part::output
                                                    : Part::record;
    need_role(entry, part, role);
    if (role != "ignore" && maps(part, role))
      throw UsageError("--fields: in '" + excerpt(entry) + "', another field has that role");
    roles_[{part, name.substr(prefix_of(part).size())}] = role;
  }
}

bool PorcupineFields::is_given(Part part, std::string_view name) const {
  return roles_.contains({part, ascii_lower(name)});
}

bool PorcupineFields::maps(Part part, std::string_view role) const {
  return std::ranges::any_of(
      roles_, [&](const auto& entry) { return entry.first.first == part && entry.second == role; });
}

std::string_view PorcupineFields::role_of(Part part, std::string_view name) const {
  const auto usual = std::ranges::find_if(go_roles, [&](const GoRole& role) {
    return role.part == part && is_listed(role.usual, name);
  });
  std::string_view found = usual == go_roles.end() ? "" : usual->role;
  for (const auto& [field, role] : roles_) {
    if (field.first == part && same_word(name, field.second)) return role;
    if (field.first == part && role == found) found = "";  // Another field has taken it.
  }
  return found;
}

const Value* PorcupineFields::find(Part part, const Value& object, std::string_view role) const {
  if (object.is_object())
    for (const auto& [name, value] : object.as_object())
      if (role_of(part, name) == role) return &value;
  return nullptr;
}

Value PorcupineFields::get(Part part, const Value& object, std::string_view role) const {
  const Value* found = find(part, object, role);
  return found == nullptr ? Value() : *found;
}

std::optional<std::string> PorcupineFields::function(const Value& op) const {
  std::string name = ascii_lower(text_of_op(op));
  if (const auto mapped = functions_.find(name); mapped != functions_.end()) return mapped->second;
  if (is_listed(" get put append delete read write cas ", name)) return name;
  return std::nullopt;
}

std::string_view PorcupineFields::guess(Part part, std::string_view name) const {
  if (const std::string_view role = role_of(part, name); !role.empty()) return role;
  const auto likely = std::ranges::find_if(go_roles, [&](const GoRole& role) {
    return role.part == part && is_listed(role.likely, name);
  });
  return likely == go_roles.end() ? "?" : likely->role;
}

void PorcupineFields::survey(const Value& record) {
  constexpr std::size_t max_listed = 16;
  Value op, argument;
  for (const Part part : {Part::input, Part::output}) {
    const Value* object = find(Part::record, record, part == Part::input ? "input" : "output");
    if (object == nullptr || !object->is_object()) continue;
    for (const auto& [name, value] : object->as_object()) {
      const std::string_view role = guess(part, name);
      if (part == Part::input && role == "op") op = value;
      if (part == Part::input && role == "value") argument = value;
      const bool is_clear = role_of(part, name).empty()
                                ? value.is_nil() || value == Value("")
                                : role != "ok" || value == Value(true) || is_given(part, name);
      if (!is_clear && unmapped_.size() < max_listed) unmapped_.emplace(part, name);
    }
  }
  if (op.is_nil() || function(op) || unmapped_ops_.size() == max_listed) return;
  unmapped_ops_[text_of_op(op)] |= !is_go_zero(argument);
  has_odd_ops_ |= maps_functions() || !numbered_function(op, argument);
}

std::string PorcupineFields::proposal() const {
  std::vector<std::string> entries;
  entries.reserve(unmapped_.size());
  for (const auto& [part, name] : unmapped_)
    entries.push_back(std::string(prefix_of(part)) + excerpt(name, 40) + "=" +
                      std::string(guess(part, name)));
  std::set<std::string> taken;
  for (const auto& [op, has_argument] : unmapped_ops_) {
    if (!has_odd_ops_) break;
    std::string f = likely_function(op, has_argument, !taken.contains("put"));
    if (!taken.insert(f).second) f = "?";
    entries.push_back("Op." + excerpt(op, 40) + "=" + f);
  }
  if (!entries.empty() && !given_.empty()) entries.insert(entries.begin(), given_);
  return join(entries, ",");
}

}  // namespace clew
