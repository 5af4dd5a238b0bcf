#include "harness/systems/node_http.h"

#include <string>

#include "harness/net/dial.h"
#include "harness/net/protocol_error.h"

namespace clew {

std::optional<HttpConnection> NodeHttp::dial(Deadline deadline, std::string& why) {
  Fd socket = cluster_.dial(node_, port_, deadline, why);
  if (!socket) return std::nullopt;
  Wire wire = tls_ == Tls::yes && access_ == nullptr
                  ? Wire::under_tls(std::move(socket), deadline, why)
                  : secure_client(cluster_, node_, std::move(socket), "http/1.1", deadline, why);
  if (!wire) return std::nullopt;
  return HttpConnection(std::move(wire), authority_of(cluster_, node_, port_));
}

HttpResult NodeHttp::send(const HttpRequest& request, Deadline deadline) {
  return access_ == nullptr ? send_as_is(request, deadline)
                            : send_as_is(with_access(request, *access_), deadline);
}

// A connection that turns out to be closed before a byte was sent is replaced once.
HttpResult NodeHttp::send_as_is(const HttpRequest& request, Deadline deadline) {
  HttpResult result{.fate = HttpResult::Fate::not_sent};
  if (connection_ && connection_->open()) {
    result = connection_->send(request, deadline);
    if (result.fate != HttpResult::Fate::not_sent) return result;
  }
  connection_ = dial(deadline, result.error);
  return connection_ ? connection_->send(request, deadline) : result;
}

HttpResult NodeHttp::stream(const HttpRequest& request, Deadline deadline,
                            const std::function<void(std::string_view)>& on_piece) {
  HttpResult result{.fate = HttpResult::Fate::not_sent};
  auto connection = dial(deadline, result.error);
  if (!connection) return result;
  return connection->stream(access_ == nullptr ? request : with_access(request, *access_), deadline,
                            on_piece);
}

HttpResult NodeHttp::stream_lines(const HttpRequest& request, Deadline deadline,
                                  const std::function<void(const std::string&)>& on_line) {
  std::string pending;
  return stream(request, deadline, [&](std::string_view bytes) {
    pending += bytes;
    for (auto end = pending.find('\n'); end != std::string::npos; end = pending.find('\n')) {
      on_line(pending.substr(0, end));
      pending.erase(0, end + 1);
    }
  });
}

HttpResult ask_once(Cluster& cluster, const Node& node, std::uint16_t port,
                    const HttpRequest& request, Deadline deadline) {
  return NodeHttp(cluster, node, port).send(request, deadline);
}

HttpRequest json_post(std::string path, std::string json) {
  return {.method = "POST",
          .path = std::move(path),
          .body = std::move(json),
          .headers = {{"Content-Type", "application/json"}}};
}

std::string http_url(const Node& node, std::uint16_t port) {
  return "http://" + url_host(node.address) + ":" + std::to_string(port);
}

std::string not_understood(const HttpResult& result) {
  return not_understood_error + result.body.substr(0, 200);
}

}  // namespace clew
