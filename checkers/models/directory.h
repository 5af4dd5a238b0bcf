#pragma once

#include <array>
#include <vector>

#include "checkers/model.h"

namespace clew {

// Five keys, "a" to "e", and two leases, 0 and 1. It starts empty and without leases.
//   get "a"                       -> ["a", value]
//   put ["a", value]              also detaches the key from its lease
//   delete "a"                    -> ["a", the number of keys deleted, or nil]
//   range                         -> [[key, value], ...] in order; a third item is ignored
//   scan {from, to, limit}        -> the same; `to` is exclusive, limit 0 is none
//   delete-range {from, to}       -> the number of keys deleted; anything else: not reported
//   transact {if, then, else}     -> {succeeded, gets}; transact-read is one without writes
//   transact-invalid {if, then, else} -> whether it was accepted, which it must not be
//   grant-lease 0
//   write-leased ["a", value, 0]  -> false, and no write, if there is no such lease
//   overwrite ["a", value]        -> false, and no write, if the key is absent; keeps its lease
//   revoke-lease 0                -> whether there was one; deletes the keys attached to it
struct Directory {
  static constexpr std::string_view name = "directory";
  static constexpr std::array<std::string_view, 13> functions = {
      "get",          "put",       "delete",          "range",       "scan",
      "delete-range", "transact",  "transact-read",   "grant-lease", "write-leased",
      "revoke-lease", "overwrite", "transact-invalid"};
  static constexpr std::uint8_t keys = 5, leases = 2, no_lease = leases, same_lease = leases + 1;

  enum class Do : std::uint8_t {
    get,
    put,
    erase,
    scan,
    erase_range,
    transact,
    grant,
    revoke,
    invalid
  };
  struct State {
    std::array<Atom, keys> values{};
    std::array<std::uint8_t, leases> attached{};  // A bit for each key.
    std::array<bool, leases> granted{};
    bool operator==(const State&) const = default;
  };
  struct Step {  // Of a transaction.
    Do does = Do::get;
    std::uint8_t key = 0;
    Atom value = nil_atom;
    bool operator==(const Step&) const = default;
  };
  struct Condition {
    std::uint8_t key = 0;
    bool equal = true;  // Else: present, with another value.
    Atom value = nil_atom;
    bool operator==(const Condition&) const = default;
  };
  struct Input {
    Do does = Do::get;
    std::uint8_t key = 0, end = keys, lease = no_lease;
    std::int64_t limit = 0;
    Atom value = nil_atom;
    std::vector<Condition> conditions{};
    std::vector<Step> then{}, otherwise{};
    bool operator==(const Input&) const = default;
  };
  struct Entry {
    std::uint8_t key = 0;  // `keys`: none of this directory's. 0 in the gets of a transaction.
    Atom value = nil_atom;
    bool operator==(const Entry&) const = default;
  };
  struct Output {
    bool succeeded = true;
    std::optional<std::int64_t> deleted{};
    std::vector<Entry> entries{};
    bool operator==(const Output&) const = default;
  };

  static State initial() { return {}; }
  static Output apply(State& state, const Input& input);
  static std::size_t hash(const State& state);
  static std::size_t hash(const Input& input);
  static bool matches(const Output& given, const Output& seen);
  static bool pure(const Input& input, const Output* output);

  static std::optional<Input> parse_input(const Op& op, Values& values);
  static Output parse_output(const Input& input, const Op& op, Values& values);
  static std::string show(const State& state, const Values& values);
  static std::string show(const Input& input, const Output* output, const Values& values);

  static std::string key_name(std::size_t key) { return {static_cast<char>('a' + key)}; }
  static std::uint8_t key_number(const Value& text);  // `keys` if it names none.
};
static_assert(Model<Directory> && KnowsPurity<Directory> && KnowsPartialAnswers<Directory>);

}  // namespace clew
