#include "harness/sim/kernel/trace.h"

#include <cstring>

namespace clew::sim {
namespace {

constexpr std::size_t most_checkpoints = 2048;

std::string top_digits(std::uint64_t hash, int digits) {
  std::string text;
  for (; digits > 0; --digits, hash <<= 4U) text += "0123456789abcdef"[hash >> 60U];
  return text;
}

}  // namespace

void Trace::add(int node, std::string_view bytes) {
  for (std::size_t at = 0; at < bytes.size(); at += sizeof(std::uint64_t)) {
    std::uint64_t word = 0;
    std::memcpy(&word, bytes.data() + at, std::min(sizeof word, bytes.size() - at));
    add(node, word);
  }
}

std::string Trace::digest() const {
  Trace all(0);
  for (const std::uint64_t hash : hashes_) all.add(0, hash);
  return top_digits(all.hashes_.front(), 16);
}

void Trace::add_checkpoint() {
  std::string& text = checkpoints_.emplace_back();
  for (const std::uint64_t hash : hashes_) text += top_digits(hash, 4);
  if (checkpoints_.size() == most_checkpoints) {
    for (std::size_t i = 0; i < most_checkpoints / 2; ++i)
      checkpoints_[i] = checkpoints_[2 * i + 1];
    checkpoints_.resize(most_checkpoints / 2);
    interval_ *= 2;
  }
  next_checkpoint_ += interval_;
}

}  // namespace clew::sim
