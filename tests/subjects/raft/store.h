#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

namespace raft {

// A write as it stands in the log.
struct Command {
  // Who asked for it: a node's session, from its start to its end, numbers its commands by tickets.
  std::uint64_t session = 0;
  std::uint64_t ticket = 0;
  std::uint64_t settled = 0;  // It sends none below this one any more.
  std::string key{};
  std::string value{};  // Empty: it deletes the key.
  std::optional<std::string>
      old{};  // Write only if that is the value now; empty: if there is none.

  std::string encode() const;
  static Command decode(std::string_view bytes);  // Throws Malformed.
};

// What the log is about: keys and their values. Every node applies the same commands in the same
// order, and so has the same.
class Store {
 public:
  enum class Outcome : std::uint8_t {
    written,
    differs,   // From `old`.
    repeated,  // Was applied before: commands are sent again when no answer comes.
  };
  Outcome apply(const Command& command);
  const std::string* find(const std::string& key) const;               // nullptr: there is none.
  bool holds(const std::string& key, const std::string& value) const;  // Empty: none.

  std::string save(bool with_sessions = true) const;
  void restore(std::string_view state, bool keeps_other_keys = false);  // Throws Malformed.
  void drop_values();
  std::uint64_t hash() const;  // Of all of it; takes a while.
  // Of keys and values alone, and at once: kept up to date with each write.
  std::uint64_t digest() const { return digest_; }

 private:
  void put(const std::string& key, const std::string& value);

  struct Session {
    std::uint64_t settled = 0;
    std::set<std::uint64_t> applied{};  // Those not settled.
  };
  std::map<std::string, std::string> values_;
  std::map<std::uint64_t, Session> sessions_;
  std::uint64_t digest_ = 0;  // The sum over all pairs: their order does not matter.
};

}  // namespace raft
