#pragma once

#include <algorithm>
#include <cctype>
#include <cstdint>
#include <map>
#include <string>

namespace clew {

// Most fsyncs are of the log. The rare ones, of a snapshot or a folder, are where a crash finds a
// change of several files half done.
class FsyncCounts {
 public:
  // Counts an fsync. Returns whether another kind of file has had far more of them.
  bool is_rare_after_counting(std::string path) {
    // Numbered files are of one kind, and their numbers are often hexadecimal.
    std::erase_if(path, [](unsigned char c) { return std::isxdigit(c) != 0; });
    const bool fits = counts_.size() < most_kinds || counts_.contains(path);
    const std::int64_t count = fits ? ++counts_[path] : 1;
    highest_ = std::max(highest_, count);
    return count * rarity <= highest_;
  }

 private:
  static constexpr std::size_t most_kinds = 1000;
  static constexpr std::int64_t rarity = 6;

  std::map<std::string, std::int64_t> counts_{};
  std::int64_t highest_ = 0;
};

}  // namespace clew
