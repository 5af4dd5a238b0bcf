#include "harness/systems/sql/mysql_connection.h"

#include <string_view>
#include <utility>

#include "harness/io/sha256.h"
#include "harness/net/tls_context.h"
#include "harness/util/text.h"

namespace clew {
namespace {

using Broken = ByteStream::Broken;

// dev.mysql.com, "MySQL Client/Server Protocol", capability flags.
enum Capability : std::uint32_t {
  long_password = 1U << 0U,
  found_rows = 1U << 1U,  // A change counts the rows that it found, not those that it altered.
  protocol_41 = 1U << 9U,
  ssl = 1U << 11U,
  transactions = 1U << 13U,
  secure_connection = 1U << 15U,
  plugin_auth = 1U << 19U,
};
constexpr std::uint32_t spoken =
    long_password | found_rows | protocol_41 | transactions | secure_connection | plugin_auth;
constexpr std::uint32_t longest_packet = 0xffffff;
constexpr char utf8mb4 = 45;
constexpr char packet_ok = '\x00', packet_error = '\xff', packet_end = '\xfe', packet_null = '\xfb';

// What is left of a packet.
class PacketReader {
 public:
  explicit PacketReader(std::string bytes) : bytes_(std::move(bytes)), rest_(bytes_) {}
  PacketReader(const PacketReader&) = delete;
  PacketReader& operator=(const PacketReader&) = delete;

  char kind() const { return rest_.empty() ? packet_error : rest_.front(); }
  std::size_t size() const { return rest_.size(); }
  std::string_view rest() const { return rest_; }

  std::string_view take(std::size_t size) {
    if (rest_.size() < size) throw Broken{malformed_response};
    const std::string_view taken = rest_.substr(0, size);
    rest_.remove_prefix(size);
    return taken;
  }
  std::uint64_t whole(std::size_t size) {
    std::uint64_t number = 0, shift = 0;
    for (const char c : take(size)) {
      number |= std::uint64_t{static_cast<unsigned char>(c)} << shift;
      shift += 8;
    }
    return number;
  }
  // A number as long as its first byte says.
  std::uint64_t number() {
    const std::uint64_t first = whole(1);
    if (first < 0xfb) return first;
    if (first == 0xfb || first == 0xff) throw Broken{malformed_response};
    return whole(first == 0xfc ? 2 : first == 0xfd ? 3 : 8);
  }
  std::string text_to_zero() {
    const std::size_t end = rest_.find('\0');
    if (end == std::string_view::npos) throw Broken{malformed_response};
    std::string text(take(end));
    take(1);
    return text;
  }
  std::optional<std::string> value() {
    if (kind() == packet_null && size() > 0) {
      take(1);
      return std::nullopt;
    }
    return std::string(take(number()));
  }

 private:
  const std::string bytes_;
  std::string_view rest_;
};

std::string take_packet(ByteStream& stream, Deadline deadline) {
  std::string all;
  for (std::uint64_t size = longest_packet; size == longest_packet;) {
    size = PacketReader(stream.take(4, deadline)).whole(3);
    all += stream.take(size, deadline);
    if (all.size() > 4 * std::size_t{longest_packet}) throw Broken{malformed_response};
  }
  return all;
}

void send_packet(ByteStream& stream, Deadline deadline, char sequence, const std::string& bytes) {
  if (bytes.size() >= longest_packet) throw Broken{"too long for one packet"};
  stream.send(little_endian(bytes.size(), 3) + sequence + bytes, deadline);
}

// "HY000: WSREP has not yet prepared node for application use"
SqlResult error_in(PacketReader& packet) {
  packet.take(1);
  SqlResult result{.fate = SqlResult::Fate::answered, .code = static_cast<int>(packet.whole(2))};
  if (packet.kind() == '#') packet.take(6);  // The state, by groups of errors.
  if (result.code == 0) throw Broken{malformed_response};
  result.error = std::to_string(result.code) + " " + std::string(packet.rest().substr(0, 300));
  return result;
}

SqlResult take_result(ByteStream& stream, Deadline deadline) {
  PacketReader first(take_packet(stream, deadline));
  SqlResult result{.fate = SqlResult::Fate::answered};
  if (first.kind() == packet_error) return error_in(first);
  if (first.kind() == packet_ok) {
    first.take(1);
    result.rows = first.number();
    return result;
  }
  const std::uint64_t columns = first.number();
  for (std::uint64_t i = 0; i <= columns; ++i)
    take_packet(stream, deadline);  // What they are; an end.
  for (;;) {
    PacketReader row(take_packet(stream, deadline));
    if (row.kind() == packet_error) return error_in(row);
    if (row.kind() == packet_end && row.size() < 9) return result;
    SqlResult::Row& values = result.found.emplace_back();
    for (std::uint64_t i = 0; i < columns; ++i) values.push_back(row.value());
  }
}

constexpr std::string_view native_password = "mysql_native_password";

std::string proof_of(const std::string& password, std::string_view salt) {
  std::string proof = sha1(password);
  const std::string mask = sha1(std::string(salt) + sha1(proof));
  for (std::size_t i = 0; i < proof.size(); ++i) proof[i] ^= mask[i];
  return proof;
}

// Behind the server's version, in two parts.
std::string salt_in(PacketReader& hello) {
  hello.take(4);  // The connection's number.
  const std::string first(hello.take(8));
  hello.take(19);  // What the server can do.
  return first + std::string(hello.take(12));
}

bool offers_tls(const PacketReader& hello) {
  PacketReader copy{std::string(hello.rest())};
  copy.take(13);  // The connection's number, and the first part of the salt.
  return (copy.whole(2) & ssl) != 0;
}

// On its own, with `ssl`, it is the request for TLS.
std::string start_of_login(bool tls) {
  return little_endian(tls ? spoken | ssl : spoken, 4) + little_endian(longest_packet, 4) +
         utf8mb4 + std::string(23, '\0');
}

ByteStream with_tls(ByteStream plain, const PacketReader& hello,
                    const MySqlConnection::StartTls& start_tls, Deadline deadline) {
  if (!offers_tls(hello)) throw Broken{std::string(tls_failed) + ": the server does not offer TLS"};
  send_packet(plain, deadline, 1, start_of_login(true));
  std::string why;
  Wire wire = start_tls(plain.take_socket(), why);
  if (!wire) throw Broken{why};
  return ByteStream(std::move(wire));
}

// Of no password all proofs are empty.
std::string answer_to_hello(PacketReader& hello, const SqlLogin& login, bool tls) {
  const std::string proof = login.password.empty() ? "" : proof_of(login.password, salt_in(hello));
  return start_of_login(tls) + login.user + '\0' + little_endian(proof.size(), 1) + proof +
         std::string(native_password) + '\0';
}

std::string answer_to_switch(PacketReader& wish, const SqlLogin& login) {
  if (login.password.empty()) return {};
  wish.take(1);
  if (const std::string method = wish.text_to_zero(); method != native_password)
    throw Broken{"the server wants " + method + "; give the user " + std::string(native_password)};
  return proof_of(login.password, wish.take(20));
}

}  // namespace

std::string MySqlConnection::greet(Deadline deadline, const SqlLogin& login,
                                   const StartTls& start_tls) {
  ByteStream stream = std::exchange(stream_, {});
  try {
    PacketReader hello(take_packet(stream, deadline));
    if (hello.kind() == packet_error) return "no login: " + error_in(hello).error;
    hello.take(1);  // The version of the protocol.
    version_ = hello.text_to_zero();
    const bool tls = static_cast<bool>(start_tls);
    if (tls) stream = with_tls(std::move(stream), hello, start_tls, deadline);
    send_packet(stream, deadline, tls ? 2 : 1, answer_to_hello(hello, login, tls));
    PacketReader answer(take_packet(stream, deadline));
    if (answer.kind() == packet_end) {  // It wants another proof.
      send_packet(stream, deadline, tls ? 4 : 3, answer_to_switch(answer, login));
      PacketReader last(take_packet(stream, deadline));
      if (last.kind() == packet_error) return "no login: " + error_in(last).error;
      if (last.kind() != packet_ok) return "no login: the server wants another password";
    } else if (answer.kind() != packet_ok) {
      return "no login: " + error_in(answer).error;
    }
  } catch (const Broken& broken) { return "no login: " + broken.why; }
  stream_ = std::move(stream);
  return {};
}

SqlResult MySqlConnection::ask(const std::string& statement, Deadline deadline) {
  using Fate = SqlResult::Fate;
  // Moved out: unless the answer is whole, the connection closes when this returns, so that a late
  // answer cannot be taken for the next statement's.
  ByteStream stream = std::exchange(stream_, {});
  if (!stream.quiet()) return {.error = "the server closed the connection"};
  const std::size_t before = stream.sent();
  constexpr char query = 3;
  try {
    send_packet(stream, deadline, 0, query + statement);
    SqlResult result = take_result(stream, deadline);
    stream_ = std::move(stream);
    return result;
  } catch (const Broken& broken) {
    return {.fate = stream.sent() == before ? Fate::not_sent : Fate::lost, .error = broken.why};
  }
}

std::string sql_bytes(const std::string& bytes) { return "x'" + to_hex(bytes) + "'"; }

}  // namespace clew
