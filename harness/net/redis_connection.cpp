#include "harness/net/redis_connection.h"

#include <charconv>
#include <utility>

namespace clew {
namespace {

using Broken = ByteStream::Broken;

std::string command_of(const std::vector<std::string>& words) {
  std::string bytes = "*" + std::to_string(words.size()) + "\r\n";
  for (const std::string& word : words)
    bytes += "$" + std::to_string(word.size()) + "\r\n" + word + "\r\n";
  return bytes;
}

std::int64_t length_of(const std::string& digits) {
  constexpr std::int64_t most = std::int64_t{4} << 20;
  std::int64_t length = 0;
  const char* end = digits.data() + digits.size();
  const auto [at, error] = std::from_chars(digits.data(), end, length);
  if (error != std::errc{} || at != end || length < -1 || length > most)
    throw Broken{malformed_response};
  return length;
}

// One answer, byte-exact.
RedisReply read_reply(ByteStream& stream, Deadline deadline, int depth = 0) {
  const std::string line = stream.take_line(deadline);
  if (line.empty() || depth > 4) throw Broken{malformed_response};
  const std::string rest = line.substr(1);
  using Kind = RedisReply::Kind;
  switch (line[0]) {
    case '+': return {.kind = Kind::status, .text = rest};
    case '-': return {.kind = Kind::error, .text = rest};
    case ':': return {.kind = Kind::number, .text = rest};
    case '$': {
      const std::int64_t size = length_of(rest);
      if (size < 0) return {};
      std::string text = stream.take(static_cast<std::size_t>(size), deadline);
      if (stream.take(2, deadline) != "\r\n") throw Broken{malformed_response};
      return {.kind = Kind::text, .text = std::move(text)};
    }
    case '*': {
      const std::int64_t size = length_of(rest);
      if (size < 0) return {};
      RedisReply list{.kind = Kind::list};
      for (std::int64_t i = 0; i < size; ++i)
        list.items.push_back(read_reply(stream, deadline, depth + 1));
      return list;
    }
    default: throw Broken{malformed_response};
  }
}

}  // namespace

std::int64_t RedisReply::number() const {
  std::int64_t value = 0;
  std::from_chars(text.data(), text.data() + text.size(), value);
  return value;
}

std::string RedisReply::field(const std::string& name) const {
  for (std::size_t i = 0; i + 1 < items.size(); i += 2)
    if (items[i].text == name) return items[i + 1].text;
  return {};
}

RedisResult RedisConnection::ask(const std::vector<std::string>& words, Deadline deadline) {
  using Fate = RedisResult::Fate;
  // Moved out: unless the answer is whole, the connection closes when this returns, so that a late
  // answer cannot be taken for the next command's.
  ByteStream stream = std::exchange(stream_, {});
  if (!stream.quiet()) return {.error = stream.wire().error_or("the server closed the connection")};
  const std::size_t before = stream.sent();
  try {
    stream.send(command_of(words), deadline);
    RedisReply reply = read_reply(stream, deadline);
    stream_ = std::move(stream);
    return {.fate = Fate::answered, .reply = std::move(reply)};
  } catch (const Broken& broken) {
    return {.fate = stream.sent() == before ? Fate::not_sent : Fate::lost, .error = broken.why};
  }
}

}  // namespace clew
