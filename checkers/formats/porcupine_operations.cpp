#include "checkers/formats/porcupine_operations.h"

#include <algorithm>
#include <array>

#include "checkers/formats/import_formats.h"
#include "checkers/formats/words.h"
#include "harness/error.h"

namespace clew {
namespace {

using GoFieldNames = std::initializer_list<std::string_view>;

bool is_go_field(std::string_view name, GoFieldNames names) {
  return std::ranges::any_of(names, [&](std::string_view it) { return same_word(name, it); });
}

const Value* find_go_field(const Value& object, GoFieldNames names) {
  if (object.is_object())
    for (const auto& [name, value] : object.as_object())
      if (is_go_field(name, names)) return &value;
  return nullptr;
}

Value go_field(const Value& object, GoFieldNames names) {
  const Value* found = find_go_field(object, names);
  return found == nullptr ? Value() : *found;
}

bool is_go_zero(const Value& it) {
  return it.is_nil() || it == Value("") || it == Value(0) || it == Value(false);
}

// Only the user's own model knows what such a field means, and it could change the verdict.
void refuse_other_go_fields(const Value& object, const std::string& part, GoFieldNames known) {
  if (!object.is_object()) return;
  for (const auto& [name, value] : object.as_object())
    if (!is_go_field(name, known) && !value.is_nil() && value != Value(""))
      throw UsageError("clew does not know what \"" + excerpt(name) + "\" in " + part +
                       " means; remove it, or " + std::string(write_json_lines));
}

// Numbers are those of the key-value model in Porcupine's own tests. Others number differently.
std::string porcupine_function(const Value& op, const Value& argument) {
  static constexpr std::array<std::string_view, 6> known{"get",    "put",  "append",
                                                         "delete", "read", "write"};
  for (std::size_t i = 0; i < known.size(); ++i)
    if (op.is_text()
            ? same_word(op.as_text(), known[i])
            : i <= 2 && op == Value(static_cast<int>(i)) && is_go_zero(argument) == (i == 0))
      return std::string(known[i]);
  throw UsageError(
      "\"Op\" in Porcupine's Input must be get, put, append, delete, read or write, or else 0 for "
      "a get, and 1 "
      "or 2 "
      "for a put or an append of a value. Go writes only the fields that start with a capital");
}

}  // namespace

bool PorcupineOperations::is_one(std::string_view json) try {
  const Value record = parse_json(json);
  return find_go_field(record, {"input"}) != nullptr &&
         find_go_field(record, {"call"}) != nullptr && find_go_field(record, {"type"}) == nullptr;
} catch (const UsageError&) { return false; }

PorcupineOperations::Call PorcupineOperations::read(const Value& record) {
  const Value input = go_field(record, {"input"}), output = go_field(record, {"output"}),
              begin = go_field(record, {"call"}), end = go_field(record, {"return"}),
              client = go_field(record, {"clientid", "client_id", "client"}),
              op = go_field(input, {"op"}), key = go_field(input, {"key"}),
              argument = go_field(input, {"value"});
  if (!begin.is_int() || !(end.is_int() || end.is_nil()))
    throw UsageError(R"("Call" and "Return" of Porcupine's Operation must be integers)");
  for (const auto& [name, value] : record.as_object())
    if (!value.is_nil() && !is_go_field(name, {"input", "output", "call", "return", "clientid",
                                               "client_id", "client"}))
      ++unknown_[name];
  Op invocation{.time = Nanos(begin.as_int()),
                .process = client.is_int() ? std::max<std::int64_t>(client.as_int(), 0) : 0,
                .f = porcupine_function(op, argument),
                .key = key.is_text()  ? key.as_text()
                       : key.is_nil() ? ""
                                      : to_json(key)};
  refuse_other_go_fields(input, "Input", {"op", "key", "value"});
  refuse_other_go_fields(output, "Output", {"value", "unknown"});
  has_numbered_functions_ = has_numbered_functions_ || op.is_int();
  if (needs_value(invocation)) {
    if (find_go_field(input, {"value"}) == nullptr)
      throw UsageError(lacks_value(invocation, "\"Value\" in its Input", "null"));
    invocation.value = argument;
  }
  Op completion = invocation;
  completion.kind = Kind::info;
  if (end.is_nil() || end.as_int() == INT64_MAX || go_field(output, {"unknown"}) == Value(true))
    return {invocation, completion};
  if (end.as_int() < begin.as_int())
    throw UsageError(R"("Return" is before "Call"; write null if the operation never returned)");
  completion.kind = Kind::ok;
  completion.time = Nanos(end.as_int());
  if (needs_value(completion)) {
    const Value* result =
        output.is_object() ? find_go_field(output, {"value"}) : find_go_field(record, {"output"});
    if (result == nullptr)
      throw UsageError(lacks_value(completion, "\"Value\" in its Output", "null"));
    completion.value = *result;
  }
  return {invocation, completion};
}

void PorcupineOperations::add(std::string_view json, std::size_t line) try {
  calls_.emplace_back(read(parse_json(json))).line = static_cast<std::uint32_t>(line);
} catch (const UsageError& e) {
  throw UsageError("line " + std::to_string(line) + ": " + e.what());
}

// Porcupine orders operations by their times alone, and its ClientId is optional. Returns whether
// the clients had to be numbered anew, so that each has one operation at a time.
bool PorcupineOperations::separate_clients() {
  const auto end_of = [](const Call& call) {
    return call.completion.kind == Kind::ok ? call.completion.time : Nanos::max();
  };
  std::map<std::int64_t, Nanos> ends;
  if (std::ranges::all_of(calls_, [&](const Call& call) {
        Nanos& last = ends.try_emplace(call.invocation.process, Nanos::min()).first->second;
        return std::exchange(last, end_of(call)) < call.invocation.time;
      }))
    return false;
  std::multimap<Nanos, std::int64_t> clients;  // By the end of their last operation.
  for (Call& call : calls_) {
    const bool is_one_idle = !clients.empty() && clients.begin()->first < call.invocation.time;
    const std::int64_t client =
        is_one_idle ? clients.extract(clients.begin()).mapped() : std::ssize(clients);
    call.invocation.process = call.completion.process = client;
    clients.emplace(end_of(call), client);
  }
  return true;
}

void PorcupineOperations::move_into(Imported& imported) {
  std::ranges::sort(calls_, {},
                    [](const Call& it) { return std::pair(it.invocation.time, it.line); });
  if (separate_clients())
    imported.notes.emplace_back(
        "clients are numbered anew, as operations with one ClientId overlap");
  if (has_numbered_functions_)
    imported.notes.emplace_back(
        "Op 0 is taken as get, 1 as put and 2 as append, as in Porcupine's key-value model");
  tell_unknown(unknown_, imported.lost);
  for (Call& call : calls_)
    for (Op* op : {&call.invocation, &call.completion}) {
      if (op->f != "read" && op->f != "write") imported.model = "kv";
      op->index = std::ssize(imported.ops);
      imported.ops.push_back(std::move(*op));
      imported.lines.push_back(call.line);
    }
  imported.verbatim = false;
}

}  // namespace clew
