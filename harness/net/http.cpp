#include "harness/net/http.h"

#include <algorithm>
#include <array>
#include <boost/asio/buffer.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>
#include <cctype>
#include <cerrno>
#include <limits>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "harness/error.h"
#include "harness/io/input.h"
#include "harness/util/text.h"

namespace clew {
namespace {

// Why an exchange cannot go on. Never leaves this file.
struct Broken {
  std::string why;
};

// Writes all of `bytes`. `written` tells how many have left, also when it throws.
void write_all(Wire& wire, std::string_view bytes, Deadline deadline, std::size_t& written) {
  while (written < bytes.size()) {
    const ssize_t n = wire.send(bytes.substr(written));
    if (n >= 0) {
      written += static_cast<std::size_t>(n);
    } else if (errno == EAGAIN || errno == EWOULDBLOCK) {
      if (!wire.await(deadline)) throw Broken{"timed out while sending"};
    } else if (errno != EINTR) {
      throw Broken{wire.error_or(errno_text("send", errno))};
    }
  }
}

// Bytes of a server in the words of an error line: short, and nothing a terminal could obey.
std::string in_quotes(std::string_view text) {
  std::string out = "'";
  for (const char c : text.substr(0, 60)) out += c >= ' ' && c <= '~' ? c : '.';
  return out + (text.size() > 60 ? "...'" : "'");
}

Broken malformed(const std::string& what) {
  return {std::string(malformed_response) + ": " + what};
}

// No proper prefix of such a body is another JSON value. A number needs whitespace after it: "7"
// may be what is left of "71".
bool is_complete_json(const std::string& body) {
  return !body.empty() && std::isdigit(static_cast<unsigned char>(body.back())) == 0 &&
         nlohmann::json::accept(body);
}

// Such a server begins with a SETTINGS or GOAWAY frame on stream 0.
bool is_http2(std::string_view bytes) {
  return bytes.starts_with("HTTP/2") ||
         (bytes.size() >= 9 && bytes[0] == 0 && (bytes[3] == 4 || bytes[3] == 7) &&
          bytes.substr(5, 4) == std::string(4, '\0'));
}

// Feeds the bytes of one response to Beast's parser, within the limits and the deadline.
class ResponseReader {
 public:
  ResponseReader(Wire& wire, const HttpLimits& limits, Deadline deadline,
                 const std::function<void(std::string_view)>& on_piece, bool tell_headers)
      : wire_(wire),
        deadline_(deadline),
        limits_(limits),
        on_piece_(on_piece),
        tell_headers_(tell_headers) {}

  // Throws Broken unless the response ended in an orderly way.
  HttpResult read() {
    HttpResult result{.fate = HttpResult::Fate::answered};
    do { result.status = read_header(); } while (result.status < 200);
    if (tell_headers_)
      for (const auto& field : parser_->get())
        result.headers[ascii_lower(std::string(field.name_string()))] = std::string(field.value());
    const bool until_close = parser_->need_eof();
    const bool streams = on_piece_ && (parser_->chunked() || (until_close && result.status == 200));
    read_body(streams);
    result.body = std::move(parser_->get().body());
    const bool has_checksum = unpack(result.body, until_close);
    if (!until_close || streams || has_checksum || is_complete_json(result.body)) return result;
    // A server that is starting may report that in any form; its next response may be usable.
    const bool temporary = result.status >= 500;
    return {
        .fate = HttpResult::Fate::lost,
        .error = "HTTP " + std::to_string(result.status) + " " + in_quotes(result.body) +
                 " has no length and may have been cut short" +
                 (temporary ? "" : "; " + std::string(response_needs_length) + " or complete JSON"),
        .unverified = UnverifiedResponse{.status = result.status,
                                         .body = std::move(result.body),
                                         .headers = std::move(result.headers)}};
  }

  // May the connection carry another request?
  bool keeps_alive() const {
    return parser_->keep_alive() && parser_->get().version() == 11 && pending().empty();
  }

 private:
  std::string_view pending() const { return std::string_view(buffer_).substr(position_); }

  // False if it is not compressed.
  bool unpack(std::string& body, bool may_be_cut_off) const {
    const std::string coding =
        ascii_lower(std::string(parser_->get()[boost::beast::http::field::content_encoding]));
    if (coding == "br" || coding == "zstd")
      throw malformed("Content-Encoding " + coding + "; send the header Accept-Encoding: gzip");
    if (body.empty() || (coding != "gzip" && coding != "x-gzip" && coding != "deflate"))
      return false;
    try {
      body = gunzip(body, {}, limits_.body_bytes);
    } catch (const UsageError&) {
      if (may_be_cut_off) throw Broken{"connection closed in the middle of the response"};
      throw malformed("its " + coding + " body is damaged or too long");
    }
    return true;
  }

  // False at the end of the stream. A reset is an error, never an end.
  bool receive() {
    buffer_.erase(0, std::exchange(position_, 0));
    std::array<char, std::size_t{16} << 10> bytes;
    for (;;) {
      const ssize_t n = wire_.recv(bytes.data(), bytes.size());
      if (n > 0) {
        anything_ = true;
        buffer_.append(bytes.data(), static_cast<std::size_t>(n));
        return true;
      }
      if (n == 0) return false;
      if (errno == EAGAIN || errno == EWOULDBLOCK) {
        if (!wire_.await(deadline_)) throw Broken{"timed out waiting for the response"};
      } else if (errno != EINTR) {
        throw Broken{wire_.error_or(errno_text("recv", errno))};
      }
    }
  }

  void need_more() {
    if (!receive())
      throw Broken{anything_ ? "connection closed in the middle of the response"
                             : "connection closed before the response"};
  }

  // One step of the parser: part of the header, a chunk size, or body bytes. False if it needs
  // more input. Everything but the body counts against one limit.
  bool parse() {
    const std::size_t body_before = parser_->get().body().size();
    boost::beast::error_code error;
    const std::size_t used =
        parser_->put(boost::asio::buffer(pending().data(), pending().size()), error);
    position_ += used;
    overhead_ += used - (parser_->get().body().size() - body_before);
    const bool incomplete = error == boost::beast::http::error::need_more;
    if (error == boost::beast::http::error::header_limit ||
        overhead_ + (incomplete ? pending().size() : 0) > limits_.header_bytes)
      throw malformed("header too long");
    if (error == boost::beast::http::error::body_limit ||
        parser_->get().body().size() > limits_.body_bytes)
      throw malformed("body too long");
    if (error && !incomplete) throw malformed(error.message() + " in " + in_quotes(pending()));
    return !incomplete;
  }

  // The parser would wait for more bytes from a server of another protocol. It also insists on a
  // space after the status code, which simple servers omit along with the reason phrase.
  void await_status_code() {
    static constexpr std::string_view version = "HTTP/1.";
    constexpr std::size_t code_end = std::string_view("HTTP/1.1 200").size();
    for (;; need_more()) {
      if (is_http2(pending()))
        throw malformed(
            "the server speaks HTTP/2, as for gRPC, and these requests are HTTP/1.1; use a client "
            "program");
      if (!version.starts_with(pending().substr(0, version.size())))
        throw malformed(in_quotes(pending()) + " is not an HTTP/1.x status line");
      if (pending().size() > code_end) break;
    }
    if (pending()[code_end] == '\r') buffer_.insert(position_ + code_end, " ");
  }

  // Returns the status code.
  int read_header() {
    parser_.emplace();
    parser_->header_limit(static_cast<std::uint32_t>(limits_.header_bytes));
    // The parser's own limit would add up all chunks of a stream.
    parser_->body_limit(std::numeric_limits<std::uint64_t>::max());
    parser_->on_chunk_header(on_chunk_header_);
    await_status_code();
    while (!parser_->is_header_done())
      if (pending().empty() || !parse()) need_more();
    const auto& header = parser_->get();
    const auto status = static_cast<int>(header.result_int());
    // After 101 the connection carries another protocol, and no request here asks for one.
    if (status < 100 || status == 101 || status > 599)
      throw malformed("unexpected status " + std::to_string(status));
    const auto coding = boost::beast::http::field::transfer_encoding;
    if (header.count(coding) > 1 ||
        (header.count(coding) == 1 && ascii_lower(std::string(header[coding])) != "chunked"))
      throw malformed("Transfer-Encoding " + in_quotes(std::string(header[coding])));
    const std::uint64_t length = parser_->content_length().value_or(0);
    if (parser_->is_done() && (length != 0 || parser_->chunked()))
      throw malformed("unexpected body");
    if (length > limits_.body_bytes) throw malformed("body too long");
    return status;
  }

  void read_body(bool streams) {
    // Older versions of Beast assert that they are given at least the shortest chunked body.
    constexpr std::string_view no_chunks = "0\r\n\r\n";
    while (parser_->chunked() && pending().size() < no_chunks.size() &&
           (pending().empty() || pending().front() == '0'))
      need_more();
    while (!parser_->is_done()) {
      if (pending().empty() && parser_->need_eof() && !receive()) return;
      if (pending().empty() || !parse()) need_more();
      std::string& body = parser_->get().body();
      if (!streams || body.empty() || body.size() < chunk_size_) continue;
      on_piece_(std::exchange(body, {}));
      overhead_ = 0;
      if (left(deadline_) == Nanos{0}) throw Broken{"timed out waiting for the response"};
    }
  }

  Wire& wire_;
  Deadline deadline_;
  HttpLimits limits_;
  const std::function<void(std::string_view)>& on_piece_;
  const bool tell_headers_;
  std::string buffer_{};
  std::size_t position_ = 0;  // In buffer_: what the parser has consumed.
  std::size_t overhead_ = 0;  // Bytes of headers, chunk sizes and trailers.
  std::uint64_t chunk_size_ = 0;
  bool anything_ = false;
  std::function<void(std::uint64_t, boost::beast::string_view, boost::beast::error_code&)>
      on_chunk_header_ = [this](std::uint64_t size, boost::beast::string_view /*extensions*/,
                                boost::beast::error_code& error) {
        chunk_size_ = size;
        if (size > limits_.body_bytes) error = boost::beast::http::error::body_limit;
      };
  // A new one after each interim response.
  std::optional<boost::beast::http::response_parser<boost::beast::http::string_body>> parser_{};
};

std::string text_of(const HttpRequest& request, const std::string& host) {
  const auto own_host = std::ranges::find(
      request.headers, "host", [](const auto& header) { return ascii_lower(header.first); });
  std::string head = request.method + " " + request.path + " HTTP/1.1\nHost: " +
                     (own_host == request.headers.end() ? host : own_host->second);
  std::ptrdiff_t breaks = 1;
  if (!request.body.empty() || request.method == "PUT" || request.method == "POST") {
    head += "\nContent-Length: " + std::to_string(request.body.size());
    ++breaks;
  }
  for (const auto& [name, value] : request.headers) {
    if (ascii_lower(name) == "host") continue;
    head += "\n" + name + ": " + value;
    ++breaks;
  }
  if (std::count(head.begin(), head.end(), '\n') != breaks || head.find('\r') != head.npos)
    throw HarnessError("a line break in an HTTP request: " + in_quotes(head));
  std::string text;
  for (const char c : head) text += c == '\n' ? "\r\n" : std::string(1, c);
  return text + "\r\n\r\n" + request.body;
}

// One string, so that a request usually is one segment.
std::string post_request(const std::string& host, std::string_view path, std::string_view json) {
  std::string request =
      "POST " + std::string(path) + " HTTP/1.1\r\nHost: " + host +
      "\r\nContent-Type: application/json\r\nContent-Length: " + std::to_string(json.size()) +
      "\r\n\r\n";
  request += json;
  return request;
}

}  // namespace

HttpConnection::HttpConnection(Wire wire, std::string host, HttpLimits limits)
    : wire_(std::move(wire)), host_(std::move(host)), limits_(limits) {}

HttpResult HttpConnection::send(const HttpRequest& request, Deadline deadline) {
  return exchange(text_of(request, host_), deadline, {}, request.tell_headers);
}

HttpResult HttpConnection::get(std::string_view path, Deadline deadline) {
  return exchange("GET " + std::string(path) + " HTTP/1.1\r\nHost: " + host_ + "\r\n\r\n",
                  deadline);
}

HttpResult HttpConnection::post(std::string_view path, std::string_view json, Deadline deadline) {
  return exchange(post_request(host_, path, json), deadline);
}

HttpResult HttpConnection::stream(const HttpRequest& request, Deadline deadline,
                                  const std::function<void(std::string_view)>& on_piece) {
  return exchange(text_of(request, host_), deadline, on_piece);
}

HttpResult HttpConnection::exchange(std::string_view request, Deadline deadline,
                                    const std::function<void(std::string_view)>& on_piece,
                                    bool tell_headers) {
  // Moved out: unless the answer is whole, the connection closes when this returns, so that
  // a late answer cannot be taken for the next request's.
  Wire wire = std::move(wire_);
  std::size_t written = 0;
  HttpResult result;
  try {
    if (!wire.quiet()) throw Broken{wire.error_or("the server had closed the connection")};
    if (left(deadline) == Nanos{0}) throw Broken{"no time left to send"};
    write_all(wire, request, deadline, written);
    ResponseReader reader(wire, limits_, deadline, on_piece, tell_headers);
    result = reader.read();
    if (reader.keeps_alive()) wire_ = std::move(wire);
  } catch (const Broken& broken) {
    result = {.fate = written == 0 ? HttpResult::Fate::not_sent : HttpResult::Fate::lost,
              .error = broken.why};
  }
  return result;
}

}  // namespace clew
