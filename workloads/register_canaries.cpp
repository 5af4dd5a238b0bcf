#include "workloads/register_canaries.h"

#include <algorithm>

#include "checkers/models/directory.h"
#include "harness/records/key_kinds.h"
#include "harness/systems/large_value.h"

namespace clew {
namespace {

// Of keys and values. The load never counts so far, and 32 bits still hold it.
constexpr std::int64_t first_canary_number = 1'000'000'000;
constexpr int racing_changes = 4;

}  // namespace

RegisterCanaries::RegisterCanaries(const Families& families, bool has_cas, std::size_t large_size)
    : has_cas_(has_cas), large_size_(large_size) {
  if (has_cas) fates_.push_back(Fate::swapped);
  if (families.contains("deletes")) fates_.push_back(Fate::deleted);
  if (families.contains("counters")) fates_.push_back(Fate::counted);
  if (families.contains("lists")) fates_.push_back(Fate::appended);
}

std::size_t RegisterCanaries::add(const std::string& round, Fate fate) {
  const std::lock_guard lock(mutex_);
  const char* prefix = fate == Fate::deleted    ? directory_prefix
                       : fate == Fate::counted  ? counter_prefix
                       : fate == Fate::appended ? list_prefix
                                                : nullptr;
  const std::int64_t number = std::ssize(canaries_);
  canaries_.push_back({round,
                       prefix == nullptr ? "canary" + std::to_string(number)
                                         : prefix + std::to_string(first_canary_number + number),
                       fate});
  return canaries_.size() - 1;
}

std::vector<std::size_t> RegisterCanaries::add_each_kind(const std::string& round) {
  std::vector<std::size_t> added;
  added.reserve(fates_.size());
  for (const Fate fate : fates_) added.push_back(add(round, fate));
  return added;
}

std::size_t RegisterCanaries::add_plain(const std::string& round) { return add(round, Fate::kept); }

std::vector<std::size_t> RegisterCanaries::add_large(const std::string& round) {
  if (large_size_ == 0) return {};
  return {add(round, Fate::large)};
}

std::vector<std::size_t> RegisterCanaries::used_in(const std::string& round) const {
  const std::lock_guard lock(mutex_);
  std::vector<std::size_t> used;
  for (std::size_t i = 0; i < canaries_.size(); ++i)
    if (canaries_[i].round == round && canaries_[i].is_used) used.push_back(i);
  return used;
}

bool RegisterCanaries::has_key(const std::string& key) const {
  const std::lock_guard lock(mutex_);
  return std::ranges::count(canaries_, key, &Canary::key) > 0;
}

Op RegisterCanaries::read_of(const Canary& canary) {
  if (canary.fate != Fate::deleted) return {.f = "read", .key = canary.key};
  return {.f = "get", .key = canary.key, .value = Directory::key_name(0)};
}

Op RegisterCanaries::write_of(const Canary& canary) {
  const std::int64_t value = first_canary_number + ++values_;
  switch (canary.fate) {
    case Fate::deleted:
      return {.f = "put", .key = canary.key, .value = Value::List{Directory::key_name(0), value}};
    case Fate::counted: return {.f = "increment", .key = canary.key, .value = 1};
    case Fate::appended: return {.f = "append", .key = canary.key, .value = value};
    case Fate::large:
      return {.f = "write", .key = canary.key, .value = large_value(value, large_size_)};
    default: return {.f = "write", .key = canary.key, .value = value};
  }
}

Op RegisterCanaries::swap_after(const Op& write) {
  return {.f = "cas",
          .key = write.key,
          .value = Value::List{write.value, first_canary_number + ++values_}};
}

std::vector<Op> RegisterCanaries::operations(std::size_t canary, Use use) {
  const std::lock_guard lock(mutex_);
  Canary& it = canaries_.at(canary);
  it.is_used = true;
  if (use == Use::read) return {read_of(it)};
  if (use == Use::change && (it.fate == Fate::kept || it.fate == Fate::large)) return {};
  if (use == Use::change && it.fate == Fate::deleted)
    return {{.f = "delete", .key = it.key, .value = Directory::key_name(0)}};
  std::vector<Op> all{write_of(it)};
  for (int i = 0; use == Use::race && i < racing_changes; ++i) {
    if (it.fate == Fate::swapped) all.push_back(swap_after(all.front()));
    if (it.fate == Fate::counted || it.fate == Fate::appended) all.push_back(write_of(it));
  }
  if (use == Use::chase) all.push_back(read_of(it));
  if (use == Use::chase ? has_cas_ : use == Use::change && it.fate == Fate::swapped)
    all.push_back(swap_after(all.front()));
  return all;
}

std::vector<Op> RegisterCanaries::final_reads() const {
  const std::lock_guard lock(mutex_);
  std::vector<Op> reads;
  for (const Canary& it : canaries_)
    if (it.is_used) reads.push_back(read_of(it));
  return reads;
}

}  // namespace clew
