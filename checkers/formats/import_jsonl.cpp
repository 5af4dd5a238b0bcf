#include <algorithm>
#include <cmath>

#include "checkers/formats/comments.h"
#include "checkers/formats/import_formats.h"
#include "checkers/formats/json_split.h"
#include "checkers/formats/porcupine_operations.h"
#include "checkers/formats/processes.h"
#include "checkers/formats/words.h"
#include "harness/error.h"
#include "harness/io/event_reader.h"
#include "harness/io/history_file.h"
#include "harness/util/huge_pages.h"

namespace clew {
namespace {

// 7 and 7.0 are the same to JSON.
bool whole_number(const Value& value, std::int64_t& number) {
  constexpr double most = 9007199254740992;  // 2^53: from there on a double may stand for several.
  if (value.is_real() && std::abs(value.as_real()) < most &&
      value.as_real() == std::floor(value.as_real())) {
    number = static_cast<std::int64_t>(value.as_real());
    return true;
  }
  if (value.is_int()) number = value.as_int();
  return value.is_int();
}

// Reads one event as other programs may write it: members and words in capitals, clients with
// names, keys that are numbers, and neither index nor time.
class PlainEvent {
 public:
  // It begins on the line `number`, behind `indent` bytes, and may span more lines.
  PlainEvent(std::string_view line, std::size_t number, std::size_t indent)
      : line_(line), number_(number), indent_(indent) {
    try {
      event_ = parse_json(line);
    } catch (const UsageError& e) { reject(e.what()); }
    if (!event_.is_object()) reject("an event must be a JSON object");
  }

  Op read(Processes& processes, std::map<std::string, std::size_t>& unknown) {
    find_members(unknown);
    if (!has(found_.type) || !has(found_.process)) name_other_form();
    Op op{};
    op.index = has(found_.index) ? whole("index", *found_.index) : EventReader::no_index;
    op.time = has(found_.time) ? Nanos(whole("time", *found_.time)) : EventReader::no_time;
    op.f = without_colon(text("f", found_.f));
    op.process = client(processes);
    if (op.process != nemesis_process) write_small(op.f);
    const std::string type = without_colon(text("type", found_.type));
    if (type.empty()) reject("\"type\" is missing: invoke, ok, fail or info");
    const auto kind = kind_named(type);
    if (!kind)
      reject("type", "\"type\" must be invoke, ok, fail or info, not \"" + excerpt(type) + "\"");
    op.kind = *kind;
    op.key = any_text(found_.key);
    op.node = any_text(found_.node);
    op.served_by = any_text(found_.served_by);
    op.error = any_text(found_.error);
    if (found_.value != nullptr) op.value = *found_.value;
    if (op.f.empty() && is_unnamed_transaction(op)) op.f = "txn";
    if (op.process == missing_process && !may_lack_process(op))
      reject("\"process\" is missing: which client was it? A number or a name");
    if (op.f.empty()) reject("\"f\" is missing: the operation's type, such as \"read\"");
    if (found_.value == nullptr && needs_value(op)) reject(lacks_value(op, "\"value\"", "null"));
    // To others the word may mean something else.
    if (has(found_.revision) && !whole_number(*found_.revision, op.revision)) ++unknown["revision"];
    for (const auto& [name, item] : event_.as_object())
      if (const auto move = messaging::move_recorded_by(without_colon(name)); !move.empty())
        keep_consumer_move(op, move, item);
    return op;
  }

  // Whether the key is no string, as in {"key":7}.
  bool odd_key() const { return has(found_.key) && !found_.key->is_text(); }

 private:
  [[noreturn]] void reject(const std::string& why) const {
    throw UsageError("line " + std::to_string(number_) + ": " + why);
  }
  [[noreturn]] void reject(std::string_view member, const std::string& why) const {
    std::size_t at = line_.find('"' + std::string(member) + '"');
    for (std::size_t i = 0; i < line_.size() && at == line_.npos; ++i)  // It may have capitals.
      if (line_[i] == '"' && same_word(line_.substr(i + 1, member.size()), member)) at = i;
    if (at == line_.npos) reject(why);
    const std::string_view before = line_.substr(0, at);
    const auto below = static_cast<std::size_t>(std::count(before.begin(), before.end(), '\n'));
    const std::size_t column = below == 0 ? indent_ + at + 1 : at - before.rfind('\n');
    throw UsageError("line " + std::to_string(number_ + below) + ", column " +
                     std::to_string(column) + ": " + why);
  }

  // Some converters from EDN keep the colon of a keyword.
  static std::string without_colon(const std::string& word) {
    return word.starts_with(':') ? word.substr(1) : word;
  }

  // Jepsen's errors are often lists or maps, and nodes may be numbers.
  static std::string any_text(const Value* member) {
    if (!has(member)) return {};
    return member->is_text() ? member->as_text() : to_json(*member);
  }

  void name_other_form() const {
    std::vector<std::string> names;
    for (const auto& member : event_.as_object()) names.push_back(member.first);
    if (const std::string what = other_form_with(names); !what.empty()) reject(what);
  }

  void find_members(std::map<std::string, std::size_t>& unknown) {
    const bool has_process = std::ranges::any_of(event_.as_object(), [](const auto& member) {
      return same_word(without_colon(member.first), "process");
    });
    for (const auto& [name, item] : event_.as_object()) {
      const Value** const place = found_.place(without_colon(name), has_process);
      if (place == nullptr) {
        if (messaging::move_recorded_by(without_colon(name)).empty()) ++unknown[name];
        continue;
      }
      if (*place != nullptr) reject(name, "\"" + name + "\" is there twice; keep one");
      *place = &item;
    }
  }

  // null is as good as nothing, but as a value.
  static bool has(const Value* member) { return member != nullptr && !member->is_nil(); }

  std::int64_t whole(std::string_view name, const Value& member) const {
    std::int64_t number = 0;
    if (!whole_number(member, number))
      reject(name, "\"" + std::string(name) + "\" must be an integer" +
                       (name == "time" ? " of nanoseconds" : ""));
    return number;
  }

  std::string text(std::string_view name, const Value* member) const {
    if (!has(member)) return {};
    if (!member->is_text()) reject(name, "\"" + std::string(name) + "\" must be a string");
    return member->as_text();
  }

  std::int64_t client(Processes& processes) const {
    if (!has(found_.process)) return missing_process;
    const Value& who = *found_.process;
    std::int64_t number = 0;
    if (who.is_text() && Processes::is_nemesis(who.as_text())) return nemesis_process;
    if (whole_number(who, number) && number >= 0) return number;
    if (who.is_text() && !who.as_text().empty()) return processes.named(who.as_text(), 1, number_);
    if (!who.is_int() && !who.is_large() && !who.is_real())
      reject("process", "\"process\" must be a number or a name, not " + excerpt(to_json(who)));
    return processes.named(to_json(who), 0, number_);
  }

  std::string_view line_;
  std::size_t number_;
  std::size_t indent_;
  Value event_{};
  Members<Value> found_{};
};

// One object after another becomes an event: a line each, indented, or the items of an array.
class JsonlHistory {
 public:
  explicit JsonlHistory(const ImportOptions& options)
      : limits_(options.limits),
        has_fields_(!options.fields.empty()),
        operations_(options.fields) {}

  Imported read(std::string& text) {
    const std::size_t size = text.size();
    text.append(EventReader::padding(), ' ');
    text_ = std::string_view(text).substr(0, size);
    skip_between();
    if (text_.substr(at_).starts_with('[')) {
      array();
    } else {
      expect(text_);
      for (; at_ < text_.size(); skip_between())
        if (!whole_line() && !object()) unclosed();
    }
    return finish();
  }

 private:
  // So that a million events are not moved about while they are read.
  void expect(std::string_view text) {
    const std::string_view sample = text.substr(0, std::size_t{64} << 10);
    const auto lines = static_cast<std::size_t>(std::count(sample.begin(), sample.end(), '\n'));
    if (lines > 0) reserve_on_huge_pages(imported_.ops, lines * (text.size() / sample.size() + 1));
  }

  // Moves on by `length` bytes, which may span lines.
  void advance(std::size_t length) {
    for (const std::size_t end = at_ + length; at_ < end; ++at_)
      if (text_[at_] == '\n') ++number_, line_start_ = at_ + 1;
  }

  // White space, commas and comments.
  void skip_between() {
    while (at_ < text_.size() && text_[at_] != '{') {
      const char c = text_[at_];
      if (c == ',') imported_.verbatim = false;
      if (c == '\n' || c == ' ' || c == '\r' || c == '\t' || c == ',') {
        advance(1);
        continue;
      }
      const std::size_t comment = comment_length(text_.substr(at_));
      if (comment == 0) return;
      comments_.add(number_);
      advance(comment);
    }
  }

  std::string_view rest_of_line() const {
    std::string_view line = text_.substr(at_, text_.find('\n', at_) - at_);
    if (line.ends_with('\r')) line.remove_suffix(1);
    return line;
  }

  // The usual case, at full speed: a line is an event that the quick reader takes.
  bool whole_line() {
    if (at_ != line_start_ || !by_lines_) return false;
    const std::string_view line = rest_of_line();
    if (!line.ends_with('}') || !event(line, false)) return false;
    at_ += line.size();
    return true;
  }

  bool object() {
    const std::size_t length = json_object_length(text_.substr(at_));
    if (length == 0) return false;
    const std::size_t line = number_;
    const bool shares_line = !imported_.lines.empty() && imported_.lines.back() == line;
    event(text_.substr(at_, length), true);
    advance(length);
    if (shares_line || number_ != line) imported_.verbatim = by_lines_ = false;
    return true;
  }

  // What is no whole object. At the end of the file its writer died; anywhere else it is an error.
  void unclosed() {
    const std::string_view rest = text_.substr(at_);
    const bool indented = rest.starts_with("{\n") || rest.starts_with("{\r\n");
    const bool last = rest.find(indented ? "\n{" : "\n") == std::string_view::npos;
    if (!last || (rest[0] != '{' && rest[0] != '\0')) no_event();
    imported_.cut = true;
    at_ = text_.size();
  }

  [[noreturn]] void no_event() {
    const PlainEvent refuses(rest_of_line(), number_, at_ - line_start_);
    reject(number_, "this event is never closed");
  }

  void array() {
    const std::size_t opened = number_;
    imported_.verbatim = false;
    advance(1);
    for (skip_between(); at_ < text_.size() && text_[at_] != ']'; skip_between()) {
      if (text_[at_] != '{') reject(number_, "an event must be a JSON object");
      if (!object()) reject(number_, "this event is never closed; does the file end too early?");
    }
    if (at_ == text_.size())
      reject(opened, "the array that begins here is never closed; the file ends too early");
    advance(1);
    skip_between();
    if (at_ < text_.size()) reject(number_, "nothing may follow the array of events");
  }

  // False if the quick reader does not take it and the plain one is not `allowed` to.
  bool event(std::string_view text, bool allowed) {
    limits_.check_at(at_, next_look_);
    if (imported_.ops.empty() && (!operations_.empty() || operations_.is_one(text))) {
      if (allowed) operations_.add(text, number_);
      return allowed;
    }
    if (has_fields_) {
      if (allowed) throw UsageError(idle_fields);
      return false;
    }
    make_room(imported_.ops, at_, text_.size());
    Op& op = imported_.ops.emplace_back();
    if (!quick_.read(text, op)) {
      if (!allowed) return imported_.ops.pop_back(), false;
      PlainEvent event(text, number_, at_ - line_start_);
      op = event.read(processes_, unknown_);
      lacks_process_ = lacks_process_ || op.process == missing_process;
      if (event.odd_key()) ++odd_keys_[op.key];
      imported_.verbatim = imported_.verbatim && is_clews(text, op);
    } else if (op.process != nemesis_process && has_capitals(op.f)) {
      write_small(op.f);
      imported_.verbatim = false;
    }
    imported_.lines.push_back(static_cast<std::uint32_t>(number_));
    // "key":null says that a list is no [key value] tuple.
    if (op.value.is_list() && op.key.empty() && !keyed_ && text.find("\"key\"") != text.npos)
      keyed_ = parse_json(text).find("key") != nullptr;
    imported_.may_have_triples |= has_triples(op);
    imported_.indexes_are_places &= op.index == std::ssize(imported_.ops) - 1;
    note_order(op);
    return true;
  }

  void note_order(const Op& op) {
    std::size_t& first = op.time == EventReader::no_time ? first_untimed_ : first_timed_;
    if (first == 0) first = number_;
    if (op.index == EventReader::no_index) return void(++unnumbered_);
    if (op.index <= last_index_ && first_back_ == 0) first_back_ = number_;
    last_index_ = op.index;
  }

  // Whether clew's own reader finds the same event there.
  static bool is_clews(std::string_view line, const Op& op) {
    if (op.index == EventReader::no_index || op.time == EventReader::no_time) return false;
    std::string here, there;
    append_history_line(here, op);
    try {
      append_history_line(there, parse_history_line(line, 1));
    } catch (const UsageError&) {}
    return here == there;
  }

  [[noreturn]] static void reject(std::size_t line, const std::string& why) {
    throw UsageError("line " + std::to_string(line) + ": " + why);
  }

  Imported finish() {
    if (!operations_.empty()) {
      operations_.move_into(imported_);
      comments_.report(imported_.lost);
      return std::move(imported_);
    }
    for (const auto& [name, count] : quick_.unknown()) unknown_[name] += count;
    tell_unknown(unknown_, imported_.lost);
    place_in_time();
    comments_.report(imported_.lost);
    for (std::size_t i = 0; i < imported_.ops.size() && !odd_keys_.empty(); ++i) {
      const auto odd = odd_keys_.find(imported_.ops[i].key);
      if (odd == odd_keys_.end() || odd->second-- > 0) continue;
      const std::string key = excerpt(odd->first, 40);
      throw UsageError("the key " + key + " is written in two ways in this file, as " + key +
                       " and as \"" + key + "\"; write it in one");
    }
    if (lacks_process_) supply_processes(imported_);
    const std::size_t twin = processes_.settle(imported_.ops);
    if (twin != Processes::none) reject(twin, std::string(process_in_two_ways));
    imported_.names = processes_.told();
    imported_.heirs = processes_.heirs();
    imported_.indexed = unnumbered_ == 0;
    imported_.tuples = find_tuples(imported_.ops);
    if (keyed_) imported_.tuples = std::min(imported_.tuples, Tuples::possible);
    imported_.verbatim = imported_.verbatim && comments_.empty() && processes_.heirs().empty() &&
                         imported_.timed && (unnumbered_ == 0 || imported_.ops.empty());
    return std::move(imported_);
  }

  // Where no event tells its time, the order of lines counts. Where some do, nobody knows when the
  // others were.
  void place_in_time() {
    std::vector<Op>& ops = imported_.ops;
    if (first_timed_ != 0 && first_untimed_ != 0)
      reject(std::max(first_timed_, first_untimed_),
             std::string("this event has ") + (first_timed_ > first_untimed_ ? "a" : "no") +
                 " \"time\", unlike those before; give all events one, or none: then the order of "
                 "lines counts");
    const auto has_time = [](const Op& op) { return op.time.count() != jepsen_no_time; };
    imported_.timed =
        first_untimed_ == 0 && (ops.empty() || std::any_of(ops.begin(), ops.end(), has_time));
    if (!imported_.timed && first_back_ != 0) forget_repeated_indexes();
    if (unnumbered_ != 0 && unnumbered_ != ops.size())
      imported_.lost.emplace_back("the indexes, which " + counted(unnumbered_, "event") +
                                  " lack: all are numbered by their place");
    for (std::size_t i = 0; i < ops.size(); ++i) {
      if (!imported_.timed) ops[i].time = untimed(i);
      if (unnumbered_ != 0) ops[i].index = static_cast<std::int64_t>(i);
    }
  }

  void forget_repeated_indexes() {
    std::vector<std::int64_t> indexes;
    for (const Op& op : imported_.ops)
      if (op.index != EventReader::no_index) indexes.push_back(op.index);
    if (!repeats_an_index(std::move(indexes)))
      reject(first_back_,
             "its \"index\" is not above that of the event before, and without \"time\" the order "
             "of lines counts; sort the lines, or leave the indexes out");
    unnumbered_ = imported_.ops.size();
    imported_.notes.emplace_back(repeated_index_note);
  }

  const ReadLimits& limits_;
  const bool has_fields_;
  std::size_t next_look_ = 1 << 16;  // A small file is read whole, whatever the limits.
  Imported imported_{.format = Format::jsonl,
                     .may_have_triples = false,
                     .indexes_are_places = true,
                     .verbatim = true};
  EventReader quick_{};
  PorcupineOperations operations_;
  Processes processes_{};
  std::map<std::string, std::size_t> unknown_{};
  std::map<std::string, std::ptrdiff_t> odd_keys_{};
  SkippedComments comments_{};
  std::string_view text_{};
  std::size_t at_ = 0;
  std::size_t number_ = 1;  // Of the line that `at_` is on.
  std::size_t line_start_ = 0;
  bool by_lines_ = true;  // So far each event had a line of its own.
  bool keyed_ = false;
  bool lacks_process_ = false;
  std::size_t first_timed_ = 0;  // Lines; 0: none.
  std::size_t first_untimed_ = 0;
  std::size_t first_back_ = 0;  // Whose index is no larger than the one before.
  std::size_t unnumbered_ = 0;  // How many have no index.
  std::int64_t last_index_ = EventReader::no_index;
};

}  // namespace

Imported import_jsonl(std::string& text, const ImportOptions& options) {
  return JsonlHistory(options).read(text);
}

}  // namespace clew
