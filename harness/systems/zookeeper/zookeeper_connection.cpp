#include "harness/systems/zookeeper/zookeeper_connection.h"

#include <algorithm>
#include <utility>

namespace clew {
namespace {

constexpr std::size_t most_record = std::size_t{4} << 20;

// Big-endian, as Java's DataOutput.
class JuteWriter {
 public:
  JuteWriter& number(std::int32_t value) { return digits(static_cast<std::uint32_t>(value), 4); }
  JuteWriter& big(std::int64_t value) { return digits(static_cast<std::uint64_t>(value), 8); }
  JuteWriter& flag(bool value) { return digits(value ? 1 : 0, 1); }
  JuteWriter& text(std::string_view bytes) {
    number(static_cast<std::int32_t>(bytes.size()));
    bytes_ += bytes;
    return *this;
  }
  JuteWriter& buffer(const std::optional<std::string>& data) {
    return data ? text(*data) : number(-1);
  }
  std::string take() { return std::move(bytes_); }

 private:
  JuteWriter& digits(std::uint64_t value, int count) {
    for (int shift = 8 * (count - 1); shift >= 0; shift -= 8)
      bytes_ += static_cast<char>(value >> shift & 0xff);
    return *this;
  }

  std::string bytes_{};
};

// What is missing reads as 0 and spoils the whole.
class JuteReader {
 public:
  explicit JuteReader(std::string_view bytes) : bytes_(bytes) {}

  std::int32_t number() { return static_cast<std::int32_t>(digits(4)); }
  std::int64_t big() { return static_cast<std::int64_t>(digits(8)); }
  std::optional<std::string> buffer() {
    const std::int32_t size = number();
    if (size < 0) return std::nullopt;
    return std::string(take(static_cast<std::size_t>(size)));
  }
  std::string_view rest() { return take(bytes_.size()); }
  bool sound() const { return sound_; }

 private:
  std::string_view take(std::size_t size) {
    sound_ = sound_ && size <= bytes_.size();
    if (!sound_) return {};
    const std::string_view taken = bytes_.substr(0, size);
    bytes_.remove_prefix(size);
    return taken;
  }
  std::uint64_t digits(std::size_t count) {
    std::uint64_t value = 0;
    for (const char byte : take(count)) value = value << 8 | static_cast<unsigned char>(byte);
    return value;
  }

  std::string_view bytes_;
  bool sound_ = true;
};

// The record Stat.
Znode stat(JuteReader& reader) {
  Znode node;
  const std::int64_t created = reader.big();
  node.zxid = std::max(created, reader.big());
  reader.big();  // When, by the leader's clock: twice.
  reader.big();
  node.version = reader.number();
  return node;
}

std::string framed(std::string record) {
  return JuteWriter().number(static_cast<std::int32_t>(record.size())).take() + std::move(record);
}

std::string take_frame(ByteStream& stream, Deadline deadline) {
  const std::string length = stream.take(4, deadline);
  const auto size = static_cast<std::uint32_t>(JuteReader(length).number());
  if (size > most_record) throw ByteStream::Broken{malformed_response};
  return stream.take(size, deadline);
}

}  // namespace

ZookeeperRequest ZookeeperRequest::get(std::string_view path, bool watch) {
  return {4, JuteWriter().text(path).flag(watch).take()};
}

ZookeeperRequest ZookeeperRequest::set(std::string_view path,
                                       const std::optional<std::string>& data,
                                       std::int32_t version) {
  return {5, JuteWriter().text(path).buffer(data).number(version).take()};
}

// "create2", whose answer tells the change. Everybody may do everything with the node.
ZookeeperRequest ZookeeperRequest::create(std::string_view path,
                                          const std::optional<std::string>& data, bool ephemeral) {
  JuteWriter writer;
  writer.text(path).buffer(data).number(1).number(31).text("world").text("anyone");
  return {15, writer.number(ephemeral ? 1 : 0).take()};
}

ZookeeperRequest ZookeeperRequest::remove(std::string_view path) {
  return {2, JuteWriter().text(path).number(-1).take()};
}

ZookeeperRequest ZookeeperRequest::sync(std::string_view path) {
  return {9, JuteWriter().text(path).take()};
}

ZookeeperRequest ZookeeperRequest::close_session() { return {-11, {}}; }

std::optional<Znode> znode_got(const ZookeeperReply& reply) {
  JuteReader reader(reply.record);
  auto data = reader.buffer();
  Znode node = stat(reader);
  node.data = std::move(data);
  return reader.sound() ? std::optional(std::move(node)) : std::nullopt;
}

std::optional<Znode> znode_left(const ZookeeperReply& reply, bool created) {
  JuteReader reader(reply.record);
  if (created) reader.buffer();  // Its path.
  Znode node = stat(reader);
  return reader.sound() ? std::optional(std::move(node)) : std::nullopt;
}

ZookeeperSession::ZookeeperSession(Fd fd, std::int64_t seen, Nanos lease, Deadline deadline)
    : stream_(std::move(fd)) {
  const auto milliseconds = std::chrono::duration_cast<std::chrono::milliseconds>(lease).count();
  JuteWriter writer;
  writer.number(0).big(seen).number(static_cast<std::int32_t>(milliseconds));
  writer.big(0).buffer(std::string(16, '\0')).flag(false);  // A new session; no read-only server.
  stream_.send(framed(writer.take()), deadline);
  const std::string answer = take_frame(stream_, deadline);
  JuteReader reader(answer);
  reader.number();
  timeout_ = std::chrono::milliseconds(reader.number());
  if (timeout_ <= Nanos{0} || !reader.sound()) throw ByteStream::Broken{"it opens no session"};
}

// The record WatcherEvent, as the answer to request -1.
bool ZookeeperSession::take_event(const std::string& frame) {
  JuteReader reader(frame);
  if (reader.number() != -1) return false;
  reader.big();
  for (int i = 0; i < 3; ++i) reader.number();  // Error, kind of change, state of the session.
  changed_.push_back(reader.buffer().value_or(""));
  return reader.sound();
}

bool ZookeeperSession::open(Deadline deadline) {
  try {
    while (stream_ && !stream_.quiet())
      if (!take_event(take_frame(stream_, deadline))) stream_ = {};
  } catch (const ByteStream::Broken&) { stream_ = {}; }
  return static_cast<bool>(stream_);
}

ZookeeperResult ZookeeperSession::ask(const std::vector<ZookeeperRequest>& requests,
                                      Deadline deadline) {
  using Fate = ZookeeperResult::Fate;
  if (!open(deadline)) return {.error = "the server closed the connection"};
  // Moved out: unless all answers are whole, the connection closes when this returns.
  ByteStream stream = std::exchange(stream_, {});
  const std::size_t before = stream.sent();
  std::string bytes;
  const std::int32_t first = last_ + 1;
  for (const ZookeeperRequest& request : requests)
    bytes += framed(JuteWriter().number(++last_).number(request.type).take() + request.record);
  try {
    stream.send(bytes, deadline);
    ZookeeperResult result{.fate = Fate::answered};
    for (std::int32_t number = first; number <= last_; ++number) {
      std::string frame = take_frame(stream, deadline);
      while (take_event(frame)) frame = take_frame(stream, deadline);
      JuteReader reader(frame);
      const bool expected = reader.number() == number;
      ZookeeperReply reply{.zxid = reader.big()};
      reply.error = reader.number();
      reply.record = reader.rest();
      if (!expected || !reader.sound()) throw ByteStream::Broken{malformed_response};
      result.replies.push_back(std::move(reply));
    }
    stream_ = std::move(stream);
    return result;
  } catch (const ByteStream::Broken& broken) {
    return {.fate = stream.sent() == before ? Fate::not_sent : Fate::lost, .error = broken.why};
  }
}

}  // namespace clew
