#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/checks/log_level.h"

namespace clew {

// A line of a log with those that continue it, such as a stack trace and its causes.
struct LogMessage {
  LogLevel level = LogLevel::none;
  std::string headline{};  // The line that says most, such as the one with an exception's class.
  std::string text{};      // Its lines without the frames, so with its causes.
  std::string context{};   // The exceptions or the panic that were being handled when it came.
  std::vector<std::string> classes{};  // Of its exception, and then of each cause.
  bool is_uncaught = false;            // A runtime reports that exception, or a panic.
  bool may_be_uncaught = false;        // Or it was handled: its traceback is mixed with another.
  std::size_t first_line = 0;          // Counted from the first that its reader got.
};

// Groups lines into messages. It knows how the common runtimes report exceptions and panics.
class MessageReader {
 public:
  // Returns the message before `line`, if that begins another.
  std::optional<LogMessage> add(std::string_view line);
  std::optional<LogMessage> finish();

  // Whether the open message is an uncaught exception, or may become one.
  bool is_in_exception() const { return open_ && (form_ != Form::plain || open_->is_uncaught); }
  bool has_just_begun() const { return open_ && open_->first_line + 1 == lines_; }
  // The first line of each such message has one of these texts, or is_caret().
  static std::span<const char* const> exception_marks();
  static bool is_caret(std::string_view line);  // Node puts one above an exception.

 private:
  enum class Form : std::uint8_t {
    plain,
    announced,  // The class of an uncaught exception is to follow.
    caret,
    ruby,  // Its message and its class are to follow.
    go,
    rust,  // Its message is to follow.
    python_frames,
    python_raised,
    python_chained,
  };

  void begin(std::string_view line);
  bool begin_exception(std::string_view line);
  bool absorb(std::string_view line);
  bool absorb_python(std::string_view line);
  bool absorb_exception(std::string_view line);
  bool absorb_continuation(std::string_view line);
  void append(std::string_view line);
  bool may_be_handled() const;
  void follow_panic(const LogMessage& before);

  std::optional<LogMessage> open_{};
  Form form_ = Form::plain;
  std::size_t lines_ = 0;
  std::string prefix_{};              // What a supervisor puts before each line of a traceback.
  int foreign_lines_ = 0;             // Of other threads, in a traceback.
  int more_tracebacks_ = 0;           // That other threads began within it.
  bool overlaps_ = false;             // It is one of those.
  std::string panic_value_{};         // Of the fatal message that the last ones go back to.
  std::vector<std::string> handled_;  // Some classes that Python has called handled in this log.
};

std::vector<LogMessage> messages_in(std::span<const std::string> lines);

}  // namespace clew
