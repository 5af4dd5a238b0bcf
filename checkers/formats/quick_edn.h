#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

#include "checkers/formats/edn.h"
#include "harness/op.h"

namespace clew {

// Reads the usual event of an EDN history several times faster than EdnReader: a map of known
// members whose values are nil, integers, keywords, strings without escapes, and vectors and small
// maps of these. Anything else is left to EdnReader.
class QuickEdn {
 public:
  struct Word {
    std::string_view text{};
    Edn::Kind kind = Edn::Kind::nil;
  };

  // The length of the event that `text` begins with, or 0. Fills `op`, which must be fresh, as
  // EventReader does; after 0 it may be half filled.
  std::size_t read(std::string_view text, Op& op);

  // Of the last event.
  bool has_key() const;
  bool has_error() const;
  Edn::Kind key_kind() const { return key_kind_; }
  const std::vector<Word>& words() const {
    return words_;
  }  // The strings and keywords in its value.

 private:
  char peek() const { return at_ < end_ ? *at_ : '\0'; }
  void skip_space();
  bool ends_token() const;
  bool literal(std::string_view text);
  bool integer(std::int64_t& number);
  bool word(Word& word);
  bool text(std::string& out);
  bool value(Value& out, int depth);
  bool map(Value& out, int depth);
  bool key(std::string& out);
  bool member(Op& op);

  const char* at_ = nullptr;
  const char* end_ = nullptr;
  unsigned members_ = 0;  // A bit for each that was read.
  Edn::Kind key_kind_ = Edn::Kind::nil;
  std::vector<Word> words_;
};

}  // namespace clew
