#pragma once

#include <algorithm>
#include <optional>
#include <span>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "harness/clock.h"
#include "harness/error.h"
#include "harness/value.h"

namespace clew {

// Writes a record as a JSON object, or reads it from one. One function for each type lists the
// members for both: void fields(JsonFields& json, Exit& it) { json("time", it.time); }
// Reading throws UsageError.
class JsonFields {
 public:
  template <class T>
  static Value encode(T it) {
    if constexpr (std::is_same_v<T, Nanos>) {
      return it == Nanos::max() ? Value() : Value(std::int64_t{it.count()});
    } else if constexpr (std::is_convertible_v<T, Value>) {
      return Value(std::move(it));
    } else if constexpr (std::is_integral_v<T>) {
      return static_cast<std::int64_t>(it);
    } else if constexpr (requires { it.emplace_back(); }) {
      Value::List items;
      for (auto& item : it) items.push_back(encode(std::move(item)));
      return items;
    } else {
      JsonFields json;
      fields(json, it);
      return Value::object(std::move(json.written_));
    }
  }

  template <class T>
  static void decode(const Value& value, T& it, const char* name) {
    if constexpr (std::is_same_v<T, Value>) {
      it = value;
    } else if constexpr (std::is_same_v<T, Nanos>) {
      it = value.is_nil() ? Nanos::max() : Nanos(need(value, value.is_int(), name).as_int());
    } else if constexpr (std::is_same_v<T, bool>) {
      it = need(value, value.is_bool(), name).as_bool();
    } else if constexpr (std::is_integral_v<T>) {
      it = static_cast<T>(
          need(value, value.is_int() && std::in_range<T>(value.as_int()), name).as_int());
    } else if constexpr (std::is_same_v<T, double>) {
      it = need(value, value.is_real(), name).as_real();
    } else if constexpr (std::is_same_v<T, std::string>) {
      it = need(value, value.is_text(), name).as_text();
    } else if constexpr (requires { it.emplace_back(); }) {
      for (const Value& item : need(value, value.is_list(), name).as_list())
        decode(item, it.emplace_back(), name);
    } else {
      JsonFields json;
      json.read_ = &need(value, value.is_object(), name);
      fields(json, it);
    }
  }

  template <class T>
  JsonFields& operator()(const char* name, T& member) {
    if (read_ == nullptr) {
      written_.emplace_back(name, encode(member));
    } else {
      decode(*need(*read_, has(name), name).find(name), member, name);
    }
    return *this;
  }
  // A member that a line may lack. It is written if `is_set`.
  template <class T>
  JsonFields& optional(const char* name, T& member, bool is_set = true) {
    return has(name, is_set) ? (*this)(name, member) : *this;
  }
  template <class T>
  JsonFields& optional(const char* name, std::optional<T>& member) {
    return has(name, member.has_value()) ? (*this)(name, member ? *member : member.emplace())
                                         : *this;
  }
  // An enumeration, by the names of its values.
  template <class Enum>
  JsonFields& code(const char* name, Enum& member, std::span<const char* const> codes) {
    std::string text = codes[static_cast<std::size_t>(member)];
    (*this)(name, text);
    const auto found = std::ranges::find(codes, text);
    need({}, found != codes.end(), name);
    member = static_cast<Enum>(found - codes.begin());
    return *this;
  }
  // Whether the line that is read has this member; when one is written, `is_set`.
  bool has(const char* name, bool is_set = true) const {
    return read_ == nullptr ? is_set : read_->find(name) != nullptr;
  }

 private:
  static const Value& need(const Value& value, bool fits, const char* name) {
    if (!fits)
      throw UsageError("\"" + std::string(name) + "\" is missing, or not what clew writes");
    return value;
  }

  const Value* read_ = nullptr;
  Value::Object written_{};
};

}  // namespace clew
