#pragma once

#include <cstdint>
#include <new>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

namespace clew {

// What operations carry: any JSON value, without JSON. Comparable and cheap to
// include; the text form lives in value_json.cpp. An object keeps the order in
// which its members were given.
//
// Two values are equal, here and to every checker, exactly if they are
//   whole numbers of the same size, however large     (42, 42.0 and "42" are three values)
//   other numbers that are the same double            (0.5 and 5e-1; 0.0 and -0.0)
//   the same text, byte by byte; the same boolean; nil both
//   lists of equal items in the same order
//   objects with equal members, in whatever order
class Value {
 public:
  using List = std::vector<Value>;
  using Member = std::pair<std::string, Value>;
  using Object = std::vector<Member>;

  Value() noexcept : data_() {}  // nil
  Value(bool b) : data_(b) {}
  Value(int i) : data_(std::int64_t{i}) {}
  Value(std::int64_t i) : data_(i) {}
  Value(double d) : data_(d + 0.0) {}  // Which makes a zero of -0.0.
  Value(const char* s) : data_(std::string(s)) {}
  Value(std::string s) : data_(std::move(s)) {}
  Value(List items) : data_(std::move(items)) {}
  // Most values are nil or an integer. These skip the variant's dispatch, which is slow.
  Value(const Value& other);
  Value(Value&& other) noexcept { take(other); }
  Value& operator=(const Value& other);
  Value& operator=(Value&& other) noexcept {
    if (this == &other) return *this;
    if (owns_memory()) destroy();
    take(other);
    return *this;
  }
  ~Value() {
    if (owns_memory()) destroy();
  }

  // Of members with the same name the last counts, at the place of the first.
  static Value object(Object members);
  // The whole number with these decimal digits, perhaps behind a '-': is_int() if 64 bits hold
  // it, else is_large().
  static Value whole(std::string digits);

  bool is_nil() const { return std::holds_alternative<std::monostate>(data_); }
  bool is_bool() const { return std::holds_alternative<bool>(data_); }
  bool is_int() const { return std::holds_alternative<std::int64_t>(data_); }
  bool is_large() const { return std::holds_alternative<Large>(data_); }
  bool is_real() const { return std::holds_alternative<double>(data_); }
  bool is_text() const { return std::holds_alternative<std::string>(data_); }
  bool is_list() const { return std::holds_alternative<List>(data_); }
  bool is_object() const { return std::holds_alternative<Object>(data_); }

  // These throw std::bad_variant_access on the wrong kind: ask first when the
  // value comes from a file or a server.
  bool as_bool() const { return std::get<bool>(data_); }
  std::int64_t as_int() const { return std::get<std::int64_t>(data_); }
  double as_real() const {
    return is_int() ? static_cast<double>(as_int()) : std::get<double>(data_);
  }
  const std::string& as_digits() const { return std::get<Large>(data_).digits; }  // Of is_large().
  const std::string& as_text() const { return std::get<std::string>(data_); }
  const List& as_list() const { return std::get<List>(data_); }
  const Object& as_object() const { return std::get<Object>(data_); }

  // The member `name`, or nullptr if there is none or this is no object.
  const Value* find(std::string_view name) const;

  bool operator==(const Value& other) const;

 private:
  struct Large {
    std::string digits{};
    bool operator==(const Large&) const = default;
  };
  using Data =
      std::variant<std::monostate, bool, std::int64_t, double, Large, std::string, List, Object>;
  static constexpr std::size_t scalar_types = 4;

  bool owns_memory() const { return data_.index() >= scalar_types; }
  void destroy() noexcept;
  // These begin the life of `data_`.
  void take(Value& other) noexcept {
    if (other.is_nil()) {
      ::new (&data_) Data();
    } else if (other.is_int()) {
      ::new (&data_) Data(other.as_int());
    } else {
      take_any(other);
    }
  }
  void take_any(Value& other) noexcept;

  union {
    Data data_;
  };
};

// Compact JSON on one line. Doubles keep a fraction ("42.0"), so that types survive a round trip.
std::string to_json(const Value& value);
void append_json(std::string& out, const Value& value);
void append_json_string(std::string& out, std::string_view text);
// Equal values, and only they, have the same text here.
std::string canonical_json(const Value& value);

// Throws UsageError with the byte offset if `text` is no JSON document.
Value parse_json(std::string_view text);

// Short text for people: 7, nil, "a", [1 2].
std::string to_text(const Value& value);

}  // namespace clew
