#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/net/redis_connection.h"
#include "harness/systems/described/description.h"
#include "harness/value.h"

namespace clew {

// What stands at that place, a JSON pointer; nothing where there is none, and all of it for "".
// A part "{key}" stands for `key`, unless that is empty.
std::optional<Value> value_at(const Value& whole, std::string_view pointer,
                              const std::string& key = {});

// One answer of a described system, read as its description says.
class StoreAnswer {
 public:
  StoreAnswer(int status, std::string body)
      : status_(status), body_(std::move(body)) {}  // Over HTTP.
  explicit StoreAnswer(const RedisReply& reply);
  // Of a command or a client program. Output that is no JSON counts as the list of its words.
  static StoreAnswer output(std::string text);
  static StoreAnswer refusal(std::string why);
  static StoreAnswer entry(Value value);  // Of a list in another answer.

  // That of the operation, for the places that have "{key}".
  void set_key(std::string key) { key_ = std::move(key); }
  const std::string& key() const { return key_; }

  bool fits(const std::vector<AnswerRule>& rules) const;
  // The first that matches, or null.
  const AnswerRule* match(const std::vector<AnswerRule>& rules) const;
  // Of rules that do not match: whether one was probably meant to, and needs a status for that.
  bool lacks_only_status(const std::vector<AnswerRule>& rules) const;
  // What stands at that place of the body, nothing where there is none; "" is the whole body.
  std::optional<Value> at(const ResponsePlace& place) const;
  // The same for a list. A regular expression gives an entry for each line that it matches.
  std::optional<Value> list_at(const ResponsePlace& place) const;
  // The same of a whole number, which may be written as a text.
  std::optional<std::int64_t> number(const ResponsePlace& place) const;
  // The value that `verb` has it hold; nothing where it cannot be found.
  std::optional<Value> value(const DescribedVerb& verb) const;
  // The items of a range read as [suffix, value] or [suffix, value, modified]; nothing where the
  // response has another shape.
  std::optional<Value> items(const DescribedVerb& verb, const std::string& prefix) const;
  const std::string& body() const { return body_; }
  bool is_good() const { return status_ == 0 ? !is_error_ : status_ / 100 == 2; }
  // The server is in trouble, perhaps only for now: a status from 500 on, or that Redis is LOADING.
  bool is_trouble() const;
  // "HTTP 503: no leader", for people.
  std::string text() const;
  // Likewise, but longer and closer to what was sent.
  std::string raw() const;
  int status() const { return status_; }  // 0: not over HTTP.

 private:
  bool fits(const AnswerRule& rule) const;
  bool can_search(const ResponsePlace& place) const;
  const std::optional<Value>& json() const;

  int status_ = 0;         // 0: not over HTTP.
  bool is_error_ = false;  // Likewise; `body_` is its text.
  std::string body_{}, key_{};
  mutable std::optional<Value> json_{};
  mutable bool parsed_ = false;
};

}  // namespace clew
