#include "harness/io/history_parts.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "harness/records/key_kinds.h"
#include "harness/util/huge_pages.h"

namespace clew {
namespace {

constexpr std::size_t all_buffers_bytes = std::size_t{16} << 20;

}  // namespace

HistoryParts::HistoryParts(std::size_t parts, const std::filesystem::path& folder)
    : plain_parts_(parts),
      parts_(parts + parts / 4 + 1),
      chunk_bytes_(std::clamp<std::size_t>(all_buffers_bytes / parts_.size(), 4096, 65536)),
      file_(folder) {}

// A part with registers alone is checked without being split again.
std::size_t HistoryParts::part_of(std::string_view key) const {
  constexpr std::uint32_t golden_ratio = 0x9e3779b1;
  std::uint32_t hash = 0;  // Of numbered keys, each part gets nearly the same number.
  for (const char byte : key) hash = 10 * hash + (hash >> 24U) + static_cast<unsigned char>(byte);
  hash *= golden_ratio;
  const auto one_of = [hash](std::size_t count) { return hash * count >> 32U; };
  return kind_of_key(key) == KeyKind::plain ? one_of(plain_parts_)
                                            : plain_parts_ + one_of(parts_.size() - plain_parts_);
}

[[gnu::flatten]] void HistoryParts::add(const Op& op) {
  Part& part = parts_[part_of(op.key)];
  pack_event(op, part.buffer, part.unwritten);
  ++part.events;
  if (part.unwritten < chunk_bytes_) return;
  part.chunks.push_back(
      file_.append({part.buffer.data(), std::exchange(part.unwritten, 0) + packing_margin}));
  if (part.buffer.size() > 2 * chunk_bytes_) std::string().swap(part.buffer);  // A large value.
}

void HistoryParts::read(const Part& part, const Keys* only, std::vector<Op>& ops,
                        std::size_t& count) const {
  std::string bytes;
  for (const SpillFile::Chunk& chunk : part.chunks) {
    file_.read(chunk, bytes);
    unpack_events({bytes.data(), bytes.size() - packing_margin}, only, ops, count);
  }
  unpack_events({part.buffer.data(), part.unwritten}, only, ops, count);
}

std::vector<Op> HistoryParts::events(std::size_t part, const Keys* only,
                                     std::vector<Op> used) const {
  std::size_t count = 0;
  // A vector that grows holds its events twice for a moment.
  if (only == nullptr) reserve_on_huge_pages(used, parts_[part].events);
  if (only == nullptr || !only->empty()) read(parts_[part], only, used, count);
  used.resize(count);
  return used;
}

void HistoryParts::visit(std::size_t part,
                         const std::function<void(std::span<const Op>)>& see) const {
  std::vector<Op> ops;
  const auto unpack = [&](std::string_view packed) {
    std::size_t count = 0;
    unpack_events(packed, nullptr, ops, count);
    see({ops.data(), count});
  };
  std::string bytes;
  for (const SpillFile::Chunk& chunk : parts_[part].chunks) {
    file_.read(chunk, bytes);
    unpack({bytes.data(), bytes.size() - packing_margin});
  }
  unpack({parts_[part].buffer.data(), parts_[part].unwritten});
}

std::vector<Op> HistoryParts::events_of(const Keys& keys) const {
  std::set<std::size_t> parts;
  for (const std::string& key : keys) parts.insert(part_of(key));
  std::vector<Op> ops;
  std::size_t count = 0;
  if (parts.size() == 1) ops.reserve(parts_[*parts.begin()].events);
  for (const std::size_t part : parts) read(parts_[part], &keys, ops, count);
  const auto place = [](const Op& op) {
    return std::tuple(op.time, op.kind != Kind::invoke, op.index);
  };
  if (!std::ranges::is_sorted(ops, {}, place)) std::ranges::stable_sort(ops, {}, place);
  return ops;
}

}  // namespace clew
