#include "checkers/formats/porcupine_operations.h"

#include <algorithm>

#include "checkers/formats/import_formats.h"
#include "checkers/formats/words.h"
#include "harness/error.h"

namespace clew {

bool PorcupineOperations::is_one(std::string_view json) const try {
  const Value record = parse_json(json);
  return fields_.find(Part::record, record, "input") != nullptr &&
         fields_.find(Part::record, record, "call") != nullptr &&
         std::ranges::none_of(record.as_object(),
                              [](const auto& member) { return same_word(member.first, "type"); });
} catch (const UsageError&) { return false; }

// Only the user's own model knows what such a field means, and it could change the verdict.
void PorcupineOperations::refuse_unknown_fields(Part part, const Value& object) const {
  if (!object.is_object()) return;
  for (const auto& [name, value] : object.as_object()) {
    const std::string_view role = fields_.role_of(part, name);
    const std::string field = "clew does not know what \"" + excerpt(name) + "\" in " +
                              (part == Part::input ? "Input" : "Output") + " means";
    if (role.empty() && !value.is_nil() && value != Value("")) throw UsageError(field);
    if (role == "ok" && value != Value(true) && !fields_.is_given(part, name))
      throw UsageError(field +
                       " if it is not true: an unknown outcome (the role ok), no effect (applied), "
                       "a failed comparison (swapped) or a missing key (found)");
    const bool is_flag = role == "ok" || role == "applied" || role == "swapped" || role == "found";
    if (is_flag && !value.is_bool() && !value.is_nil())
      throw UsageError("\"" + excerpt(name) + "\" in Output must be true or false");
  }
}

Op PorcupineOperations::read_input(const Value& input) {
  const auto field = [&](std::string_view role) { return fields_.get(Part::input, input, role); };
  const Value op = field("op"), key = field("key"), argument = field("value");
  refuse_unknown_fields(Part::input, input);
  std::optional<std::string> f = fields_.function(op);
  if (!f && !fields_.maps_functions()) {
    f = numbered_function(op, argument);
    has_numbered_functions_ = true;
  }
  if (!f)
    throw UsageError(
        "\"Op\" in Porcupine's Input must be get, put, append, delete, read, write or cas, or else "
        "0 "
        "for a get, and 1 or 2 for a put or an append of a value. Go writes only the fields that "
        "start with a capital");
  Op invocation{.f = *f};
  if (!key.is_nil()) invocation.key = key.is_text() ? key.as_text() : to_json(key);
  if (!needs_value(invocation)) return invocation;
  if (fields_.find(Part::input, input, "value") == nullptr)
    throw UsageError(lacks_value(invocation, "\"Value\" in its Input", "null"));
  invocation.value = argument;
  if (*f != "cas") return invocation;
  if (fields_.find(Part::input, input, "expected") == nullptr)
    throw UsageError(
        "this cas has no expected value; name its field, as in --fields Input.Old=expected");
  invocation.value = Value::List{field("expected"), argument};
  return invocation;
}

// Of an operation that has returned. Go may leave out a field that is false.
void PorcupineOperations::read_output(const Value* output, Op& completion) {
  const Value none;
  const Value& object = output == nullptr ? none : *output;
  const auto field = [&](std::string_view role) { return fields_.get(Part::output, object, role); };
  const auto is_false = [&](std::string_view role) {
    return field(role) == Value(false) ||
           (field(role).is_nil() && fields_.maps(Part::output, role));
  };
  if (field("unknown") == Value(true) || !is_go_zero(field("error"))) return;
  refuse_unknown_fields(Part::output, object);
  const bool may_fail = fields_.maps(Part::output, "applied") || completion.f == "cas";
  if (is_false("ok") || (may_fail && object.is_nil())) return;
  if (completion.f == "cas" && !fields_.maps(Part::output, "swapped") && field("ok").is_nil())
    throw UsageError(
        "this cas does not tell whether it swapped; name that field, as in --fields "
        "Output.Ok=swapped");
  const bool is_refused = completion.f == "cas" && is_false("swapped");
  completion.kind = is_refused || is_false("applied") ? Kind::fail : Kind::ok;
  if (is_refused && !is_false("applied")) completion.error = compare_failed;
  if (!needs_value(completion)) {
    if (field("found") == Value(true)) ++unknown_["Found of a write"];
    return;
  }
  const Value* result = object.is_object() ? fields_.find(Part::output, object, "value") : output;
  if (is_false("found")) {
    if (result != nullptr && !is_go_zero(*result))
      throw UsageError("this " + completion.f + " has a value, but has found nothing");
  } else if (result == nullptr) {
    throw UsageError(lacks_value(completion, "\"Value\" in its Output", "null"));
  } else {
    completion.value = *result;
  }
}

PorcupineOperations::Call PorcupineOperations::read(const Value& record) {
  const auto field = [&](std::string_view role) { return fields_.get(Part::record, record, role); };
  const Value begin = field("call"), end = field("return"), client = field("client");
  if (!begin.is_int() || !(end.is_int() || end.is_nil()))
    throw UsageError(R"("Call" and "Return" of Porcupine's Operation must be integers)");
  for (const auto& [name, value] : record.as_object())
    if (!value.is_nil() && fields_.role_of(Part::record, name).empty()) ++unknown_[name];
  Op invocation = read_input(field("input"));
  invocation.time = Nanos(begin.as_int());
  invocation.process = client.is_int() ? std::max<std::int64_t>(client.as_int(), 0) : 0;
  Op completion = invocation;
  completion.kind = Kind::info;
  if (end.is_nil() || end.as_int() == INT64_MAX) return {invocation, completion};
  read_output(fields_.find(Part::record, record, "output"), completion);
  if (completion.kind == Kind::info) return {invocation, completion};
  if (end.as_int() < begin.as_int())
    throw UsageError(R"("Return" is before "Call"; write null if the operation never returned)");
  completion.time = Nanos(end.as_int());
  return {invocation, completion};
}

void PorcupineOperations::add(std::string_view json, std::size_t line) {
  Value record;
  try {
    record = parse_json(json);
    if (refusal_.empty()) calls_.emplace_back(read(record)).line = static_cast<std::uint32_t>(line);
  } catch (const UsageError& e) {
    if (refusal_.empty()) refusal_ = "line " + std::to_string(line) + ": " + e.what();
  }
  fields_.survey(record);
}

// Porcupine orders operations by their times alone, and its ClientId is optional. Returns whether
// the clients had to be numbered anew, so that each has one operation at a time.
bool PorcupineOperations::separate_clients() {
  const auto end_of = [](const Call& call) {
    return call.completion.kind != Kind::info ? call.completion.time : Nanos::max();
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
  if (!refusal_.empty()) {
    const std::string proposal = fields_.proposal();
    if (proposal.empty()) throw UsageError(refusal_);
    throw UsageError(refusal_ + ". If this is what the fields mean, add --fields '" + proposal +
                     "'" +
                     (proposal.find("=?") == std::string::npos ? "" : ", and replace each ?"));
  }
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
      if (op->f == "get" || op->f == "put" || op->f == "append" || op->f == "delete")
        imported.model = "kv";
      op->index = std::ssize(imported.ops);
      imported.ops.push_back(std::move(*op));
      imported.lines.push_back(call.line);
    }
  imported.verbatim = false;
}

}  // namespace clew
