#pragma once

#include <optional>
#include <string_view>
#include <utility>

#include "harness/checks/log_messages.h"

namespace clew {

// Finds the uncaught exceptions and panics in a log, and spends no time on the lines between them.
class ExceptionReader {
 public:
  // Returns the one that has ended before `line`. `may_have_mark` is true at least if the line has
  // one of MessageReader::exception_marks().
  std::optional<LogMessage> add(std::string_view line, bool may_have_mark) {
    if (!is_open() && !may_have_mark && !MessageReader::is_caret(line)) return std::nullopt;
    std::optional<LogMessage> ended = messages_.add(line);
    if (!is_open()) messages_.finish();
    return if_uncaught(std::move(ended));
  }
  std::optional<LogMessage> finish() { return if_uncaught(messages_.finish()); }

  bool is_open() const { return messages_.is_in_exception(); }  // The last line may be part of one.
  bool has_just_begun() const { return is_open() && messages_.has_just_begun(); }

 private:
  static std::optional<LogMessage> if_uncaught(std::optional<LogMessage> message) {
    if (message && !message->is_uncaught && !message->may_be_uncaught) message.reset();
    return message;
  }

  MessageReader messages_;
};

}  // namespace clew
