#pragma once

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "harness/op.h"

// The words of a history, which other programs write in capitals as well.

namespace clew {

inline char lower(char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; }

// Whether `text` is `word`, which is written small.
inline bool same_word(std::string_view text, std::string_view word) {
  return text.size() == word.size() && std::equal(text.begin(), text.end(), word.begin(),
                                                  [](char a, char b) { return lower(a) == b; });
}

inline std::optional<Kind> kind_named(std::string_view text) {
  for (const Kind kind : {Kind::invoke, Kind::ok, Kind::fail, Kind::info})
    if (same_word(text, to_string(kind))) return kind;
  return std::nullopt;
}

inline bool has_capitals(std::string_view text) {
  return std::any_of(text.begin(), text.end(), [](char c) { return lower(c) != c; });
}

// What an event of a file tells, each by its name. Absent: nullptr.
template <class Form>
struct Members {
  const Form* index = nullptr;
  const Form* time = nullptr;
  const Form* process = nullptr;
  const Form* type = nullptr;
  const Form* f = nullptr;
  const Form* key = nullptr;
  const Form* value = nullptr;
  const Form* node = nullptr;
  const Form* error = nullptr;
  const Form* revision = nullptr;
  const Form* served_by = nullptr;

  // Where to put the member `name`; nullptr if events have none of that name.
  const Form** place(std::string_view name, bool has_process) {
    if (!has_process && same_word(name, "client")) return &process;
    const std::array<std::pair<std::string_view, const Form**>, 11> all{
        {{"process", &process},
         {"type", &type},
         {"f", &f},
         {"value", &value},
         {"time", &time},
         {"index", &index},
         {"key", &key},
         {"node", &node},
         {"error", &error},
         {"revision", &revision},
         {"served_by", &served_by}}};
    for (const auto& [known, member] : all)
      if (same_word(name, known)) return member;
    return nullptr;
  }
};

// Functions of clients are written small by all models; those of a nemesis are only shown.
inline void write_small(std::string& f) { std::transform(f.begin(), f.end(), f.begin(), lower); }

// Whether an event says nothing without a value: a write of what? a read of what?
// Taken for nil, either would change the verdict.
inline bool needs_value(const Op& op) {
  const auto any = [&](std::initializer_list<std::string_view> functions) {
    return std::find(functions.begin(), functions.end(), op.f) != functions.end();
  };
  if (op.process == nemesis_process) return false;
  if (op.kind == Kind::invoke)
    return any({"write", "cas", "cas-version", "put", "append", "enqueue", "add", "remove",
                "contains", "add-and-get", "txn"});
  return op.kind == Kind::ok &&
         any({"read", "get", "dequeue", "drain", "contains", "add-and-get", "txn"});
}
inline std::string lacks_value(const Op& op, std::string_view name, std::string_view nil) {
  return "this " + op.f + " has no " + std::string(name) + ": " +
         (op.kind == Kind::invoke ? "what was its argument?" : "what did it return?") + " Write " +
         std::string(nil) + " for nothing";
}

}  // namespace clew
