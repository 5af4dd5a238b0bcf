#include "harness/checks/server_health/alarm_search.h"

#include <algorithm>
#include <cstring>

namespace clew {
namespace {

constexpr std::size_t sample_bytes = sizeof(std::uint32_t);
constexpr unsigned sample_hash_bits = 12;

std::size_t sample_hash(const char* at) {
  std::uint32_t sample = 0;
  std::memcpy(&sample, at, sample_bytes);
  return sample * 0x9e3779b1U >> (32 - sample_hash_bits);
}

}  // namespace

AlarmSearch::AlarmSearch(const std::vector<Alarm>& alarms) : candidates_(1U << sample_hash_bits) {
  std::size_t shortest = 64;
  for (const Alarm& alarm : alarms) shortest = std::min(shortest, alarm.text.size());
  if (shortest < sample_bytes) return;
  step_ = shortest - sample_bytes + 1;
  for (const Alarm& alarm : alarms)
    for (std::size_t offset = 0; offset < step_; ++offset)
      candidates_[sample_hash(&alarm.text[offset])].push_back({alarm.text, offset});
}

bool AlarmSearch::may_match(std::string_view line) const {
  if (step_ == 0) return true;
  for (std::size_t at = 0; at + sample_bytes <= line.size(); at += step_)
    for (const auto& [text, offset] : candidates_[sample_hash(&line[at])])
      if (offset <= at && line.substr(at - offset).starts_with(text)) return true;
  return false;
}

}  // namespace clew
