#include "harness/checks/replicas/key_ledger.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <string_view>
#include <utility>

namespace clew {
namespace {

constexpr std::string_view register_prefixes = "kcg";

struct RegisterName {
  std::size_t family = 0;
  std::uint64_t number = 0;
};

std::optional<RegisterName> parse_register_name(const std::string& key) {
  if (key.size() < 2 || (key.size() > 2 && key[1] == '0')) return std::nullopt;
  RegisterName name{.family = register_prefixes.find(key[0])};
  if (name.family == std::string_view::npos) return std::nullopt;
  const char* const end = key.data() + key.size();
  const auto [rest, error] = std::from_chars(key.data() + 1, end, name.number);
  return error == std::errc{} && rest == end ? std::optional(name) : std::nullopt;
}

std::optional<Value> value_written_by(const Op& op) {
  if (op.f == "write") return op.value;
  if (op.f == "delete") return Value();
  if (op.f == "cas" && op.value.is_list() && op.value.as_list().size() == 2)
    return op.value.as_list()[1];
  return std::nullopt;
}

}  // namespace

void KeyLedger::see(const Op& op) {
  if (op.process < 0) return;
  const std::lock_guard lock(mutex_);
  last_event_ = std::max(last_event_, op.time);
  if (op.f == "read") return;
  const auto name = parse_register_name(op.key);
  if (!name) return;
  Family& family = families_.at(name->family);
  if (name->number < family.first_tracked) return;
  ++position_;
  Register& target = family.registers[name->number];
  if (op.kind == Kind::invoke) {
    invoke(target, op);
  } else {
    complete(target, op);
  }
  if (family.registers.size() > max_keys) {
    family.first_tracked = family.registers.begin()->first + 1;
    family.registers.erase(family.registers.begin());
  }
}

void KeyLedger::invoke(Register& target, const Op& op) const {
  target.written = position_;
  std::optional<Value> value = value_written_by(op);
  if (!value || target.candidates.size() >= max_candidates) {
    target.candidates.clear();
  } else if (!target.candidates.empty()) {
    target.candidates.push_back({.value = *std::move(value),
                                 .process = op.process,
                                 .invoked = position_,
                                 .acknowledged = unacknowledged,
                                 .in_flight = true});
  }
}

// A write of unknown outcome stays a candidate: it may take effect at any later time.
void KeyLedger::complete(Register& target, const Op& op) const {
  const auto write = std::ranges::find_if(target.candidates, [&](const Candidate& candidate) {
    return candidate.in_flight && candidate.process == op.process;
  });
  if (write == target.candidates.end()) return;
  write->in_flight = false;
  if (op.kind == Kind::fail) {
    target.candidates.erase(write);
  } else if (op.kind == Kind::ok) {
    write->acknowledged = position_;
    std::erase_if(target.candidates, [invoked = write->invoked](const Candidate& candidate) {
      return candidate.acknowledged < invoked;
    });
  }
}

std::vector<KeyLedger::Entry> KeyLedger::snapshot() const {
  const std::lock_guard lock(mutex_);
  std::vector<Entry> entries;
  for (std::size_t family = 0; family < families_.size(); ++family)
    for (const auto& [number, each] : families_.at(family).registers) {
      if (each.candidates.empty() || std::ranges::any_of(each.candidates, &Candidate::in_flight))
        continue;
      Entry entry{.key = register_prefixes[family] + std::to_string(number),
                  .written = each.written};
      for (const Candidate& candidate : each.candidates) entry.values.push_back(candidate.value);
      entries.push_back(std::move(entry));
    }
  return entries;
}

bool KeyLedger::is_untouched(const Entry& entry) const {
  const auto name = parse_register_name(entry.key);
  if (!name) return false;
  const std::lock_guard lock(mutex_);
  const auto& registers = families_.at(name->family).registers;
  const auto found = registers.find(name->number);
  return found != registers.end() && found->second.written == entry.written;
}

std::uint64_t KeyLedger::position() const {
  const std::lock_guard lock(mutex_);
  return position_;
}

Nanos KeyLedger::last_event() const {
  const std::lock_guard lock(mutex_);
  return last_event_;
}

}  // namespace clew
