#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace clew {

// Any text with one layer of JSON's escapes decoded, and the way back to its bytes.
class UnescapedText {
 public:
  explicit UnescapedText(std::string_view escaped);

  const std::string& text() const { return text_; }
  std::size_t original_offset(std::size_t offset) const;

 private:
  std::string text_{};
  // The offsets behind each escape: here, and in the original.
  std::vector<std::pair<std::size_t, std::size_t>> marks_{{0, 0}};
};

}  // namespace clew
