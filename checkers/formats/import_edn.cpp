#include <algorithm>
#include <cmath>

#include "checkers/formats/comments.h"
#include "checkers/formats/import_formats.h"
#include "checkers/formats/processes.h"
#include "checkers/formats/quick_edn.h"
#include "checkers/formats/words.h"
#include "harness/error.h"
#include "harness/io/event_reader.h"

namespace clew {
namespace {

bool is_word(const Edn& form) {
  return form.kind == Edn::Kind::keyword || form.kind == Edn::Kind::text ||
         form.kind == Edn::Kind::symbol;
}

// Whether a later line of an unclosed form begins as its first does. Then the file was not cut at
// its end: an event in the middle was, and leaving out all behind it could hide a violation.
bool swallows_events(std::string_view form) {
  for (std::size_t at = 0; (at = form.find_first_of("\r\n", at)) != std::string_view::npos;) {
    at = form.find_first_not_of(" \t\r\n", at);
    if (at == std::string_view::npos) break;
    const bool indented = form[at - 1] == ' ' || form[at - 1] == '\t';
    if (indented ? form.substr(at, 6) == form.substr(0, 6) : form[at] == '{' || form[at] == '#')
      return true;
  }
  return false;
}

// One map after another becomes an event.
class EdnHistory {
 public:
  EdnHistory(std::string_view text, const ImportOptions& options)
      : text_(text), reader_(text), fail_means_(options.fail_means), limits_(options.limits) {}

  Imported read() {
    skip_comments();
    const bool list = reader_.enter();
    Edn event;
    EdnReader::Found found{};
    std::size_t start = take_usual_events();
    for (; (found = reader_.next(event)) == EdnReader::Found::form; start = take_usual_events()) {
      limits_.check_at(event.at, next_look_);
      make_room(imported_.ops, event.at, text_.size());
      take(event);
      imported_.lines.push_back(line_of(event.at));
    }
    if (found == EdnReader::Found::cut && list)
      throw UsageError(reader_.place(reader_.unclosed()) +
                       ": what begins here is never closed; the file ends too early");
    imported_.cut = found == EdnReader::Found::cut;
    if (imported_.cut && swallows_events(text_.substr(start)))
      reader_.reject(start, "this event is never closed, and more follow; complete or delete it");
    comments_.report(imported_.lost);
    imported_.indexed = all_indexed_;
    place_in_time();
    if (lacks_process_) supply_processes(imported_);
    const std::size_t twin = processes_.settle(imported_.ops);
    if (twin != Processes::none) reader_.reject(twin, std::string(process_in_two_ways));
    imported_.names = processes_.told();
    imported_.heirs = processes_.heirs();
    imported_.tuples = find_tuples(imported_.ops);
    if (keyed_) imported_.tuples = std::min(imported_.tuples, Tuples::possible);
    tell_unknown(unknown_, imported_.lost);
    if (reordered_)
      imported_.lost.emplace_back(
          "the times, which do not fit the order of events: their place in the file counts");
    return std::move(imported_);
  }

  std::optional<EdnEvent> read_one() {
    Edn event;
    if (skip_comments() != 0 || reader_.next(event) != EdnReader::Found::form ||
        reader_.at() != text_.size())
      return std::nullopt;
    take(event);
    EdnEvent one{.op = std::move(imported_.ops[0]),
                 .words = spellings_.seen(),
                 .unknown = std::move(unknown_)};
    if (one.op.process < nemesis_process || any_timed_ != all_timed_ ||
        (all_indexed_ && indices_[0] < 0) || (all_timed_ && times_[0] < 0))
      return std::nullopt;
    one.op.index = all_indexed_ ? indices_[0] : EventReader::no_index;
    one.op.time = all_timed_ ? Nanos(times_[0]) : EventReader::no_time;
    if (keyed_) one.key_kind = found_.key->kind;
    return one;
  }

 private:
  [[noreturn]] void reject(const Edn& form, const std::string& why) const {
    reader_.reject(form.at, why);
  }

  // `at` must not go back.
  std::uint32_t line_of(std::size_t at) {
    const std::string_view passed = text_.substr(counted_, at - counted_);
    counted_ = at;
    return line_ += static_cast<std::uint32_t>(std::count(passed.begin(), passed.end(), '\n'));
  }

  // Those between events. Returns where the next form begins.
  std::size_t skip_comments() {
    for (;;) {
      const std::size_t at = reader_.next_start();
      const std::size_t length = comment_length(text_.substr(at));
      if (length == 0) return at;
      if (text_[at] != ';') comments_.add(line_of(at));
      reader_.skip_bytes(length);
    }
  }

  // Returns where the first other form begins.
  std::size_t take_usual_events() {
    for (;;) {
      const std::size_t at = skip_comments();
      limits_.check_at(at, next_look_);
      make_room(imported_.ops, at, text_.size());
      Op& op = imported_.ops.emplace_back();
      const std::size_t length = quick_.read(text_.substr(at), op);
      if (length == 0 || !is_usual(op)) {
        imported_.ops.pop_back();
        return at;
      }
      keyed_ |= quick_.has_key();
      take_refusal(op, quick_.has_error());
      all_indexed_ &= op.index != EventReader::no_index;
      all_timed_ &= op.time != EventReader::no_time;
      any_timed_ |= op.time != EventReader::no_time;
      if (all_indexed_) indices_.push_back(op.index);
      if (all_timed_) times_.push_back(op.time.count());
      op.index = std::ssize(imported_.ops) - 1;
      imported_.lines.push_back(line_of(at));
      reader_.skip_bytes(length);
      counted_ = at + length;  // It has no line break.
    }
  }

  // Whether take() would have nothing to note or to reject.
  bool is_usual(const Op& op) {
    if (all_indexed_ && !first_back_ && !indices_.empty() && op.index <= indices_.back())
      return false;
    if (quick_.has_key()) {
      const auto known = keys_.find(op.key);
      if (known == keys_.end() || known->second != quick_.key_kind()) return false;
    }
    const auto has_twin = [this](const QuickEdn::Word& word) {
      return spellings_.twin({.kind = word.kind, .text = std::string(word.text)}) != nullptr;
    };
    return op.process == nemesis_process || std::ranges::none_of(quick_.words(), has_twin);
  }

  // The members of an event, whose names may be strings and have capitals.
  void find_members(const Edn& event) {
    if (event.kind != Edn::Kind::map)
      reject(event, "an event must be a map, such as {:process 0 ...}");
    found_ = {};
    bool has_process = false;
    for (std::size_t i = 0; i < event.items.size() && !has_process; i += 2)
      has_process = same_word(event.items[i].text, "process");
    for (std::size_t i = 0; i < event.items.size(); i += 2) {
      const Edn& name = event.items[i];
      const Edn** const place = is_word(name) ? found_.place(name.text, has_process) : nullptr;
      if (place == nullptr) {
        if (messaging::move_recorded_by(name.text).empty())
          ++unknown_[(name.kind == Edn::Kind::keyword ? ":" : "") + text_of(&name)];
        continue;
      }
      if (*place != nullptr) reject(name, "'" + excerpt(name.text) + "' is there twice; keep one");
      *place = &event.items[i + 1];
    }
    if (found_.type == nullptr) {
      std::vector<std::string> names;
      for (std::size_t i = 0; i < event.items.size(); i += 2) names.push_back(event.items[i].text);
      if (const std::string what = other_form_with(names); !what.empty()) reject(event, what);
      reject(event, "this event has no :type");
    }
  }

  // Whoever is no nemesis is a client, whatever it is called.
  std::int64_t client(const Edn& form) {
    constexpr double most = 9007199254740992;  // 2^53: from there on a double is not exact.
    if (is_word(form) && Processes::is_nemesis(form.text)) return nemesis_process;
    if (form.kind == Edn::Kind::integer && form.integer >= 0) return form.integer;
    if (form.kind == Edn::Kind::real && form.real >= 0 && form.real < most &&
        form.real == std::floor(form.real))
      return static_cast<std::int64_t>(form.real);
    const bool number = form.kind == Edn::Kind::integer || form.kind == Edn::Kind::real ||
                        form.kind == Edn::Kind::number;
    if ((!number && !is_word(form)) || text_of(&form).empty())
      reject(form, ":process must be a number or a name");
    return processes_.named(text_of(&form), static_cast<int>(form.kind), form.at);
  }

  // Keywords and strings are themselves; anything else is shown as it would be in JSON.
  static std::string text_of(const Edn* form) {
    if (form == nullptr || form->kind == Edn::Kind::nil) return {};
    const Value value = to_value(*form);
    return value.is_text() ? value.as_text() : to_json(value);
  }

  void take(const Edn& event) {
    find_members(event);
    Op op{.index = static_cast<std::int64_t>(imported_.ops.size())};
    const Edn& what = *found_.type;
    const auto kind = is_word(what) ? kind_named(what.text) : std::nullopt;
    if (!kind) reject(what, ":type must be :invoke, :ok, :fail or :info");
    op.kind = *kind;
    const bool has_process = found_.process != nullptr && found_.process->kind != Edn::Kind::nil;
    op.process = has_process ? client(*found_.process) : missing_process;
    op.f = text_of(found_.f);
    if (op.process != nemesis_process) write_small(op.f);
    if (found_.key != nullptr) op.key = key_of(*found_.key), keyed_ = true;
    op.node = text_of(found_.node);
    op.served_by = text_of(found_.served_by);
    op.error = text_of(found_.error);
    if (found_.value != nullptr) {
      if (op.process != nemesis_process) keep_apart(*found_.value);
      op.value = to_value(*found_.value);
    }
    if (op.f.empty() && is_unnamed_transaction(op)) op.f = "txn";
    if (!has_process) allow_missing_process(event, op);
    if (op.f.empty())
      reject(event, found_.f == nullptr ? "this event has no :f" : ":f must not be empty");
    if (found_.value == nullptr && needs_value(op)) reject(event, lacks_value(op, ":value", "nil"));
    if (found_.revision != nullptr && found_.revision->kind == Edn::Kind::integer)
      op.revision = found_.revision->integer;
    take_refusal(op, found_.error != nullptr);
    for (std::size_t i = 0; i < event.items.size(); i += 2)
      if (const auto move = messaging::move_recorded_by(event.items[i].text); !move.empty())
        keep_consumer_move(op, move, to_value(event.items[i + 1]));
    take_time();
    imported_.ops.push_back(std::move(op));
  }

  void allow_missing_process(const Edn& event, const Op& op) {
    lacks_process_ = true;
    if (may_lack_process(op)) return;
    if (found_.process == nullptr) reject(event, "this event has no :process");
    reject(*found_.process, ":process must be a number or a name");
  }

  void keep_apart(const Edn& form) {
    if (const Edn* twin = spellings_.twin(form)) reject(*twin, written_in_two_ways(*twin));
  }

  // The key 1 and the key "1" are two.
  std::string key_of(const Edn& form) {
    keep_apart(form);
    std::string key = text_of(&form);
    if (keys_.emplace(key, form.kind).first->second != form.kind)
      reject(form,
             "the key '" + excerpt(key) + "' is written in two ways in this file; write it in one");
    return key;
  }

  // A cas that failed for a reason of its own (a timeout, no connection) saw nothing.
  // `:error nil` says that the reason is not known, "compare-failed" that it was a refusal.
  void take_refusal(Op& op, bool has_error) const {
    if (op.kind != Kind::fail || !is_cas(op)) return;
    if (!has_error)
      op.error = fail_means_ == FailMeans::observed ? std::string(compare_failed) : "failed";
    else if (op.error == compare_failed && fail_means_ == FailMeans::absent)
      op.error = "failed";
  }

  void take_time() {
    const Edn* const number = found_.index;
    const Edn* const when = found_.time;
    all_indexed_ = all_indexed_ && number != nullptr && number->kind == Edn::Kind::integer;
    if (all_indexed_ && !indices_.empty() && number->integer <= indices_.back() && !first_back_)
      first_back_ = number->at;
    all_timed_ = all_timed_ && when != nullptr && when->kind == Edn::Kind::integer;
    if (all_indexed_) indices_.push_back(number->integer);
    if (all_timed_) times_.push_back(when->integer);
    any_timed_ = any_timed_ || (when != nullptr && when->kind != Edn::Kind::nil);
  }

  // Events that have both an index and a time stand where their time says, as in
  // clew's own histories. Else the order of the file is the truth, as it is to Knossos,
  // and times are kept only if they say the same.
  void place_in_time() {
    std::vector<Op>& ops = imported_.ops;
    if (all_timed_ && !times_.empty() &&
        std::all_of(times_.begin(), times_.end(),
                    [](std::int64_t time) { return time == jepsen_no_time; }))
      all_timed_ = any_timed_ = false;
    const bool ascending =
        std::adjacent_find(times_.begin(), times_.end(), std::greater_equal<>()) == times_.end();
    const bool timed = all_timed_ && (all_indexed_ || ascending);
    imported_.timed = timed;
    reordered_ = any_timed_ && !timed;
    if (!timed && all_indexed_ && first_back_) {
      if (!repeats_an_index(indices_))
        reader_.reject(*first_back_,
                       "this :index is not above that of the event before, and without :time the "
                       "order of the file counts; sort the events, or leave the indexes out");
      all_indexed_ = imported_.indexed = false;
      imported_.notes.emplace_back(repeated_index_note);
    }
    for (std::size_t i = 0; i < ops.size(); ++i) {
      ops[i].time = timed ? Nanos(times_[i]) : untimed(i);
      if (all_indexed_) ops[i].index = indices_[i];
    }
  }

  std::string_view text_;
  std::size_t counted_ = 0;  // Up to there lines were counted.
  std::uint32_t line_ = 1;
  EdnReader reader_;
  QuickEdn quick_{};
  std::optional<FailMeans> fail_means_;
  ReadLimits limits_;
  std::size_t next_look_ = 1 << 16;  // A small file is read whole, whatever the limits.
  Members<Edn> found_{};             // In the event that is read.
  Processes processes_{};
  Spellings spellings_{};
  SkippedComments comments_{};
  std::unordered_map<std::string, Edn::Kind> keys_{};
  Imported imported_{.format = Format::edn};
  bool keyed_ = false;  // Some event has a :key, if it is nil.
  bool lacks_process_ = false;
  bool all_indexed_ = true;
  bool all_timed_ = true;
  bool any_timed_ = false;
  bool reordered_ = false;
  std::optional<std::size_t> first_back_{};  // Where an index is no larger than the one before.
  std::vector<std::int64_t> indices_{};
  std::vector<std::int64_t> times_{};
  std::map<std::string, std::size_t> unknown_{};
};

}  // namespace

Imported import_edn(std::string_view text, const ImportOptions& options) {
  return EdnHistory(text, options).read();
}

std::optional<EdnEvent> import_edn_event(std::string_view line) {
  return EdnHistory(line, {}).read_one();
}

}  // namespace clew
