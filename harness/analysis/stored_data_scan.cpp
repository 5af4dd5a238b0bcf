#include "harness/analysis/stored_data_scan.h"

#include <algorithm>

#include "harness/util/nearest.h"

namespace clew {
namespace {

// As a key, a counter or a collection begins.
bool is_empty(const Value& value) {
  if (value.is_list()) return std::ranges::all_of(value.as_list(), is_empty);
  return value.is_nil() || contains({"0", "\"\"", "{}"}, to_json(value));
}

// Of a part of a transaction, such as ["r", "x", 1].
bool is_empty_read(const Value& part) {
  if (!part.is_list() || part.as_list().size() != 3) return false;
  const Value& f = part.as_list()[0];
  return (f == Value("r") || f == Value("read")) && is_empty(part.as_list()[2]);
}

}  // namespace

void StoredDataScan::see(const ClientEvent& event) {
  const Op& op = event.op;
  if (op.kind == Kind::ok) see_set(op);
  if (has_stored_) return;
  has_stored_ = op.kind == Kind::ok && shows_stored_data(event);
  if (op.kind != Kind::invoke || (!event.changes && op.f != "txn")) return;
  has_tried_ = true;
  if (op.f == "write")
    sent_.insert(to_json(op.value));
  else if (op.f == "cas" && op.value.is_list() && !op.value.as_list().empty())
    sent_.insert(to_json(op.value.as_list().back()));
  else
    has_other_writes_ = true;
}

bool StoredDataScan::shows_stored_data(const ClientEvent& event) const {
  const Op& op = event.op;
  if (op.f == "txn" && op.value.is_list())
    return !std::ranges::all_of(op.value.as_list(), is_empty_read);
  if (event.changes) return true;
  // Some recorders never learn the outcome of a write, and leave it to the reads to show it.
  if (op.value.is_nil()) return false;
  return sent_.contains(to_json(op.value)) ||
         ((has_other_writes_ || op.value.is_list() || op.value.is_object()) && !is_empty(op.value));
}

void StoredDataScan::see_set(const Op& op) {
  if (op.f == "add") {
    ++adds_;
    ++unread_adds_[op.key];
  } else if (op.f == "read") {
    has_set_ = has_set_ || op.value.is_list();  // A counter has adds too.
    if (!unread_adds_.empty()) unread_adds_.erase(op.key);
  }
}

const char* StoredDataScan::why_vacuous() const {
  if (has_tried_ && !has_stored_) return nothing_stored;
  std::uint64_t unread = 0;
  for (const auto& [key, count] : unread_adds_) unread += count;
  return has_set_ && 2 * unread > adds_ ? set_not_read : nullptr;
}

}  // namespace clew
