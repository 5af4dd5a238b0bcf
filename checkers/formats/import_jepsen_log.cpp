#include <algorithm>
#include <cctype>
#include <charconv>

#include "checkers/formats/comments.h"
#include "checkers/formats/edn.h"
#include "checkers/formats/import_formats.h"
#include "checkers/formats/last_value.h"
#include "checkers/formats/processes.h"
#include "checkers/formats/words.h"
#include "harness/error.h"

namespace clew {
namespace {

// Who logs events. Behind it old versions write " - ", newer ones " " or ": ".
constexpr std::string_view logger = "jepsen.util";

// Pages and documents make of a tab what they like; the last is a space that does not break.
std::size_t blank_at(std::string_view text) {
  if (text.empty()) return 0;
  if (text[0] == ' ' || text[0] == '\t') return 1;
  return text.starts_with("\xc2\xa0") ? 2 : 0;
}
std::string_view trim(std::string_view text) {
  while (const std::size_t blank = blank_at(text)) text.remove_prefix(blank);
  while (!text.empty() && blank_at(text.substr(text.size() - 1)) > 0) text.remove_suffix(1);
  while (text.ends_with("\xc2\xa0")) text.remove_suffix(2);
  return text;
}
std::string_view take_word(std::string_view& text) {
  text = trim(text);
  std::size_t end = 0;
  while (end < text.size() && blank_at(text.substr(end)) == 0) ++end;
  const std::string_view word = text.substr(0, end);
  text.remove_prefix(end);
  return word;
}

bool number_of(std::string_view text, std::int64_t& number) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc{} && end == text.data() + text.size();
}

bool is_keyword(std::string_view word) { return word.size() > 1 && word[0] == ':'; }

// Whether a client may be called so where a line begins, or what the logger wrote: not by what
// opens a map, as in EDN.
bool is_name(std::string_view word, bool logged) {
  if (logged) return std::string_view("{[(\"#;").find(word[0]) == std::string_view::npos;
  return std::isalnum(static_cast<unsigned char>(word[0])) != 0;
}

// What a line tells of an event: "3\t:ok\t:read\t7\t:an-error".
struct Event {
  std::string_view before{};  // The event: when it was logged, among others.
  std::string_view process{};
  std::string_view type{};
  std::string_view f{};
  std::string_view rest{};  // Value and error, with the blanks before them.
};

// What the logger wrote; all of the line where it is not named.
std::string_view logged(std::string_view line, bool& named) {
  const std::size_t at = line.find(logger);
  named = at != std::string_view::npos;
  if (!named) return line;
  line.remove_prefix(at + logger.size());
  if (line.starts_with(':')) line.remove_prefix(1);
  line = trim(line);
  return line.starts_with("- ") ? trim(line.substr(2)) : line;
}

// The first place of a line where a process, a type and a function follow each other. What the
// logger begins with two keywords behind a word is an event, too, of whatever type.
std::optional<Event> event_in(std::string_view line) {
  bool named = false;
  std::string_view text = logged(line, named);
  const bool may_be = text.find(':') != std::string_view::npos;
  std::string_view process = may_be ? take_word(text) : std::string_view();
  for (bool first = true; !process.empty(); first = false) {
    std::string_view rest = text;
    const std::string_view type = take_word(rest);
    std::string_view behind = rest;
    const std::string_view f = take_word(behind);
    std::int64_t number = 0;
    const bool client = number_of(process, number) || Processes::is_nemesis(process) ||
                        (first && is_name(process, named));
    const bool known = is_keyword(type) && kind_named(type.substr(1));
    if (client && is_keyword(type) && is_keyword(f) && (known || (first && named)))
      return Event{line.substr(0, static_cast<std::size_t>(process.data() - line.data())), process,
                   type, f, behind};
    // A transaction without f, for which Jepsen prints nil.
    if (const std::string_view value = f == "nil" ? behind : rest;
        client && known && trim(value).starts_with("[["))
      return Event{line.substr(0, static_cast<std::size_t>(process.data() - line.data())), process,
                   type, ":txn", value};
    process = take_word(text);
  }
  return std::nullopt;
}

// Of lines that tell "12:08:03,850" before the event.
std::optional<Nanos> time_of_day(std::string_view before) {
  constexpr std::string_view form = "00:00:00,000";
  const auto fits = [&](std::size_t at) {
    for (std::size_t i = 0; i < form.size(); ++i) {
      const char c = before[at + i];
      if (form[i] == '0' ? c < '0' || c > '9' : c != form[i] && !(form[i] == ',' && c == '.'))
        return false;
    }
    return true;
  };
  for (std::size_t at = 0; at + form.size() <= before.size(); ++at) {
    if (!fits(at)) continue;
    const auto part = [&](std::size_t from, std::size_t length) {
      std::int64_t number = 0;
      number_of(before.substr(at + from, length), number);
      return number;
    };
    return std::chrono::milliseconds(((part(0, 2) * 60 + part(3, 2)) * 60 + part(6, 2)) * 1000 +
                                     part(9, 3));
  }
  return std::nullopt;
}

class JepsenLog {
 public:
  // `comments`: lines that begin like a comment are one, whatever follows.
  JepsenLog(FailMeans fail_means, bool comments) : fail_means_(fail_means), comments_(comments) {}

  // The text behind the last newline. It counts if it is a whole event: a value that was cut short
  // would be another value.
  void last_line(std::string_view text, std::size_t number) {
    const auto event = is_comment(text) ? std::nullopt : event_in(text);
    if (!event && (trim(text).empty() || is_comment(text))) return line(text, number);
    const LastValue value = event ? last_value(*event) : LastValue::cut;
    cut_ = value == LastValue::cut;
    ambiguous_end_ = value == LastValue::ambiguous;
    if (!cut_) line(text, number);
  }

  void line(std::string_view line, std::size_t number) {
    const auto event = is_comment(line) ? std::nullopt : event_in(line);
    if (!event) {
      if (trim(line).empty()) return;
      if (prose_++ == 0) first_prose_ = number;
      return;
    }
    line_ = line;
    number_ = number;
    Op op{.index = static_cast<std::int64_t>(ops_.size()), .time = time_of(event->before)};
    const auto kind = kind_named(event->type.substr(1));
    if (!kind)
      reject(event->type, ":invoke, :ok, :fail or :info was expected, not " + excerpt(event->type));
    op.kind = *kind;
    op.f = event->f.substr(1);
    // Jepsen prints nil for a member that an event lacks.
    const bool lacks_process = event->process == "nil" && same_word(op.f, "txn");
    op.process = lacks_process ? missing_process : client(event->process);
    if (op.process != nemesis_process) write_small(op.f);
    take_value(op, event->rest);
    if (lacks_process && !may_lack_process(op))
      reject(event->rest, "a transaction is a list of [f key value]");
    lacks_process_ = lacks_process_ || lacks_process;
    ops_.push_back(std::move(op));
    lines_.push_back(static_cast<std::uint32_t>(number));
  }

  void expect_more(std::size_t at, std::size_t total) { make_room(ops_, at, total); }

  Imported finish() {
    Imported imported{.format = Format::jepsen_log, .timed = begin_.has_value()};
    imported.ops = std::move(ops_);
    imported.lines = std::move(lines_);
    if (lacks_process_) supply_processes(imported);
    const std::size_t twin = processes_.settle(imported.ops);
    if (twin != Processes::none)
      throw UsageError("line " + std::to_string(twin) + ": " + std::string(process_in_two_ways));
    if (prose_ > 0)
      imported.lost.push_back(counted(prose_, "line") +
                              " without an operation, the first is line " +
                              std::to_string(first_prose_));
    imported.cut = cut_;
    imported.ambiguous_end = ambiguous_end_;
    if (ambiguous_end_)
      imported.notes.push_back(
          "line " + std::to_string(imported.lines.back()) +
          " has no newline, so its value may be cut short; it is taken as complete");
    imported.tuples = find_tuples(imported.ops);
    imported.names = processes_.told();
    imported.heirs = processes_.heirs();
    return imported;
  }

 private:
  // `part` is of the line.
  [[noreturn]] void reject(std::string_view part, const std::string& why) const {
    throw UsageError("line " + std::to_string(number_) + ", column " +
                     std::to_string(part.data() - line_.data() + 1) + ": " + why);
  }

  bool is_comment(std::string_view line) const {
    return comments_ && comment_length(trim(line)) > 0;
  }

  LastValue last_value(const Event& event) {
    const std::string_view text = trim(event.rest);
    if (text.empty()) {  // Whole only if its function is, and has no value in this log.
      const std::string_view f = event.f.substr(1);
      const auto kind = kind_named(event.type.substr(1));
      const bool whole = std::any_of(ops_.begin(), ops_.end(), [&](const Op& op) {
        return op.f == f && kind == Kind::ok && !needs_value({.kind = Kind::ok, .f = op.f}) &&
               op.value.is_nil();
      });
      return whole ? LastValue::whole : LastValue::cut;
    }
    std::string_view behind;
    const std::optional<Edn> form = form_in(text, behind);
    if (!form) return LastValue::cut;
    const bool closed = std::string_view("])}\"").find(text.back()) != std::string_view::npos;
    if (closed || !behind.empty() || !event.rest.ends_with(text)) return LastValue::whole;
    const LastValue value = classify_last_value(text, ops_);
    // Only what an ok returned can change the verdict: nothing completes after the last line.
    const bool result = needs_value({.kind = kind_named(event.type.substr(1)).value_or(Kind::info),
                                     .f = std::string(event.f.substr(1))}) &&
                        same_word(event.type, ":ok");
    return value == LastValue::ambiguous && !result ? LastValue::whole : value;
  }

  std::int64_t client(std::string_view word) {
    std::int64_t number = 0;
    if (Processes::is_nemesis(word)) return nemesis_process;
    if (number_of(word, number) && number >= 0) return number;
    return processes_.named(word, 0, number_);
  }

  // Since the first event. The log has milliseconds; within one its order counts.
  Nanos time_of(std::string_view before) {
    const std::optional<Nanos> clock = time_of_day(before);
    if (ops_.empty()) begin_ = clock;
    if (!begin_) return untimed(ops_.size());
    const Nanos last = ops_.empty() ? Nanos(-1) : ops_.back().time;
    Nanos time = clock.value_or(*begin_) - *begin_;
    while (time + std::chrono::hours(12) < last) time += std::chrono::hours(24);
    return std::max(time, last + Nanos(1));
  }

  void take_value(Op& op, std::string_view rest) {
    const std::string_view text = trim(rest);
    std::string_view behind;
    const std::optional<Edn> form = form_in(text, behind);
    if (op.process == nemesis_process) {  // Which is shown, never judged.
      const bool whole = form && trim(behind).empty();
      if (!text.empty()) op.value = whole ? to_value(*form) : Value(std::string(text));
      return;
    }
    const bool failed = op.kind == Kind::fail || op.kind == Kind::info;
    if (failed) return take_failure(op, text, form, behind);
    if (text.empty() && needs_value(op)) reject(rest, lacks_value(op, "value", "nil"));
    if (!text.empty()) {
      if (!form) reject(text, "'" + excerpt(text) + "' is not an EDN value");
      // A tab ends the value. Behind a space there may be more of one that has no quotes.
      if (!trim(behind).empty() && behind[0] != '\t')
        reject(text, "'" + excerpt(text) +
                         "' is more than one value; is it a text without "
                         "quotes?");
      op.value = value_of(*form, text);
      op.error = trim(behind);
    }
    if (op.kind == Kind::invoke) asked_[op.process] = op.value;
  }

  // Behind :fail and :info stands what was asked for and then perhaps an error; old versions write
  // the error in its place. What is neither nil nor what was asked for is an error.
  void take_failure(Op& op, std::string_view text, const std::optional<Edn>& form,
                    std::string_view behind) {
    const auto asked = asked_.find(op.process);
    const Value value = form ? to_value(*form) : Value();
    const bool same = form && (form->kind == Edn::Kind::nil ||
                               (asked != asked_.end() && asked->second == value) ||
                               (op.process == missing_process && is_transaction(value)));
    if (same) op.value = value_of(*form, text);
    std::string_view error = trim(same ? behind : text);
    if (error.starts_with(':')) error.remove_prefix(1);
    op.error = error;
    if (!op.error.empty()) return;
    // A cas that failed without an error was refused.
    const bool refused = op.kind == Kind::fail && is_cas(op) && fail_means_ == FailMeans::observed;
    op.error = refused ? std::string(compare_failed) : "failed";
  }

  Value value_of(const Edn& form, std::string_view text) {
    if (const Edn* twin = spellings_.twin(form)) reject(text, written_in_two_ways(*twin));
    return to_value(form);
  }

  FailMeans fail_means_;
  bool comments_;
  bool cut_ = false;
  bool lacks_process_ = false;
  bool ambiguous_end_ = false;
  std::vector<Op> ops_{};
  std::vector<std::uint32_t> lines_{};
  Processes processes_{};
  Spellings spellings_{};
  std::unordered_map<std::int64_t, Value> asked_{};  // By process, in its last call.
  std::optional<Nanos> begin_{};  // When the first event was logged, since midnight.
  std::string_view line_{};
  std::size_t number_ = 0;
  std::size_t prose_ = 0;  // Lines that log something else.
  std::size_t first_prose_ = 0;
};

bool has_event(std::string_view text, bool in_comments) {
  while (!text.empty()) {
    const std::string_view line = text.substr(0, text.find_first_of("\r\n"));
    if ((in_comments || comment_length(trim(line)) == 0) && event_in(line)) return true;
    text.remove_prefix(std::min(line.size() + 1, text.size()));
  }
  return false;
}

}  // namespace

bool is_jepsen_log(std::string_view text) { return has_event(text, true); }

Imported import_jepsen_log(std::string_view text, FailMeans fail_means, const ReadLimits& limits) {
  // Where every event is behind a "# ", that is the prefix of some tool.
  JepsenLog log(fail_means, has_event(text, false));
  std::size_t at = 0, next_look = 1 << 16;  // A small file is read whole.
  for (std::size_t number = 1; at < text.size(); ++number) {
    const std::size_t end = text.find('\n', at);
    if (end == std::string_view::npos && text.back() != '\r') {
      log.last_line(text.substr(at), number);
      break;
    }
    limits.check_at(at, next_look);
    std::string_view line = text.substr(at, end - at);
    if (!line.empty() && line.back() == '\r') line.remove_suffix(1);
    log.expect_more(at, text.size());
    log.line(line, number);
    at = std::min(end, text.size()) + 1;
  }
  return log.finish();
}

}  // namespace clew
