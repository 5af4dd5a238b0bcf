#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/clock.h"
#include "harness/net/byte_stream.h"
#include "harness/util/fd.h"

namespace clew {

// What became of one statement. As with HttpResult, only what was certainly not sent may be sent
// again.
struct SqlResult {
  using Row = std::vector<std::optional<std::string>>;  // nothing: NULL
  enum class Fate : std::uint8_t { not_sent, lost, answered };

  Fate fate = Fate::not_sent;
  int code = 0;            // Of an error; 0: it was done.
  std::uint64_t rows = 0;  // That a change found, whether they were different or not.
  std::vector<Row> found{};
  std::string error{};  // Why, unless it was done.

  bool is_done() const { return fate == Fate::answered && code == 0; }
};

struct SqlLogin {
  std::string user = "root", password{};
};

// One connection in the protocol of MySQL, which MariaDB and TiDB speak, too: one statement at a
// time, never sent twice.
class MySqlConnection {
 public:
  explicit MySqlConnection(Fd fd) : stream_(std::move(fd)) {}  // Connected and non-blocking.

  // Returns a closed Wire and sets `why` if the handshake fails.
  using StartTls = std::function<Wire(Fd socket, std::string& why)>;
  // Logs in by mysql_native_password; with `start_tls`, only under TLS. "", or why not: then no
  // statement may follow.
  std::string greet(Deadline deadline, const SqlLogin& login = {}, const StartTls& start_tls = {});
  const std::string& version() const { return version_; }

  SqlResult ask(const std::string& statement, Deadline deadline);
  // False once an answer is missing, or the server closed it.
  bool open() const { return static_cast<bool>(stream_); }

 private:
  ByteStream stream_;
  std::string version_{};
};

// Any bytes as a literal of SQL: x'6b'.
std::string sql_bytes(const std::string& bytes);

}  // namespace clew
