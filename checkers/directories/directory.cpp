#include "checkers/models/directory.h"

#include <algorithm>

#include "checkers/models/arguments.h"

namespace clew {
namespace {

using Do = Directory::Do;

void store(Directory::State& state, std::uint8_t key, Atom value) {
  state.values[key] = value;
  for (std::uint8_t& keys : state.attached) keys &= static_cast<std::uint8_t>(~(1U << key));
}

Directory::Output run_transaction(Directory::State& state, const Directory::Input& input) {
  Directory::Output out;
  out.succeeded = std::ranges::all_of(input.conditions, [&](const Directory::Condition& each) {
    const Atom held = state.values[each.key];
    return each.equal ? held == each.value : held != nil_atom && held != each.value;
  });
  for (const Directory::Step& step : out.succeeded ? input.then : input.otherwise) {
    if (step.does == Do::get)
      out.entries.push_back({0, state.values[step.key]});
    else
      store(state, step.key, step.value);
  }
  return out;
}

const Value& member_of(const Op& op, const char* name) {
  const Value* member = op.value.find(name);
  if (member == nullptr) bad_value(op, std::string("an object with \"") + name + '"');
  return *member;
}

const Value::List& list_in(const Op& op, const Value& value, std::size_t least = 0) {
  if (!value.is_list() || value.as_list().size() < least)
    bad_value(op, "the lists that docs/reference/client-protocol.md describes");
  return value.as_list();
}

std::uint8_t key_in(const Op& op, const Value& value) {
  const std::uint8_t key = Directory::key_number(value);
  if (key == Directory::keys) bad_value(op, "keys from a to e");
  return key;
}

std::uint8_t lease_in(const Op& op, const Value& value) {
  if (value != Value(0) && value != Value(1)) bad_value(op, "the lease 0 or 1");
  return static_cast<std::uint8_t>(value.as_int());
}

Directory::Input bounds_of(Do does, const Op& op) {
  const Value& to = member_of(op, "to");
  return {
      .does = does,
      .key = key_in(op, member_of(op, "from")),
      .end = to == Value(Directory::key_name(Directory::keys)) ? Directory::keys : key_in(op, to)};
}

std::vector<Directory::Step> steps_of(const Op& op, const char* branch, Values& values) {
  std::vector<Directory::Step> steps;
  for (const Value& each : list_in(op, member_of(op, branch))) {
    const Value::List& items = list_in(op, each, 2);
    Directory::Step step{.key = key_in(op, items[1])};
    if (items[0] == Value("put")) {
      step.does = Do::put;
      step.value = values.intern(list_in(op, each, 3)[2]);
    } else if (items[0] == Value("delete")) {
      step.does = Do::erase;
    } else if (items[0] != Value("get")) {
      bad_value(op, "steps that get, put or delete");
    }
    steps.push_back(step);
  }
  return steps;
}

Directory::Input transaction_of(const Op& op, Values& values) {
  Directory::Input input{.does = Do::transact,
                         .then = steps_of(op, "then", values),
                         .otherwise = steps_of(op, "else", values)};
  for (const Value& each : list_in(op, member_of(op, "if"))) {
    const Value::List& items = list_in(op, each, 3);
    const bool equal = items[1] == Value("=");
    if (!equal && items[1] != Value("!=")) bad_value(op, "conditions with = or !=");
    input.conditions.push_back({key_in(op, items[0]), equal, values.intern(items[2])});
  }
  return input;
}

bool boolean_in(const Op& op, const Value& value) {
  if (!value.is_bool()) bad_value(op, "true or false in its response");
  return value.as_bool();
}

bool only_gets(const std::vector<Directory::Step>& steps) {
  return std::ranges::all_of(steps, [](const auto& step) { return step.does == Do::get; });
}

std::string steps_text(const std::vector<Directory::Step>& steps, const Values& values) {
  std::string text;
  for (const Directory::Step& step : steps) {
    const std::string key = Directory::key_name(step.key);
    text += text.empty() ? " " : ", ";
    if (step.does == Do::put)
      text += "put " + key + "=" + values.text(step.value);
    else
      text += (step.does == Do::get ? "get " : "delete ") + key;
  }
  return text.empty() ? " nothing" : text;
}

std::string request_text(const Directory::Input& input, const Values& values) {
  const std::string key = Directory::key_name(input.key);
  const std::string lease =
      input.lease == Directory::same_lease ? "its lease" : "lease " + std::to_string(input.lease);
  const std::string span = input.key < input.end
                               ? key + ".." + Directory::key_name(input.end - 1U)
                               : "from " + key + " up to " + Directory::key_name(input.end);
  switch (input.does) {
    case Do::get: return "get " + key;
    case Do::put:
      return "put " + key + "=" + values.text(input.value) +
             (input.lease == Directory::no_lease ? "" : " with " + lease);
    case Do::erase: return "delete " + key;
    case Do::scan:
      return "range " + span + (input.limit > 0 ? " limit " + std::to_string(input.limit) : "");
    case Do::erase_range: return "delete " + span;
    case Do::grant: return "grant " + lease;
    case Do::revoke: return "revoke " + lease;
    case Do::invalid: return "invalid transaction";
    case Do::transact: break;
  }
  std::string text;
  for (const Directory::Condition& each : input.conditions)
    text += (text.empty() ? "if " : " and ") + Directory::key_name(each.key) +
            (each.equal ? "=" : "!=") + values.text(each.value);
  if (text.empty()) return "transact" + steps_text(input.then, values);
  return text + " then" + steps_text(input.then, values) + " else" +
         steps_text(input.otherwise, values);
}

std::string entry_text(const Directory::Entry& entry, const Values& values) {
  return (entry.key == Directory::keys ? "?" : Directory::key_name(entry.key)) + "=" +
         values.text(entry.value);
}

}  // namespace

std::uint8_t Directory::key_number(const Value& text) {
  if (!text.is_text() || text.as_text().size() != 1) return keys;
  const int number = text.as_text()[0] - 'a';
  return number >= 0 && number < keys ? static_cast<std::uint8_t>(number) : keys;
}

Directory::Output Directory::apply(State& state, const Input& input) {
  Output out;
  switch (input.does) {
    case Do::get: out.entries.push_back({input.key, state.values[input.key]}); break;
    case Do::invalid: out.succeeded = false; break;
    case Do::put:
      if (input.lease == same_lease) {
        out.succeeded = state.values[input.key] != nil_atom;
        if (out.succeeded) state.values[input.key] = input.value;
        break;
      }
      out.succeeded = input.lease == no_lease || state.granted[input.lease];
      if (!out.succeeded) break;
      store(state, input.key, input.value);
      if (input.lease != no_lease)
        state.attached[input.lease] |= static_cast<std::uint8_t>(1U << input.key);
      break;
    case Do::scan:
      for (std::uint8_t key = input.key; key < input.end; ++key)
        if (state.values[key] != nil_atom &&
            (input.limit <= 0 || std::ssize(out.entries) < input.limit))
          out.entries.push_back({key, state.values[key]});
      break;
    case Do::erase:
    case Do::erase_range:
      out.deleted = 0;
      for (std::uint8_t key = input.key; key < input.end; ++key) {
        if (state.values[key] != nil_atom) ++*out.deleted;
        store(state, key, nil_atom);
      }
      break;
    case Do::transact: return run_transaction(state, input);
    case Do::grant: state.granted[input.lease] = true; break;
    case Do::revoke:
      out.succeeded = std::exchange(state.granted[input.lease], false);
      for (std::uint8_t key = 0; key < keys; ++key)
        if ((state.attached[input.lease] >> key & 1) != 0) store(state, key, nil_atom);
      break;
  }
  return out;
}

std::size_t Directory::hash(const State& state) {
  std::size_t all =
      hash_all({state.attached[0], state.attached[1], state.granted[0], state.granted[1]});
  for (const Atom value : state.values) all = hash_all({all, value});
  return all;
}

std::size_t Directory::hash(const Input& input) {
  std::size_t all =
      hash_all({static_cast<unsigned>(input.does), input.key, input.end, input.lease, input.value});
  for (const Step& step : input.then) all = hash_all({all, step.key, step.value});
  return all;
}

bool Directory::matches(const Output& given, const Output& seen) {
  return given.succeeded == seen.succeeded && given.entries == seen.entries &&
         (!seen.deleted || given.deleted == seen.deleted);
}

bool Directory::pure(const Input& input, const Output* output) {
  if (input.does == Do::get || input.does == Do::scan || input.does == Do::invalid) return true;
  if (input.does != Do::transact)
    return output != nullptr && (!output->succeeded || output->deleted == 0);
  if (output != nullptr) return only_gets(output->succeeded ? input.then : input.otherwise);
  return only_gets(input.then) && only_gets(input.otherwise);
}

std::optional<Directory::Input> Directory::parse_input(const Op& op, Values& values) {
  if (op.f == "get") return Input{.does = Do::get, .key = key_in(op, op.value)};
  if (op.f == "put" || op.f == "write-leased" || op.f == "overwrite") {
    const Value::List& items = list_in(op, op.value, op.f == "write-leased" ? 3 : 2);
    return Input{.does = Do::put,
                 .key = key_in(op, items[0]),
                 .lease = op.f == "put"         ? no_lease
                          : op.f == "overwrite" ? same_lease
                                                : lease_in(op, items[2]),
                 .value = values.intern(items[1])};
  }
  if (op.f == "delete") {
    const std::uint8_t key = key_in(op, op.value);
    return Input{.does = Do::erase, .key = key, .end = static_cast<std::uint8_t>(key + 1)};
  }
  if (op.f == "range") return Input{.does = Do::scan};
  if (op.f == "scan") {
    Input input = bounds_of(Do::scan, op);
    input.limit = integer_of(op, member_of(op, "limit"), "an integer as its limit");
    return input;
  }
  if (op.f == "delete-range") return bounds_of(Do::erase_range, op);
  if (op.f == "transact" || op.f == "transact-read") return transaction_of(op, values);
  if (op.f == "transact-invalid") return Input{.does = Do::invalid};
  if (op.f == "grant-lease") return Input{.does = Do::grant, .lease = lease_in(op, op.value)};
  if (op.f == "revoke-lease") return Input{.does = Do::revoke, .lease = lease_in(op, op.value)};
  return std::nullopt;
}

Directory::Output Directory::parse_output(const Input& input, const Op& op, Values& values) {
  Output out;
  switch (input.does) {
    case Do::get:
      out.entries.push_back({input.key, values.intern(list_in(op, op.value, 2)[1])});
      break;
    case Do::put: out.succeeded = input.lease == no_lease || boolean_in(op, op.value); break;
    case Do::scan:
      for (const Value& each : list_in(op, op.value)) {
        const Value::List& items = list_in(op, each, 2);
        out.entries.push_back({key_number(items[0]), values.intern(items[1])});
      }
      break;
    case Do::erase:
      if (const Value& count = list_in(op, op.value, 2)[1]; count.is_int())
        out.deleted = count.as_int();
      break;
    case Do::erase_range:
      if (op.value.is_int()) out.deleted = op.value.as_int();
      break;
    case Do::transact:
      out.succeeded = boolean_in(op, member_of(op, "succeeded"));
      for (const Value& each : list_in(op, member_of(op, "gets")))
        out.entries.push_back({0, values.intern(each)});
      break;
    case Do::grant: break;
    case Do::invalid:
    case Do::revoke: out.succeeded = boolean_in(op, op.value); break;
  }
  return out;
}

std::string Directory::show(const State& state, const Values& values) {
  std::string text;
  for (std::uint8_t key = 0; key < keys; ++key) {
    if (state.values[key] == nil_atom) continue;
    text += (text.empty() ? "" : " ") + entry_text({key, state.values[key]}, values);
    for (std::size_t lease = 0; lease < leases; ++lease)
      if ((state.attached[lease] >> key & 1) != 0) text += "(lease " + std::to_string(lease) + ")";
  }
  return "{" + text + "}";
}

std::string Directory::show(const Input& input, const Output* output, const Values& values) {
  std::string request = request_text(input, values);
  if (output == nullptr) return request;
  if (output->deleted) return request + " -> " + std::to_string(*output->deleted) + " deleted";
  std::string entries;
  for (const Entry& entry : output->entries)
    entries += (entries.empty() ? "" : " ") +
               (input.does == Do::scan ? entry_text(entry, values) : values.text(entry.value));
  if (input.does == Do::get) return request + " -> " + entries;
  if (input.does == Do::scan) return request + " -> {" + entries + "}";
  if (input.does == Do::transact)
    return request + (output->succeeded ? " -> then [" : " -> else [") + entries + "]";
  if (input.does == Do::invalid)
    return request + (output->succeeded ? " -> accepted" : " -> rejected");
  if (output->succeeded) return request;
  return request + (input.lease == same_lease ? " -> no such key" : " -> no such lease");
}

}  // namespace clew
