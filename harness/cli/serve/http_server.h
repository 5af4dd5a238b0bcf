#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "harness/util/fd.h"

namespace clew {

// What is sent: `body`, or `file` where there is one.
struct HttpAnswer {
  int status = 200;
  std::vector<std::pair<std::string, std::string>> headers{};  // Without what the server adds.
  std::string body{};
  Fd file{};
};

using HttpSite = std::function<HttpAnswer(const std::string& target)>;

// Serves GET and HEAD on 127.0.0.1, in the calling thread, until SIGINT, SIGTERM or SIGHUP. A
// request for another host name is refused: that is how a page from elsewhere would come in.
// Port 0 is any that is free. Throws EnvironmentError.
void serve_http(std::uint16_t port, const HttpSite& site,
                const std::function<void(std::uint16_t port)>& on_listening);

}  // namespace clew
