#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <nlohmann/json.hpp>

#include "harness/error.h"
#include "harness/value.h"

namespace clew {
namespace {

using Json = nlohmann::json;

// Makes a value while the text is read: no tree of JSON stands between, which would take time
// that grows with the square of an object's members, and the digits of large numbers.
class Builder final : public Json::json_sax_t {
 public:
  Value take() { return std::move(root_); }
  std::string& problem() { return problem_; }

  bool null() override { return add({}); }
  bool boolean(bool value) override { return add(value); }
  bool number_integer(std::int64_t value) override { return add(value); }
  bool number_unsigned(std::uint64_t value) override {
    return add(value > INT64_MAX ? Value::whole(std::to_string(value))
                                 : Value(static_cast<std::int64_t>(value)));
  }
  bool number_float(double value, const std::string& text) override {
    return add(text.find_first_of(".eE") == std::string::npos ? Value::whole(text) : Value(value));
  }
  bool string(std::string& text) override { return add(std::move(text)); }
  bool binary(Json::binary_t& /*bytes*/) override { return false; }  // JSON has none.

  bool start_object(std::size_t /*size*/) override { return open_.emplace_back(), true; }
  bool key(std::string& name) override {
    open_.back().members.emplace_back(std::move(name), Value());
    return true;
  }
  bool end_object() override { return close(Value::object(std::move(open_.back().members))); }
  bool start_array(std::size_t /*size*/) override {
    open_.emplace_back().list = true;
    return true;
  }
  bool end_array() override { return close(std::move(open_.back().items)); }

  bool parse_error(std::size_t byte, const std::string& /*token*/,
                   const Json::exception& error) override {
    constexpr int out_of_range = 406;
    problem_ = error.id == out_of_range ? "a number is beyond what a double can hold"
                                        : "no JSON at byte " + std::to_string(byte);
    return false;
  }

 private:
  struct Open {
    bool list = false;
    Value::List items{};
    Value::Object members{};
  };

  bool add(Value value) {
    if (open_.empty()) {
      root_ = std::move(value);
    } else if (open_.back().list) {
      open_.back().items.push_back(std::move(value));
    } else {
      open_.back().members.back().second = std::move(value);
    }
    return true;
  }
  bool close(Value value) {
    open_.pop_back();
    return add(std::move(value));
  }

  std::vector<Open> open_{};
  Value root_{};
  std::string problem_{};
};

void append_int(std::string& out, std::int64_t number) {
  std::array<char, 24> digits{};
  const auto end = std::to_chars(digits.data(), digits.data() + digits.size(), number).ptr;
  out.append(digits.data(), end);
}

void append_real(std::string& out, double number) {
  if (!std::isfinite(number)) {
    out += "null";  // JSON has no other word for it.
    return;
  }
  std::array<char, 40> digits{};
  const auto end = std::to_chars(digits.data(), digits.data() + digits.size(), number).ptr;
  const std::string_view text(digits.data(), static_cast<std::size_t>(end - digits.data()));
  out += text;
  if (text.find_first_of(".e") == std::string_view::npos) out += ".0";
}

// A value is walked by recursion: text from a stranger must not exhaust the stack.
constexpr std::size_t most_nested = 200;

bool nests_too_deeply(std::string_view text) {
  std::size_t depth = 0;
  bool quoted = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (quoted) {
      if (c == '\\') ++i;
      if (c == '"') quoted = false;
    } else if (c == '"') {
      quoted = true;
    } else if (c == '[' || c == '{') {
      if (++depth > most_nested) return true;
    } else if ((c == ']' || c == '}') && depth > 0) {
      --depth;
    }
  }
  return false;
}

// `sorted`: members by name.
void write(std::string& out, const Value& value, bool sorted) {
  if (value.is_nil()) {
    out += "null";
  } else if (value.is_bool()) {
    out += value.as_bool() ? "true" : "false";
  } else if (value.is_int()) {
    append_int(out, value.as_int());
  } else if (value.is_large()) {
    out += value.as_digits();
  } else if (value.is_real()) {
    append_real(out, value.as_real());
  } else if (value.is_text()) {
    append_json_string(out, value.as_text());
  } else if (value.is_list()) {
    out += '[';
    for (const Value& item : value.as_list()) {
      if (&item != value.as_list().data()) out += ',';
      write(out, item, sorted);
    }
    out += ']';
  } else {
    std::vector<const Value::Member*> members;
    for (const Value::Member& member : value.as_object()) members.push_back(&member);
    if (sorted)
      std::sort(members.begin(), members.end(),
                [](const auto* a, const auto* b) { return a->first < b->first; });
    out += '{';
    for (const Value::Member* member : members) {
      if (out.back() != '{') out += ',';
      append_json_string(out, member->first);
      out += ':';
      write(out, member->second, sorted);
    }
    out += '}';
  }
}

}  // namespace

// Bytes that are no UTF-8 become U+FFFD: a server may answer anything, and the file must stay JSON.
void append_json_string(std::string& out, std::string_view text) {
  const auto is_plain = [](char c) { return c >= ' ' && c <= '~' && c != '"' && c != '\\'; };
  if (std::ranges::all_of(text, is_plain))
    out.append(1, '"').append(text).append(1, '"');
  else
    out += Json(text).dump(-1, ' ', false, Json::error_handler_t::replace);
}

void append_json(std::string& out, const Value& value) { write(out, value, false); }

std::string to_json(const Value& value) {
  std::string out;
  append_json(out, value);
  return out;
}

Value parse_json(std::string_view text) {
  if (nests_too_deeply(text))
    throw UsageError("lists and objects nest deeper than " + std::to_string(most_nested) +
                     " levels");
  Builder builder;
  if (!Json::sax_parse(text, &builder)) throw UsageError(builder.problem());
  return builder.take();
}

std::string canonical_json(const Value& value) {
  std::string out;
  write(out, value, true);
  return out;
}

std::string to_text(const Value& value) {
  if (value.is_nil()) return "nil";
  if (value.is_list()) {
    std::string out = "[";
    for (const Value& item : value.as_list()) {
      if (out.size() > 1) out += ' ';
      out += to_text(item);
    }
    return out + "]";
  }
  return to_json(value);
}

}  // namespace clew
