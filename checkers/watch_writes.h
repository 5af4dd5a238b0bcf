#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/history.h"

namespace clew {

// The writes of a history, as the source of the events that watches deliver.
class WatchedWrites {
 public:
  struct Write {
    std::size_t at = 0;  // Of its invocation, in History::ops().
    const Op* invocation = nullptr;
    const Op* response = nullptr;  // Null: there was none.
    std::int64_t revision = 0;     // From its response or, failing that, from an event; 0: unknown.
    bool delivered = false;

    bool acknowledged() const { return response != nullptr && response->kind == Kind::ok; }
    bool failed() const { return response != nullptr && response->kind == Kind::fail; }
  };
  // An acknowledged write of unknown revision, which real time puts between two others.
  struct Bounded {
    const Write* write = nullptr;
    std::int64_t after = 0, before = 0;
  };

  explicit WatchedWrites(const History& history);

  const std::vector<Write>& all() const { return writes_; }  // By invocation.

  // The history's name for the key of an event, which may carry a prefix: "clew/w1" is "w1".
  std::string key_of(const std::string& event_key) const;

  // The writes of `value` to `key` that did not fail and were invoked by `time`.
  std::vector<Write*> sources(const std::string& key, const Value& value, Nanos time);

  // Of those that no event accounts for; call it once all events are known.
  std::vector<Bounded> bounded() const;

 private:
  std::vector<Write> writes_{};
  std::set<std::string, std::less<>> keys_{};
  std::multimap<std::pair<std::string_view, std::string>, std::size_t> by_key_and_json_{};
};

}  // namespace clew
