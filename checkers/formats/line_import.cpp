#include "checkers/formats/line_import.h"

#include <array>
#include <charconv>

#include "checkers/formats/import_formats.h"
#include "checkers/formats/words.h"
#include "harness/error.h"
#include "harness/store/ordered_events.h"
#include "harness/util/short_text.h"

namespace clew {
namespace {

void need_usual(bool usual) {
  if (!usual) throw NotStreamable("it needs the reader of whole files");
}

template <class T>
void need_same(std::optional<T>& first, T now) {
  if (!first) first = now;
  need_usual(first == now);
}

}  // namespace

[[gnu::flatten]] bool LineImport::read(std::string_view line, bool unterminated, Op& op) {
  if (events_ == 0) is_json_ = line.starts_with("{\"");
  if (unterminated && line.starts_with('{') && line.find('}') == std::string_view::npos &&
      line.find('\r') == std::string_view::npos && is_json_)
    return false;
  need_usual(line.ends_with('}') && (is_json_ ? read_json(line, op) : read_edn(line, op)));
  place(op);
  if (op.process == nemesis_process) return true;
  const bool first = !tuples_;
  need_same(tuples_, op.key.empty());
  if (op.key.empty()) take_key(op);
  if (op.value.is_list())
    need_usual(!(first && is_transaction(op.value)) &&
               !(is_cas(op) && op.value.as_list().size() == 3));
  const std::string_view f = op.f;
  need_usual(f != "txn" && f != "drain" && !has_capitals(f));
  return true;
}

bool LineImport::read_json(std::string_view line, Op& op) {
  if (!json_->read(line, op)) return false;
  has_key_ = !op.key.empty() || line.find("\"key\"") != std::string_view::npos;
  return true;
}

bool LineImport::read_edn(std::string_view line, Op& op) {
  if (edn_.read(line, op) != line.size()) {
    // Events of the nemesis have all kinds of values.
    Imported one;
    try {
      one = import_edn(line, {});
    } catch (const UsageError&) { return false; }
    if (one.ops.size() != 1 || one.ops[0].process != nemesis_process || one.cut ||
        !one.lost.empty() || one.timed != timed_)
      return false;
    op = std::move(one.ops[0]);
    if (!one.indexed) op.index = EventReader::no_index;
    if (!one.timed) op.time = EventReader::no_time;
    return timed_ || line.find(":time") == std::string_view::npos;
  }
  if (op.kind == Kind::fail && is_cas(op) && !edn_.has_error()) op.error = "failed";
  // Then :a and "a" cannot both occur.
  has_key_ = edn_.has_key();
  if (has_key_) need_same(key_kind_, edn_.key_kind());
  if (has_key_ && edn_.key_kind() != Edn::Kind::integer) need_same(word_kind_, edn_.key_kind());
  if (op.process != nemesis_process)
    for (const QuickEdn::Word& word : edn_.words()) need_same(word_kind_, word.kind);
  return true;
}

void LineImport::place(Op& op) {
  const bool timed = op.time != EventReader::no_time, indexed = op.index != EventReader::no_index;
  if (events_ == 0) {
    timed_ = timed;
    indexed_ = indexed;
  }
  need_usual(timed == timed_ && indexed == indexed_ && op.time.count() != jepsen_no_time);
  if (indexed && !timed) need_usual(op.index > std::exchange(last_index_, op.index));
  if (timed && !indexed && !is_json_) need_usual(op.time > std::exchange(last_time_, op.time));
  if (!timed) op.time = untimed(events_);
  if (!indexed) op.index = static_cast<std::int64_t>(events_);
  ++events_;
}

// Of jepsen.independent, as long as find_tuples() would be certain of it once somebody reads.
void LineImport::take_key(Op& op) {
  need_usual(!has_key_ && op.value.is_list() && op.value.as_list().size() == 2 &&
             !is_transaction(op.value));
  const std::string_view f = op.f;
  need_usual(f != "get" && f != "put" && f != "delete");
  const Value& key = op.value.as_list()[0];
  need_same(text_in_tuples_, key.is_text());
  need_usual(key.is_int() || (key.is_text() && !key.as_text().empty()));
  if (key.is_text()) {
    op.key = key.as_text();
  } else {
    std::array<char, 24> digits{};
    char* const end = std::to_chars(digits.begin(), digits.end(), key.as_int()).ptr;
    assign_padded(op.key, {digits.begin(), end});
  }
  op.value = op.value.as_list()[1];
  if (op.kind != Kind::invoke || (f != "read" && f != "dequeue")) return;
  need_usual(op.value.is_nil());
  reads_ = true;
}

std::vector<std::string> LineImport::lost() const {
  std::vector<std::string> lost;
  tell_unknown(json_->unknown(), lost);
  return lost;
}

std::vector<std::string> LineImport::notes() const {
  if (!tuples_.value_or(false)) return {};
  need_usual(reads_);
  return {tuples_note};
}

}  // namespace clew
