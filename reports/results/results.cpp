#include "reports/results/results.h"

#include <algorithm>
#include <cstdint>
#include <limits>
#include <nlohmann/json.hpp>
#include <set>
#include <type_traits>
#include <utility>

#include "checkers/usual_verbs.h"
#include "harness/error.h"
#include "reports/results/results_fields.h"
#include "reports/wording.h"

namespace clew {
namespace {

using Json = nlohmann::ordered_json;
constexpr std::string_view schema = "clew.results/1";

// Writes what Json::dump(1) would, without a tree: that of a long run takes hundreds of megabytes.
class Writer {
 public:
  template <class T>
  void operator()(std::string_view name, const T& value) {
    next_item();
    write_text(name);
    out_ += ": ";
    write(value);
  }
  void nullable(const char* name, const std::string& text) {
    if (text.empty()) return (*this)(name, Json());
    (*this)(name, text);
  }
  void nullable(const char* name, const Cause& cause) {
    nullable(name, static_cast<const std::string&>(cause));
    if (!cause.empty()) (*this)("cause_code", cause.code());
  }
  template <class T>
  void optional(const char* name, const std::optional<T>& value) {
    if (!value) return (*this)(name, Json());
    (*this)(name, *value);
  }
  template <class T>
  void unless_empty(const char* name, const T& value) {
    if (!value.empty()) (*this)(name, value);
  }
  // For readers of the file only; told anew from the rest when it is read.
  template <class F>
  void derived(const char* name, F value) {
    (*this)(name, value());
  }
  template <class F>
  void group(const char* name, F body) {
    next_item();
    write_text(name);
    out_ += ": ";
    enclose("{}", [&] { body(*this); });
  }

  std::string document(const Results& results) {
    enclose("{}", [&] {
      (*this)("schema", std::string(schema));
      fields(*this, results);
    });
    out_ += '\n';
    return std::move(out_);
  }

 private:
  void new_line() {
    out_ += '\n';
    out_.append(depth_, ' ');
  }
  void next_item() {
    if (!std::exchange(empty_, false)) out_ += ',';
    new_line();
  }
  template <class F>
  void enclose(const char* brackets, const F& items) {
    out_ += brackets[0];
    ++depth_;
    empty_ = true;
    items();
    --depth_;
    if (!std::exchange(empty_, false)) new_line();
    out_ += brackets[1];
  }

  void write_text(std::string_view text) {
    for (const char c : text)
      if (c < ' ' || c > '~' || c == '"' || c == '\\') return write(Json(text));
    out_ += '"';
    out_ += text;
    out_ += '"';
  }
  void write(const Json& json) {
    for (const char c :
         json.is_null() ? "null" : json.dump(1, ' ', false, Json::error_handler_t::replace)) {
      if (c == '\n') {
        new_line();
      } else {
        out_ += c;
      }
    }
  }
  void write(const Value& value) { write(Json::parse(to_json(value))); }

  template <class T>
  void write(const std::vector<T>& list) {
    enclose("[]", [&] {
      for (const T& item : list) {
        next_item();
        write(item);
      }
    });
  }

  template <class T>
  void write(const std::map<std::string, T>& map) {
    // Names that differ only in bytes that are no UTF-8 would become one name.
    std::set<std::string> names;
    enclose("{}", [&] {
      for (const auto& [name, value] : map) {
        std::string clean = plain(name, name.size());
        while (!names.insert(clean).second) clean += '\'';
        (*this)(clean, value);
      }
    });
  }

  template <class T>
  void write(const T& value) {
    if constexpr (std::same_as<T, Nanos>) {
      out_ += value == Nanos::max() ? "null" : std::to_string(value.count());
    } else if constexpr (std::same_as<T, Outcome> || std::same_as<T, Kind> ||
                         std::same_as<T, Guaranteed> || std::same_as<T, ClaimStatus>) {
      write_text(to_string(value));
    } else if constexpr (std::same_as<T, std::pair<std::string, std::string>>) {
      write(std::vector{value.first, value.second});
    } else if constexpr (std::same_as<T, std::string>) {
      write_text(value);
    } else if constexpr (std::same_as<T, bool>) {
      out_ += value ? "true" : "false";
    } else if constexpr (std::is_integral_v<T>) {
      out_ += std::to_string(value);
    } else if constexpr (std::is_floating_point_v<T>) {
      write(Json(value));
    } else {
      enclose("{}", [&] { fields(*this, value); });
    }
  }

  std::string out_;
  std::size_t depth_ = 0;
  bool empty_ = true;  // The innermost list or object so far.
};

// Who writes a document takes some stack for each of its levels.
constexpr int most_nested = 100;

bool deeper_than(const Json& json, int levels) {
  return json.is_structured() &&
         (levels == 0 || std::any_of(json.begin(), json.end(), [levels](const Json& item) {
            return deeper_than(item, levels - 1);
          }));
}

// Members that are missing keep their defaults, members it does not know are
// passed over: files of later clews of this schema stay readable.
class Reader {
 public:
  Reader(const Json& json, std::string path) : json_(json), path_(std::move(path)) {
    if (!json.is_object()) refuse(path_, "an object");
  }
  template <class T>
  void operator()(const char* name, T& value) const {
    const auto it = json_.find(name);
    if (it != json_.end()) decode(*it, value, inside(name));
  }
  void nullable(const char* name, std::string& text) const {
    const auto it = json_.find(name);
    if (it != json_.end() && !it->is_null()) decode(*it, text, inside(name));
  }
  void nullable(const char* name, Cause& cause) const {
    std::string message, code;
    nullable(name, message);
    nullable("cause_code", code);
    cause = code.empty() ? Cause::from_message(message) : Cause(code, message);
  }
  template <class T>
  void optional(const char* name, std::optional<T>& value) const {
    const auto it = json_.find(name);
    if (it != json_.end() && !it->is_null()) decode(*it, value.emplace(), inside(name));
  }
  template <class T>
  void unless_empty(const char* name, T& value) const {
    (*this)(name, value);
  }
  template <class F>
  void derived(const char*, F) const {}
  template <class F>
  void group(const char* name, F body) const {
    const auto it = json_.find(name);
    if (it == json_.end()) return;
    const Reader inner(*it, inside(name));
    body(inner);
  }

 private:
  [[noreturn]] static void refuse(const std::string& path, const std::string& wanted) {
    throw UsageError("results: " + (path.empty() ? "the document" : path) + " is not " + wanted +
                     "; was the file edited?");
  }
  std::string inside(const std::string& name) const {
    return path_.empty() ? name : path_ + "." + name;
  }

  template <class T>
  static void decode(const Json& json, std::vector<T>& list, const std::string& path) {
    if (!json.is_array()) refuse(path, "a list");
    list.clear();
    for (std::size_t i = 0; i < json.size(); ++i)
      decode(json[i], list.emplace_back(), path + "[" + std::to_string(i) + "]");
  }

  template <class T>
  static void decode(const Json& json, std::map<std::string, T>& map, const std::string& path) {
    if (!json.is_object()) refuse(path, "an object");
    map.clear();
    for (const auto& [name, item] : json.items()) decode(item, map[name], path + "." + name);
  }

  template <class T>
  static void decode(const Json& json, T& value, const std::string& path) {
    if constexpr (std::same_as<T, Nanos>) {
      if (json.is_null()) {
        value = Nanos::max();
        return;
      }
      std::int64_t count = 0;
      decode_whole(json, count, path, "integer nanoseconds or null");
      value = Nanos(count);
    } else if constexpr (std::same_as<T, Value>) {
      if (deeper_than(json, most_nested)) refuse(path, "a value that people can read");
      value = parse_json(json.dump());
    } else if constexpr (std::same_as<T, Outcome>) {
      decode_word(json, value, {Outcome::valid, Outcome::unknown, Outcome::invalid}, path);
    } else if constexpr (std::same_as<T, Kind>) {
      decode_word(json, value, {Kind::invoke, Kind::ok, Kind::fail, Kind::info}, path);
    } else if constexpr (std::same_as<T, ClaimStatus>) {
      using enum ClaimStatus;
      decode_word(json, value, {held, violated, not_tested, not_applicable, waived, not_shown},
                  path);
    } else if constexpr (std::same_as<T, Guaranteed>) {
      const auto level =
          json.is_string() ? guaranteed(json.get_ref<const std::string&>()) : std::nullopt;
      if (!level) refuse(path, "a consistency model that this clew knows");
      value = *level;
    } else if constexpr (std::same_as<T, std::pair<std::string, std::string>>) {
      if (!json.is_array() || json.size() != 2) refuse(path, "a pair of texts");
      decode(json[0], value.first, path + "[0]");
      decode(json[1], value.second, path + "[1]");
    } else if constexpr (std::same_as<T, std::string>) {
      if (!json.is_string()) refuse(path, "a text");
      value = json.template get<std::string>();
    } else if constexpr (std::same_as<T, bool>) {
      if (!json.is_boolean()) refuse(path, "true or false");
      value = json.template get<bool>();
    } else if constexpr (std::same_as<T, double>) {
      if (!json.is_number()) refuse(path, "a number");
      value = json.template get<double>();
    } else if constexpr (std::is_integral_v<T>) {
      decode_whole(json, value, path, "an integer that fits");
    } else {
      const Reader reader(json, path);
      fields(reader, value);
    }
  }

  template <class T>
  static void decode_whole(const Json& json, T& value, const std::string& path,
                           const std::string& wanted) {
    if (json.is_number_unsigned()) {
      const auto number = json.get<std::uint64_t>();
      if (!std::in_range<T>(number)) refuse(path, wanted);
      value = static_cast<T>(number);
    } else if (json.is_number_integer()) {
      const auto number = json.get<std::int64_t>();
      if (!std::in_range<T>(number)) refuse(path, wanted);
      value = static_cast<T>(number);
    } else {
      refuse(path, wanted);
    }
  }

  template <class T>
  static void decode_word(const Json& json, T& value, std::initializer_list<T> words,
                          const std::string& path) {
    std::string known;
    for (const T word : words) {
      if (json.is_string() && json.get_ref<const std::string&>() == to_string(word)) {
        value = word;
        return;
      }
      known += (known.empty() ? "" : ", ") + std::string(to_string(word));
    }
    refuse(path, "one of " + known);
  }

  const Json& json_;
  std::string path_;
};

// A counterexample points into its own calls, and they return after they are invoked: the drawings
// rely on it.
void check_places(const Results& results) {
  for (const Verdict& verdict : results.verdicts) {
    for (const Counterexample& shown : verdict.counterexamples) {
      const auto refuse = [&] {
        throw UsageError("results: the counterexample of key " + plain(shown.key, 60) +
                         " does not hang together; was the file edited?");
      };
      for (const ShownCall& call : shown.calls)
        if (call.returned < call.invoked) refuse();
      const auto check = [&](const auto& places) {
        for (const auto& place : places)
          if (place.call >= shown.calls.size()) refuse();
      };
      check(shown.order);
      check(shown.blocked);
      for (const LegalOrder& other : shown.other_orders) check(other.order), check(other.blocked);
      for (std::size_t k = 0; k < shown.cycle.size(); ++k)
        if (shown.cycle[k].from >= shown.calls.size() ||
            shown.cycle[k].to != shown.cycle[(k + 1) % shown.cycle.size()].from)
          refuse();
    }
  }
}

}  // namespace

Outcome counted_outcome(const Results& results, const Verdict& verdict) {
  return results.expects_promised && verdict.by_promise ? verdict.by_promise->outcome
                                                        : verdict.outcome;
}

std::string results_to_json(const Results& results) { return Writer().document(results); }

Results results_from_json(const std::string& text) {
  Json document;
  try {
    document = Json::parse(text);
  } catch (const Json::parse_error& e) {
    throw UsageError("results: no JSON at byte " + std::to_string(e.byte) +
                     "; the file is cut or was edited");
  } catch (const Json::exception&) {  // 1e999
    throw UsageError("results: a number that no computer holds; the file is damaged");
  }
  const auto it = document.is_object() ? document.find("schema") : document.end();
  if (it == document.end() || *it != schema)
    throw UsageError("results: schema " +
                     (it == document.end() || !it->is_string() ? std::string("missing")
                                                               : plain(it->dump(), 80)) +
                     ", but this clew reads " + std::string(schema) +
                     "; use the clew that wrote the file");
  Results results;
  const Reader reader(document, "");
  fields(reader, results);
  check_places(results);
  if (results.verbs.empty())  // Of before they were declared.
    for (const auto& [f, tally] : results.by_function) results.verbs.push_back(usual_verb(f));
  return results;
}

}  // namespace clew
