#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/clock.h"
#include "harness/net/byte_stream.h"

namespace clew {

// One answer in the words of RESP 2, the protocol of Redis and of Sentinel.
struct RedisReply {
  enum class Kind : std::uint8_t { nil, status, error, number, text, list };
  Kind kind = Kind::nil;
  std::string text{};  // Of a status, an error, a text; of a number its digits.
  std::vector<RedisReply> items{};

  bool is(Kind wanted) const { return kind == wanted; }
  std::int64_t number() const;  // 0 for what is none.
  // The text behind `name` in a list of names and values; "" where there is none.
  std::string field(const std::string& name) const;
};

// What became of one command. As with HttpResult, only what was certainly not sent may be sent
// again.
struct RedisResult {
  enum class Fate : std::uint8_t { not_sent, lost, answered };
  Fate fate = Fate::not_sent;
  RedisReply reply{};
  std::string error{};  // Why, unless answered.
};

// One connection: one command at a time, never sent twice.
class RedisConnection {
 public:
  explicit RedisConnection(Wire wire) : stream_(std::move(wire)) {}

  RedisResult ask(const std::vector<std::string>& words, Deadline deadline);
  // False once an answer is missing, or the server closed it.
  bool open() const { return static_cast<bool>(stream_); }

 private:
  ByteStream stream_;
};

}  // namespace clew
