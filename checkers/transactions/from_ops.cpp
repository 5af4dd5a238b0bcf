#include "checkers/transactions/from_ops.h"

#include "checkers/transactions/builder.h"
#include "harness/error.h"
#include "harness/util/excerpt.h"

namespace clew::txn {
namespace {

// "" unless it is [f key value].
std::string_view step_name(const Value& part) {
  const bool fits = part.is_list() && part.as_list().size() == 3 && part.as_list()[0].is_text();
  return fits ? std::string_view(part.as_list()[0].as_text()) : "";
}

bool overwrites(std::string_view name) { return name == "w" || name == "write"; }

class OpReader {
 public:
  OpReader(Builder& builder, Datatype datatype)
      : builder_(builder), lists_(datatype == Datatype::list_append) {}

  // Valid until the next call.
  Event read(const Op& op) {
    parts_.clear();
    values_.clear();
    if (op.f != "txn") reject(op, "the model has only txn, not '" + excerpt(op.f, 40) + "'");
    if (op.kind == Kind::invoke || op.kind == Kind::ok) {
      if (!op.value.is_list()) reject(op, "a transaction is a list of [f key value]");
      for (const Value& part : op.value.as_list()) add_part(op, part);
    }
    return {op.kind, op.index, op.process, op.time, op.server(), parts_, values_};
  }

  [[noreturn]] static void reject(const Op& op, const std::string& why) {
    throw UsageError("event " + std::to_string(op.index) + ": " + why);
  }

 private:
  void add_part(const Op& op, const Value& part) {
    const std::string_view name = step_name(part);
    const bool write = lists_ ? name == "append" : overwrites(name);
    if (!write && name != "r" && name != "read")
      reject(op, excerpt(to_text(part)) + " is no step of " +
                     (lists_ ? "list-append: [append key value] or [r key list]"
                             : "rw-register: [w key value] or [r key value]"));
    const Value &key = part.as_list()[1], &value = part.as_list()[2];
    if (write && value.is_nil())
      reject(op, "nil is written, which a read cannot tell from the empty key; write other values");
    const Id first = count_of(values_);
    if (write || (op.kind == Kind::ok && !value.is_nil())) {
      if (write || !lists_) {
        values_.push_back(builder_.token(value));
      } else if (value.is_list()) {
        for (const Value& item : value.as_list()) values_.push_back(builder_.token(item));
      } else {
        reject(op, "the read " + excerpt(to_text(part)) + " must return a list or nil");
      }
    }
    // Operations with different keys of their own share nothing.
    const Token token = builder_.token(op.key.empty() ? key : Value(Value::List{op.key, key}));
    parts_.push_back({write, token, first, count_of(values_)});
  }

  Builder& builder_;
  bool lists_;
  std::vector<Event::Part> parts_{};
  std::vector<Token> values_{};
};

}  // namespace

TxnHistory from_ops(std::span<const Op> ops, Datatype datatype, bool partial) {
  Builder builder(partial);
  builder.reserve(ops.size() / 2);
  OpReader reader(builder, datatype);
  if (partial)
    for (const Op& op : ops)
      if (op.process >= 0 && op.kind == Kind::invoke) builder.declare_writes(reader.read(op));
  for (const Op& op : ops) {
    if (op.process < 0) continue;
    if (partial && op.kind != Kind::invoke && !builder.is_open(op.process)) continue;
    if (const char* problem = builder.add(reader.read(op))) OpReader::reject(op, problem);
  }
  return builder.finish(datatype);
}

std::optional<Datatype> datatype_of(std::span<const Op> ops) {
  std::optional<Datatype> found;
  for (const Op& op : ops) {
    if (op.process < 0 || op.f != "txn" || !op.value.is_list()) continue;
    if (!found) found = Datatype::rw_register;
    for (const Value& part : op.value.as_list()) {
      const std::string_view name = step_name(part);
      if (name == "append") return Datatype::list_append;
      if (overwrites(name)) return Datatype::rw_register;
      if (!name.empty() && part.as_list()[2].is_list()) found = Datatype::list_append;
    }
  }
  return found;
}

}  // namespace clew::txn
