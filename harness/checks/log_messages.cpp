#include "harness/checks/log_messages.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <utility>

#include "checkers/oracles/log_quote.h"
#include "harness/util/text.h"

namespace clew {
namespace {

constexpr std::size_t longest_read_line = 16'000, longest_message = 32'000;
constexpr const char *python_mark = "Traceback (most recent call last):",
                     *rust_mark = " panicked at ", *go_handler_mark = "http: panic serving ",
                     *ruby_mark = " terminated with exception",
                     *erlang_mark = "  exception error: ";
// As the JVM, .NET and Node say it, and the handlers that programs install, such as Kafka's.
constexpr std::array announcements{
    "Exception in thread ",     "ncaught exception",  "ncaught Exception",
    "ncaughtException",         "Uncaught ",          "nhandled exception",
    "nhandledRejection",        "nhandled rejection", "nhandled Rejection",
    "UnhandledPromiseRejection"};
constexpr std::array cxx_marks{"terminate called ", "terminating due to uncaught exception",
                               "terminating with uncaught exception"};
constexpr std::array go_marks{"panic: ", "fatal error: ", "runtime/cgo: pthread_create failed"};

bool has_part(std::string_view line, std::string_view part) { return line.find(part) != line.npos; }

bool starts_with_any(std::string_view line, std::span<const char* const> starts) {
  return std::ranges::any_of(starts, [&](const char* it) { return line.starts_with(it); });
}

std::string_view without_indent(std::string_view line) {
  return line.substr(std::min(line.find_first_not_of(" \t"), line.size()));
}

std::string_view name_at_start(std::string_view text) {
  const auto is_of_name = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '_' || c == '.' || c == '$';
  };
  return {text.begin(), std::ranges::find_if_not(text, is_of_name)};
}

bool is_exception_name(std::string_view name) {
  return name.ends_with("Exception") || name.ends_with("Error");
}

// Of "java.io.IOException: why", "KeyError", "AssertionError [ERR_ASSERTION]: why" or
// "Gap [Error]: why".
std::string_view class_at_start(std::string_view line) {
  const std::string_view name = name_at_start(line), rest = line.substr(name.size());
  const bool is_name = !name.empty() && std::isdigit(static_cast<unsigned char>(name[0])) == 0 &&
                       !name.ends_with('.') &&
                       std::ranges::any_of(name, [](unsigned char c) { return std::islower(c); });
  const bool is_set_off =
      rest.empty() || rest == ":" || rest.starts_with(": ") ||
      (rest.starts_with(" [") && (is_exception_name(name) || has_part(rest, "Error]: ")));
  return is_name && is_set_off ? name : "";
}

bool is_java_class(std::string_view name) {
  const std::size_t dot = name.rfind('.');
  return dot != name.npos && std::isupper(static_cast<unsigned char>(name[dot + 1])) != 0;
}

// In the rest of a line that announces an exception.
std::string_view class_within(std::string_view text) {
  if (const std::size_t end = text.find("\" "); text.starts_with('"') && end != text.npos)
    if (const auto name = class_at_start(text.substr(end + 2)); is_java_class(name)) return name;
  while (!text.empty()) {
    const std::string_view name = name_at_start(text);
    text.remove_prefix(name.size());
    if (is_exception_name(name) &&
        (is_java_class(name) || text.starts_with(':') || text.starts_with(" [")))
      return name;
    if (!text.empty()) text.remove_prefix(1);
  }
  return {};
}

// Of libstdc++'s "instance of 'X'", or libc++'s "of type X: why".
std::string cxx_class_in(std::string_view line) {
  for (const auto& [before, after] :
       {std::pair<std::string_view, const char*>{"instance of '", "'"}, {"of type ", ": "}})
    if (const std::size_t at = line.find(before); at != line.npos) {
      line.remove_prefix(at + before.size());
      return std::string(line.substr(0, line.find(after)));
    }
  return "std::terminate";
}

// Some servers indent every message, and then its date follows.
bool is_indented(std::string_view line) {
  constexpr std::size_t digits_of_year = 4;
  const std::string_view text = without_indent(line);
  const bool has_date = text.find_first_not_of("0123456789") == digits_of_year &&
                        (text[digits_of_year] == '-' || text[digits_of_year] == '/');
  return text.size() < line.size() && !has_date;
}

bool is_frame(std::string_view line) {
  constexpr std::array indented{"at ", "@ ", "#", "/", "... "};
  constexpr std::array own_lines{
      "goroutine ", "created by ", "runtime stack:", "exit status ", "panic(", "stack backtrace:",
      "...",        "*** "};
  if (is_indented(line)) return starts_with_any(without_indent(line), indented);
  if (starts_with_any(line, own_lines) || has_part(line, ")[0x") || has_part(line, ") [0x"))
    return true;
  // A function of Go, with or without its arguments.
  const std::size_t space = line.find(' ');
  return line.find('.') < space && !line.starts_with('{') &&
         (space == line.npos ? !has_part(line, ":")
                             : line.ends_with(')') && line.find('(') < space);
}

// What Go prints among the frames after a fatal signal: the signal, the stack and the registers.
bool is_of_signal_dump(std::string_view line) {
  constexpr std::array starts{"SIGABRT: ", "PC=0x", "runtime: g ", "stack: frame=", "0x"};
  constexpr std::size_t register_column = 7;
  return starts_with_any(line, starts) ||
         (line.find(" 0x") == register_column - 1 && line.rfind(' ') == register_column - 1);
}

// What a runtime adds to its report, and what a shell says when its command aborts.
bool is_afterword(std::string_view line) {
  constexpr std::array starts{"note: ", "[signal ", "Caused by", "Node.js v", "Aborted"};
  return starts_with_any(line, starts) || line == "}" ||
         (has_part(line, ": line ") && has_part(line, " Aborted "));
}

}  // namespace

std::span<const char* const> MessageReader::exception_marks() {
  static const std::vector<const char*> marks = [] {
    std::vector<const char*> all{python_mark, rust_mark, go_handler_mark, ruby_mark, erlang_mark};
    all.insert(all.end(), announcements.begin(), announcements.end());
    all.insert(all.end(), cxx_marks.begin(), cxx_marks.end());
    all.insert(all.end(), go_marks.begin(), go_marks.end());
    return all;
  }();
  return marks;
}

bool MessageReader::is_caret(std::string_view line) {
  return line.ends_with('^') && line.find_first_not_of(" \t^") == line.npos;
}

std::optional<LogMessage> MessageReader::add(std::string_view line) {
  std::string plain = without_colours(line.substr(0, longest_read_line));
  plain.erase(plain.find_last_not_of(" \r\n") + 1);
  ++lines_;
  if (plain.empty() || (open_ && absorb(plain))) return std::nullopt;
  if (may_be_handled()) open_->may_be_uncaught = std::exchange(open_->is_uncaught, false);
  std::optional<LogMessage> ended = std::exchange(open_, LogMessage{.first_line = lines_ - 1});
  begin(plain);
  if (ended) follow_panic(*ended);
  return ended;
}

std::optional<LogMessage> MessageReader::finish() {
  more_tracebacks_ = 0;
  return std::exchange(open_, std::nullopt);
}

// Where tracebacks interleave, the line that calls an exception handled need not follow it.
bool MessageReader::may_be_handled() const {
  return open_ && form_ == Form::python_raised && (overlaps_ || more_tracebacks_ > 0) &&
         std::ranges::count(handled_, open_->classes.front()) > 0;
}

// A logger of Go panics with its message alone, without the error. Code that recovers the panic may
// log that value and panic again, and the runtime then prints it too.
void MessageReader::follow_panic(const LogMessage& before) {
  if (before.level != LogLevel::fatal || open_->level != LogLevel::fatal) return;
  if (before.context.empty()) {
    const std::string words = with_readable_log(before.headline);
    panic_value_ = words.substr(0, words.find(": "));
  }
  if (has_part(open_->text, R"("panic":")" + panic_value_ + '"') ||
      open_->text.starts_with("panic: " + panic_value_ + " [recovered"))
    open_->context = before.context.empty() ? before.text : before.context;
}

void MessageReader::append(std::string_view line) {
  std::string& text = open_->text;
  if (text.size() < longest_message) text.append(text.empty() ? "" : "\n").append(line);
}

void MessageReader::begin(std::string_view line) {
  form_ = Form::plain;
  foreign_lines_ = 0;
  overlaps_ = more_tracebacks_ > 0;
  if (overlaps_) {
    --more_tracebacks_;
    form_ = Form::python_frames;
    absorb_python(line);
    return;
  }
  open_->level = level_of(line);
  open_->headline = open_->text = line;
  if (begin_exception(line)) return;
  // A stack trace that a program prints by itself.
  if (const auto name = class_at_start(line); is_java_class(name) && is_exception_name(name))
    open_->classes.emplace_back(name);
}

bool MessageReader::begin_exception(std::string_view line) {
  LogMessage& message = *open_;
  const auto mark_in_line = [&](const char* it) { return has_part(line, it); };
  const bool is_of_main = has_part(line, "thread 'main'") || has_part(line, "thread \"main\"");
  const LogLevel of_thread = is_of_main ? LogLevel::fatal : LogLevel::error;
  if (const std::size_t at = line.find(python_mark); at != line.npos) {
    // Each exception of a group has a traceback of its own.
    if (has_part(line, "Exception Group Traceback")) return true;
    form_ = Form::python_frames;
    prefix_ = line.substr(0, at);
    message.level = LogLevel::error;
    // A JSON log has the whole traceback in one string.
    const std::vector<std::string> parts = split_by(line.substr(at), "\\n");
    for (const std::string& part : std::span(parts).subspan(1))
      absorb_python(std::string_view(part).substr(0, part.find("\"}")));
  } else if (starts_with_any(line, go_marks)) {
    form_ = Form::go;
    message.level = LogLevel::fatal;
  } else if (has_part(line, go_handler_mark)) {
    message.level = LogLevel::error;
    message.is_uncaught = true;
  } else if (has_part(line, rust_mark) && has_part(line, "thread '")) {
    form_ = line.ends_with(':') ? Form::rust : Form::plain;
    message.level = of_thread;
    message.is_uncaught = true;
  } else if (has_part(line, ruby_mark) && has_part(line, "#<Thread:")) {
    form_ = Form::ruby;
  } else if (has_part(line, erlang_mark)) {  // Of a crash report. An exit or a throw is no error.
    message.level = LogLevel::error;
    message.headline = line.substr(line.find(erlang_mark) + 2);
    message.is_uncaught = true;
  } else if (std::ranges::any_of(cxx_marks, mark_in_line)) {
    message.level = LogLevel::fatal;
    message.classes = {cxx_class_in(line)};
    message.is_uncaught = true;
  } else if (is_caret(line)) {
    form_ = Form::caret;
    message.text.clear();
  } else if (const auto* mark = std::ranges::find_if(announcements, mark_in_line);
             mark != announcements.end()) {
    const auto name = class_within(line.substr(line.find(*mark) + std::string_view(*mark).size()));
    form_ = name.empty() ? Form::announced : Form::plain;
    if (name.empty()) return true;
    message.level = std::max(message.level, of_thread);
    message.classes.emplace_back(name);
    message.is_uncaught = true;
  } else {
    return false;
  }
  return true;
}

bool MessageReader::absorb(std::string_view line) {
  if (form_ >= Form::python_frames) return absorb_python(line);
  if (form_ == Form::rust) {
    form_ = Form::plain;
    open_->headline.append(" ").append(line);
    open_->text = open_->headline;
    return true;
  }
  if (form_ == Form::ruby) {  // "file.rb:3:in `run': message (Class)"
    form_ = Form::plain;
    if (const std::size_t open = line.rfind(" ("); open != line.npos && line.ends_with(')'))
      open_->classes.emplace_back(line.substr(open + 2, line.size() - open - 3));
    open_->level = LogLevel::error;
    open_->is_uncaught = true;
    append(open_->headline = line);
    return true;
  }
  // A logger of Go writes its message, and then panics with it.
  if (constexpr std::string_view panic = "panic: ";
      form_ == Form::plain && open_->level == LogLevel::fatal && !open_->is_uncaught &&
      line.starts_with(panic) && has_part(open_->text, line.substr(panic.size()))) {
    form_ = Form::go;
    append(open_->headline = line);
    return true;
  }
  return !is_caret(line) && !has_part(line, python_mark) &&
         (absorb_exception(line) || absorb_continuation(line));
}

// The line with the class, below the one that a logger or a runtime begins with.
bool MessageReader::absorb_exception(std::string_view line) {
  LogMessage& message = *open_;
  if (form_ == Form::announced) line = without_indent(line);  // As .NET's console logger has it.
  const std::string_view name = class_at_start(line);
  if (name.empty() || !message.classes.empty() || message.is_uncaught) return false;
  const bool is_uncaught =
      (form_ == Form::announced && is_java_class(name)) ||
      ((form_ == Form::announced || form_ == Form::caret) && is_exception_name(name));
  const bool is_logged = form_ == Form::plain && message.level != LogLevel::none &&
                         is_java_class(name) && is_exception_name(name);
  const bool is_level = level_of(line.substr(0, name.size() + 1)) != LogLevel::none;
  if (!is_uncaught && !is_logged && (form_ != Form::caret || is_level)) return false;
  if (is_uncaught) message.level = std::max(message.level, LogLevel::error);
  message.is_uncaught = is_uncaught;
  message.classes.emplace_back(name);
  append(message.headline = line);
  return true;
}

bool MessageReader::absorb_continuation(std::string_view line) {
  LogMessage& message = *open_;
  // The JVM puts a '#' before each line of its own crash report.
  const bool is_of_block = line.starts_with('#') && message.text.starts_with('#');
  const std::string_view name = class_at_start(line);
  if ((is_java_class(name) && is_exception_name(name)) || has_part(line, erlang_mark)) return false;
  if (is_frame(line) || (form_ == Form::go && is_of_signal_dump(line))) {
    if (form_ == Form::go && line.starts_with("goroutine ")) message.is_uncaught = true;
    return true;
  }
  if (!is_indented(line) && !is_afterword(line) && !is_of_block) return false;
  append(line);
  if (line.starts_with("  what():")) message.headline = line;
  if (line.starts_with("Node.js v")) {
    message.level = LogLevel::fatal;
    message.is_uncaught = true;
  }
  for (const std::string_view cause : {"Caused by: ", "[cause]: "})
    if (const std::string_view text = without_indent(line);
        text.starts_with(cause) && !message.classes.empty() && !line.starts_with('\t'))
      message.classes.emplace_back(name_at_start(text.substr(cause.size())));
  return true;
}

bool MessageReader::absorb_python(std::string_view line) {
  constexpr int most_foreign_lines = 50;
  constexpr std::size_t most_handled = 100;
  LogMessage& message = *open_;
  if (has_part(line, python_mark)) {
    if (form_ == Form::python_raised) return false;
    if (form_ == Form::python_frames) ++more_tracebacks_;
    form_ = Form::python_frames;
    return true;
  }
  if (line.starts_with(prefix_)) line.remove_prefix(prefix_.size());
  if (line.empty() || prefix_.starts_with(std::string(line) + " ") || is_indented(line))
    return true;
  if (form_ == Form::python_raised) {
    if (line.starts_with("During handling of the above exception")) {
      message.context.append(std::exchange(message.text, {})).append("\n");
      message.context.resize(std::min(message.context.size(), longest_message));
      if (handled_.size() < most_handled &&
          std::ranges::count(handled_, message.classes.front()) == 0)
        handled_.push_back(message.classes.front());
      message.classes.clear();
    } else if (!line.starts_with("The above exception was the direct cause")) {
      return false;
    }
    form_ = Form::python_chained;
    return true;
  }
  // Any name is a class if it follows the frames at once.
  const std::string_view name = class_at_start(line);
  if (name.empty() || (!is_exception_name(name) && !has_part(name, ".") &&
                       (foreign_lines_ > 0 || level_of(line) != LogLevel::none)))
    return ++foreign_lines_ <= most_foreign_lines;
  form_ = Form::python_raised;
  if (message.classes.empty()) message.text.clear();
  message.is_uncaught = name != "KeyboardInterrupt";  // So Python ends on a SIGINT.
  message.level = LogLevel::error;
  message.classes.emplace(message.classes.begin(), name);
  append(message.headline = line);
  return true;
}

std::vector<LogMessage> messages_in(std::span<const std::string> lines) {
  std::vector<LogMessage> messages;
  MessageReader reader;
  for (const std::string& line : lines)
    if (auto message = reader.add(line)) messages.push_back(*std::move(message));
  if (auto message = reader.finish()) messages.push_back(*std::move(message));
  return messages;
}

}  // namespace clew
