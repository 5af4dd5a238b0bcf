#pragma once

#include <algorithm>
#include <deque>
#include <string>

#include "harness/util/check.h"

namespace clew::sim {

// Bytes in the order of their arrival, which remember the pieces that they came in.
class ByteQueue {
 public:
  bool empty() const { return pieces_.empty(); }
  std::size_t size() const { return size_; }
  std::size_t first_piece_size() const {
    CLEW_CHECK(!pieces_.empty() && taken_ <= pieces_.front().size());
    return pieces_.front().size() - taken_;
  }

  void push(std::string piece) {
    size_ += piece.size();
    pieces_.push_back(std::move(piece));
  }

  std::string peek(std::size_t most) const {
    std::string bytes;
    for (auto piece = pieces_.begin(); piece != pieces_.end() && bytes.size() < most; ++piece)
      bytes.append(*piece, piece == pieces_.begin() ? taken_ : 0, most - bytes.size());
    CLEW_CHECK(bytes.size() == std::min(most, size_));
    return bytes;
  }

  void drop_first_piece() {
    size_ -= first_piece_size();
    taken_ = 0;
    pieces_.pop_front();
    CLEW_CHECK(!pieces_.empty() || size_ == 0);
  }

  void drop(std::size_t count) {
    CLEW_CHECK(count <= size_);
    for (; count > 0 && count >= first_piece_size(); drop_first_piece())
      count -= first_piece_size();
    taken_ += count;
    size_ -= count;
  }

 private:
  std::deque<std::string> pieces_{};
  std::size_t taken_ = 0, size_ = 0;  // `taken_` is of the first piece.
};

}  // namespace clew::sim
