#pragma once

#include <cstddef>
#include <filesystem>
#include <functional>
#include <span>
#include <string>
#include <vector>

#include "harness/io/packed_events.h"
#include "harness/io/spill_file.h"
#include "harness/op.h"

namespace clew {

// Events in a SpillFile, split by key. A part has all events of its keys, however
// far apart they are, in the order in which they were added.
class HistoryParts {
 public:
  using Keys = KeySet;

  HistoryParts(std::size_t parts, const std::filesystem::path& folder);

  void add(const Op& op);

  std::size_t size() const { return parts_.size(); }
  std::size_t part_of(std::string_view key) const;
  // Any number of threads may read at once. The result has the memory of `used`.
  std::vector<Op> events(std::size_t part, const Keys* only = nullptr,
                         std::vector<Op> used = {}) const;
  // The same, a few at a time.
  void visit(std::size_t part, const std::function<void(std::span<const Op>)>& see) const;
  std::size_t events_in(std::size_t part) const { return parts_[part].events; }
  // Ordered by time, invocations first.
  std::vector<Op> events_of(const Keys& keys) const;

 private:
  struct Part {
    std::vector<SpillFile::Chunk> chunks{};
    std::string buffer{};
    std::size_t unwritten = 0;  // Bytes at the start of the buffer.
    std::size_t events = 0;
  };

  void read(const Part& part, const Keys* only, std::vector<Op>& ops, std::size_t& count) const;

  std::size_t plain_parts_;  // The others have counters, lists and directories.
  std::vector<Part> parts_;
  std::size_t chunk_bytes_;
  SpillFile file_;
};

}  // namespace clew
