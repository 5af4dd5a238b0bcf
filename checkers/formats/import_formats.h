#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <unordered_map>

#include "checkers/formats/edn.h"
#include "checkers/formats/import.h"
#include "harness/io/consumer_moves.h"
#include "harness/util/excerpt.h"
#include "harness/util/huge_pages.h"

// One reader for each notation, for import.cpp alone.

namespace clew {

Imported import_jsonl(std::string& text, const ImportOptions& options);
inline constexpr const char* idle_fields =
    "--fields applies to Porcupine's operations in JSON, which have an Input and a Call; leave it "
    "out, or map those too, as in start=call";
bool is_jepsen_log(std::string_view text);
Imported import_jepsen_log(std::string_view text, FailMeans fail_means, const ReadLimits& limits);
Imported import_edn(std::string_view text, const ImportOptions& options);
bool is_plume_text(std::string_view text);
Imported import_plume(std::string_view text, const ReadLimits& limits);

// An event as QuickEdn would give it, with what must agree with the rest of its file.
struct EdnEvent {
  Op op{};
  std::optional<Edn::Kind> key_kind{};
  std::unordered_map<std::string, Edn::Kind> words{};
  std::map<std::string, std::size_t> unknown{};  // Members.
};
// Nothing unless the line is one event of a numbered client or the nemesis. Throws UsageError.
std::optional<EdnEvent> import_edn_event(std::string_view line);

inline constexpr const char* tuples_note =
    "values are taken as [key value] tuples, since the operations name their keys that way";
Tuples find_tuples(const std::vector<Op>& ops);
// Whether this invocation alone makes that Tuples::none.
bool rules_out_tuples(const Op& op);
// Takes the keys out of such tuples. Throws UsageError where a value is none.
void take_keys(Imported& imported, bool asked_for);
// A cas of [key old new] that has this key as a member too becomes [old new].
void drop_repeated_keys(Imported& imported);

// [key old new] or [[f key value] ...]. Most histories have neither.
inline bool has_triples(const Op& op) {
  if (!op.value.is_list() || op.value.as_list().empty()) return false;
  return op.value.as_list().size() == 3 || op.value.as_list()[0].is_list();
}

// Whether it is a list of [f key value], or of [r key].
bool is_transaction(const Value& value);
// Fills in the results of reads, the invocations and the processes that Elle lets one leave out.
void expand_elle_shorthand(Imported& imported);
// Calls transactions "txn", and removes the placeholders from their invoked reads.
void normalise_transactions(Imported& imported);

// --fail-means observed: a cas that failed without an error of its own was refused.
void observe_refusals(Imported& imported);
inline bool is_cas(const Op& op) {
  const std::string_view f = op.f;
  return f == "cas" || f == "cas-version";
}

// `member` is the value of the member that records `move`.
inline void keep_consumer_move(Op& op, std::string_view move, const Value& member) {
  const bool happened =
      !member.is_nil() && member != Value(false) && member != Value(Value::List{});
  if (happened && op.kind == Kind::ok) op.error = move;
}

// By its byte order mark.
bool is_utf16(std::string_view text);
std::string utf16_to_utf8(std::string text);

// What a record is that has these members and no type, and what to do; empty if nothing is known.
std::string other_form_with(const std::vector<std::string>& members);
inline constexpr std::string_view write_json_lines =
    R"(write JSON lines, one for each invocation and one for each completion, such as {"process":0,"type":"invoke","f":"write","value":1} and the same with "type":"ok")";

// Elle's histories often have no f, since every operation is a transaction. Only a failure may
// lack the transaction too.
inline bool is_unnamed_transaction(const Op& op) {
  if (op.process == nemesis_process) return false;
  return is_transaction(op.value) ||
         (op.value.is_nil() && (op.kind == Kind::fail || op.kind == Kind::info));
}

// Op::process of a transaction's event that names none, until supply_processes().
inline constexpr std::int64_t missing_process = INT64_MIN;
inline bool may_lack_process(const Op& op) {
  return is_unnamed_transaction(op) && (op.f == "txn" || op.f == "read" || op.f == "write");
}
// Of events that have their times, some with missing_process: gives each transaction a process of
// its own. Throws UsageError if others name theirs, or a completion fits several invocations.
void supply_processes(Imported& imported);

// Indexes that repeat state no order, so they cannot contradict that of the lines.
bool repeats_an_index(std::vector<std::int64_t> indexes);
inline constexpr const char* repeated_index_note =
    "an index occurs more than once, so the order of the lines counts and events are numbered by "
    "their place";

// Where a file tells no times, only an order: a millisecond an event, so that it can be drawn.
inline Nanos untimed(std::size_t place) { return std::chrono::milliseconds(place); }

// What jepsen.history gives events that have no time. Taken for a time, it would make all
// operations concurrent.
inline constexpr std::int64_t jepsen_no_time = -1;

// Room for one more event, when `at` bytes of `total` are read. Growing by what the rest promises
// moves the events once or twice, where doubling moves them often and needs more memory.
inline void make_room(std::vector<Op>& ops, std::size_t at, std::size_t total) {
  constexpr std::size_t sample = 4096;
  if (ops.size() < ops.capacity() || ops.size() < sample) return;
  const std::size_t expected = ops.size() + (total - at) / (at / ops.size());
  reserve_on_huge_pages(ops, std::max(expected + expected / 16, ops.size() + ops.size() / 4));
}

// "3 events", "1 line".
inline std::string counted(std::size_t count, std::string_view what) {
  return std::to_string(count) + " " + std::string(what) + (count == 1 ? "" : "s");
}

// The members of events that clew has no place for, each with the number of events that have it.
void tell_unknown(const std::map<std::string, std::size_t>& names, std::vector<std::string>& lost);

// Keywords, symbols, strings and odd numbers all become text. Where that would make two things
// one, a verdict could be wrong.
class Spellings {
 public:
  // What in `form` has the text of something else that was seen; null: nothing.
  const Edn* twin(const Edn& form) {
    const bool odd_number = form.kind == Edn::Kind::number && !to_value(form).is_large();
    if (form.kind == Edn::Kind::keyword || form.kind == Edn::Kind::symbol ||
        form.kind == Edn::Kind::text || odd_number)
      return seen_.try_emplace(form.text, form.kind).first->second == form.kind ? nullptr : &form;
    for (const Edn& item : form.items)
      if (const Edn* found = twin(item)) return found;
    return nullptr;
  }
  const std::unordered_map<std::string, Edn::Kind>& seen() const { return seen_; }

 private:
  std::unordered_map<std::string, Edn::Kind> seen_{};
};
inline std::string written_in_two_ways(const Edn& twin) {
  return "'" + excerpt(twin.text) +
         "' is written in two ways in this file (as :a, \"a\" or a), which clew cannot tell "
         "apart; write it in one";
}

}  // namespace clew
