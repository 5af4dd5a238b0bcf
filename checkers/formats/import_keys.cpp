#include <algorithm>
#include <unordered_map>

#include "checkers/formats/import_formats.h"
#include "checkers/formats/words.h"
#include "harness/error.h"
#include "harness/util/excerpt.h"

namespace clew {
namespace {

std::size_t item_count(const Op& op) { return op.value.is_list() ? op.value.as_list().size() : 0; }

bool takes_no_argument(const Op& op) {
  return op.f == "read" || op.f == "dequeue" || op.f == "drain";
}

// [key value], [key old new] of a cas, or [key] of a read's invocation.
bool is_tuple(const Op& op) {
  const std::size_t items = item_count(op);
  return items == 2 || (items == 3 && is_cas(op)) ||
         (items == 1 && op.kind == Kind::invoke && takes_no_argument(op));
}

std::string key_text(const Value& key) { return key.is_text() ? key.as_text() : to_json(key); }

Value without_key(const Value::List& tuple) {
  if (tuple.size() == 3) return Value::List{tuple[1], tuple[2]};
  return tuple.size() == 2 ? tuple[1] : Value();
}

}  // namespace

bool rules_out_tuples(const Op& op) {
  return !op.key.empty() || !is_tuple(op) || op.value.as_list()[0].is_nil() ||
         is_transaction(op.value);
}

// A read of a register that holds pairs is invoked with nil or, in a history that Knossos
// completed, with its result. A read with a key is invoked with [key nil] or a placeholder.
Tuples find_tuples(const std::vector<Op>& ops) {
  bool any = false;
  bool keyed = false;
  bool reads_ask_nil = true;
  bool reads = false;
  std::unordered_map<std::int64_t, const Value*> open;  // Reads with a placeholder, by process.
  for (const Op& op : ops) {
    if (op.process < 0) continue;
    if (op.kind != Kind::invoke) {
      const auto read = open.find(op.process);
      if (read == open.end()) continue;
      if (op.kind == Kind::ok && item_count(op) == 2) {
        if (op.value.as_list()[0] != read->second->as_list()[0]) return Tuples::none;
        keyed |= op.value != *read->second;
      }
      open.erase(read);
      continue;
    }
    if (rules_out_tuples(op)) return Tuples::none;
    // The model kv finds the keys in such values itself.
    if (op.f == "get" || op.f == "put" || op.f == "delete") return Tuples::none;
    // Any cas has two items, so that alone says nothing.
    any |= !is_cas(op) || op.value.as_list().back().is_list();
    keyed |= item_count(op) == 3;
    if (!takes_no_argument(op)) continue;
    reads = true;
    if (without_key(op.value.as_list()).is_nil()) continue;
    reads_ask_nil = false;
    open[op.process] = &op.value;
  }
  if (keyed || (reads && reads_ask_nil)) return Tuples::certain;
  return any ? Tuples::possible : Tuples::none;
}

void take_keys(Imported& imported, bool asked_for) {
  std::unordered_map<std::int64_t, std::string> open;  // The key of each process' call.
  std::unordered_map<std::string, bool> is_text;       // By key: 1 and "1" are two.
  for (std::size_t i = 0; i < imported.ops.size(); ++i) {
    Op& op = imported.ops[i];
    if (op.process < 0) continue;
    const auto reject = [&](const std::string& why) {
      throw UsageError("line " + std::to_string(imported.lines[i]) + ": " +
                       (asked_for ? "--independent: " : "") + why);
    };
    if (!op.key.empty()) reject("this event has a key already, so its value cannot hold one too");
    if (!is_tuple(op)) {
      const bool invoked = op.kind != Kind::invoke && open.contains(op.process);
      if (invoked && needs_value(op))
        reject("this " + op.f + " of the key " + excerpt(open[op.process], 40) + " returned " +
               excerpt(to_text(op.value)) +
               ", which is not a [key value] tuple like its invocation");
      if (!invoked && (op.kind == Kind::invoke || op.kind == Kind::ok))
        reject("this value is not a [key value] tuple");
      op.key = open[op.process];
      continue;
    }
    const Value& key = op.value.as_list()[0];
    op.key = key_text(key);
    if (op.key.empty() || key.is_nil()) reject("the key must not be nil or empty");
    if (is_text.emplace(op.key, key.is_text()).first->second != key.is_text())
      reject("the key '" + excerpt(op.key) +
             "' is written in two ways in this file; write it in one");
    op.value = without_key(op.value.as_list());
    open[op.process] = op.key;
  }
}

void drop_repeated_keys(Imported& imported) {
  for (Op& op : imported.ops) {
    if (item_count(op) != 3 || op.key.empty() || !is_cas(op)) continue;
    if (key_text(op.value.as_list()[0]) != op.key) continue;
    op.value = without_key(op.value.as_list());
    imported.verbatim = false;
  }
}

}  // namespace clew
