#pragma once

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "harness/clock.h"
#include "harness/error.h"
#include "harness/value.h"

namespace clew {

// Maps a struct to JSON and back. One function for each type lists the members for both directions:
//   void fields(JsonFields& json, Exit& it) { json("time", it.time)("node", it.node); }
// Reading ignores unknown members, and throws UsageError with the path of what does not fit.
// Writing builds no tree, since that of a long run's results takes hundreds of megabytes.
class JsonFields {
 public:
  enum class Missing : std::uint8_t { is_error, keeps_default };
  using Pairs = std::vector<std::pair<std::string, std::string>>;

  // Both end with a line break. A document is indented, and is not copied: its fields() must not
  // change it while it is written.
  template <class T>
  static std::string line(T it) {
    return JsonFields().written(it);
  }
  template <class T>
  static std::string document(const T& it, bool is_indented = true) {
    JsonFields json;
    json.is_indented_ = is_indented;
    return json.written(const_cast<T&>(it));
  }
  template <class T>
  static Value encode(T it) {
    return parse_json(line(std::move(it)));
  }
  template <class T>
  static void decode(const Value& value, T& it, Missing missing = Missing::is_error) {
    JsonFields json;
    json.read_ = &value;
    json.missing_ = missing;
    json.map(it);
  }

  bool is_reading() const { return read_ != nullptr; }
  // Whether the object that is read has this member; when one is written, `is_set`.
  bool has(const char* name, bool is_set = true) const {
    return is_reading() ? read_->find(name) != nullptr : is_set;
  }

  template <class T>
  JsonFields& operator()(const char* name, T& member) {
    return at(name, [&] { map(member); });
  }
  // A member that may be missing. It is written if `is_set`.
  template <class T>
  JsonFields& optional(const char* name, T& member, bool is_set = true) {
    return has(name, is_set) ? (*this)(name, member) : *this;
  }
  template <class T>
  JsonFields& optional(const char* name, std::optional<T>& member) {
    return has(name, member.has_value()) ? (*this)(name, member ? *member : member.emplace())
                                         : *this;
  }
  // The same, but one that is not set is written as null.
  template <class T>
  JsonFields& nullable(const char* name, T& member) {
    return is_null(name, member.empty()) ? *this : (*this)(name, member);
  }
  template <class T>
  JsonFields& nullable(const char* name, std::optional<T>& member) {
    return is_null(name, !member) ? *this : (*this)(name, member ? *member : member.emplace());
  }
  // Whether the member is null or missing. When writing, it writes the null if `is_unset`.
  bool is_null(const char* name, bool is_unset);
  // For other readers of the file. `compute` is called only when writing.
  template <class Compute>
  JsonFields& derived(const char* name, const Compute& compute) {
    if (is_reading()) return *this;
    auto value = compute();
    return (*this)(name, value);
  }
  // An inner object that has no struct of its own. `body` lists its members.
  template <class Body>
  JsonFields& group(const char* name, const Body& body) {
    return at(name, [&] { map_object(body); });
  }
  // Objects whose members here are not those of their fields().
  template <class T, class Body>
  JsonFields& list(const char* name, std::vector<T>& items, const Body& body) {
    return at(name, [&] { map_list(items, [&](T& item) { map_object([&] { body(item); }); }); });
  }
  // An enumeration, by the names of its values in order.
  template <class Enum>
  JsonFields& code(const char* name, Enum& member, std::span<const char* const> codes) {
    return at(name, [&] { map_code(member, {codes.begin(), codes.end()}); });
  }
  // The same by to_string(). Its values count from 0 to `last`.
  template <class Enum>
  JsonFields& code(const char* name, Enum& member, Enum last) {
    std::vector<std::string_view> codes;
    for (int value = 0; value <= static_cast<int>(last); ++value)
      codes.push_back(to_string(static_cast<Enum>(value)));
    return at(name, [&] { map_code(member, codes); });
  }
  // As a string, since 64 bits do not fit the numbers of every reader.
  JsonFields& digits(const char* name, std::uint64_t& member);
  // As an object that keeps their order.
  JsonFields& members(const char* name, Pairs& pairs);
  // It must be there, and be this one.
  JsonFields& schema(std::string_view name);

 private:
  // A member's name, or else a list's index.
  struct Step {
    std::string_view name{};
    std::size_t index = 0;
  };

  template <class T>
  std::string written(T& it) {
    map(it);
    return std::move(out_ += '\n');
  }

  template <class Body>
  JsonFields& at(std::string_view name, const Body& body) {
    if (!is_reading()) {
      begin_member(name);
      body();
    } else if (const Value* member = find(name)) {
      within({name}, *member, body);
    }
    return *this;
  }

  template <class Body>
  void within(Step step, const Value& value, const Body& body) {
    const Value* outer = std::exchange(read_, &value);
    path_.push_back(step);
    body();
    path_.pop_back();
    read_ = outer;
  }

  template <class Body>
  void map_object(const Body& body) {
    is_reading() ? need(read_->is_object(), "an object") : open('{');
    body();
    if (!is_reading()) close('}');
  }

  template <class T, class Each>
  void map_list(std::vector<T>& items, const Each& each) {
    if (is_reading()) {
      need(read_->is_list(), "a list");
      items.clear();
      for (const Value& item : read_->as_list())
        within({.index = items.size()}, item, [&] { each(items.emplace_back()); });
      return;
    }
    open('[');
    for (T& item : items) {
      begin_item();
      each(item);
    }
    close(']');
  }

  void map(bool& it);
  void map(double& it);
  void map(Nanos& it);  // `never` is null.
  void map(std::string& it);
  void map(std::filesystem::path& it);
  void map(std::pair<std::string, std::string>& it);
  void map(Value& it);

  template <class T>
  void map(std::vector<T>& items) {
    map_list(items, [&](T& item) { map(item); });
  }

  template <class T>
  void map(std::map<std::string, T>& items) {
    map_object([&] {
      if (!is_reading()) {
        std::vector<std::string> names;
        for (auto& item : items) at(distinct(item.first, names), [&] { map(item.second); });
        return;
      }
      for (const Value::Member& item : read_->as_object())
        within({item.first}, item.second, [&] { map(items[item.first]); });
    });
  }

  template <class T>
  void map(T& it) {
    if constexpr (std::is_integral_v<T>) {
      if (!is_reading()) return void(out_ += std::to_string(it));
      const std::string text = integer_text();
      need(std::from_chars(text.data(), text.data() + text.size(), it).ec == std::errc{},
           "an integer that fits");
    } else {
      map_object([&] { fields(*this, it); });
    }
  }

  template <class Enum>
  void map_code(Enum& it, const std::vector<std::string_view>& codes) {
    if (!is_reading()) return append_json_string(out_, codes.at(static_cast<std::size_t>(it)));
    it = static_cast<Enum>(index_in(codes));
  }

  std::size_t index_in(const std::vector<std::string_view>& codes) const;
  const Value* find(std::string_view name) const;
  std::string integer_text() const;  // Empty for any other value.
  std::string path(std::string_view member = {}) const;
  void need(bool fits, std::string_view wanted) const;

  static std::string distinct(const std::string& name, std::vector<std::string>& repaired);
  void write(const Value& value);
  void open(char bracket);
  void close(char bracket);
  void new_line();
  void begin_item();
  void begin_member(std::string_view name);

  const Value* read_ = nullptr;
  Missing missing_ = Missing::is_error;
  std::vector<Step> path_{};

  std::string out_{};
  std::size_t depth_ = 0;
  bool is_indented_ = false;
  bool is_empty_ = true;  // The innermost list or object so far.
};

}  // namespace clew
