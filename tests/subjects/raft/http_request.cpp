#include "tests/subjects/raft/http_request.h"

#include <algorithm>
#include <cctype>
#include <charconv>

#include "tests/subjects/raft/codec.h"

namespace raft {
namespace {

constexpr std::size_t most_header = std::size_t{64} << 10;  // A CAS has its old value there.
constexpr std::size_t most_body = std::size_t{1} << 20;

// Everything up to `end`, which is dropped.
std::string_view cut(std::string_view& text, std::string_view end) {
  const std::size_t at = text.find(end);
  const std::string_view part = text.substr(0, at);
  text.remove_prefix(at == std::string_view::npos ? text.size() : at + end.size());
  return part;
}

std::string decoded(std::string_view text) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    unsigned char byte = static_cast<unsigned char>(text[i]);
    if (byte == '%' && i + 2 < text.size()) {
      std::from_chars(text.data() + i + 1, text.data() + i + 3, byte, 16);
      i += 2;
    }
    out += static_cast<char>(byte);
  }
  return out;
}

std::size_t content_length(std::string_view headers) {
  while (!headers.empty()) {
    std::string_view value = cut(headers, "\r\n");
    std::string name(cut(value, ":"));
    std::transform(name.begin(), name.end(), name.begin(),
                   [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
    if (name != "content-length") continue;
    while (value.starts_with(' ')) value.remove_prefix(1);
    std::size_t length = 0;
    const auto [end, error] = std::from_chars(value.data(), value.data() + value.size(), length);
    if (error != std::errc{} || length > most_body) throw Malformed("a body that is too long");
    return length;
  }
  return 0;
}

const char* reason(int status) {
  switch (status) {
    case 200: return "OK";
    case 400: return "Bad Request";
    case 404: return "Not Found";
    case 409: return "Conflict";
    case 503: return "Service Unavailable";
    default: return "Gateway Timeout";
  }
}

}  // namespace

std::optional<HttpRequest> take_request(std::string& received) {
  const std::size_t header_end = received.find("\r\n\r\n");
  if (header_end == std::string::npos) {
    if (received.size() > most_header) throw Malformed("a header that is too long");
    return std::nullopt;
  }
  std::string_view headers(received.data(), header_end);
  std::string_view line = cut(headers, "\r\n");
  const std::size_t body_length = content_length(headers);
  const std::size_t whole = header_end + 4 + body_length;
  if (received.size() < whole) return std::nullopt;

  HttpRequest request{.method = std::string(cut(line, " "))};
  std::string_view query = cut(line, " ");
  request.path = decoded(cut(query, "?"));
  while (!query.empty()) {
    std::string_view value = cut(query, "&");
    const std::string name = decoded(cut(value, "="));
    request.query[name] = decoded(value);
  }
  request.body = received.substr(header_end + 4, body_length);
  received.erase(0, whole);
  return request;
}

std::string http_answer(int status, std::string_view body) {
  return "HTTP/1.1 " + std::to_string(status) + " " + reason(status) +
         "\r\nContent-Length: " + std::to_string(body.size()) + "\r\n\r\n" + std::string(body);
}

}  // namespace raft
