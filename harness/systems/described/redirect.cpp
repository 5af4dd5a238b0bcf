#include "harness/systems/described/redirect.h"

#include <algorithm>
#include <sstream>

namespace clew {

std::optional<Redirect> redirect_in(const RedisReply& reply, const std::string& here) {
  if (!reply.is(RedisReply::Kind::error)) return std::nullopt;
  std::istringstream words(reply.text);
  std::string kind, address;
  words >> kind >> address;
  if (address.find(':') == std::string::npos) words >> address;  // That was the slot.
  if (!words || (kind != "MOVED" && kind != "ASK")) return std::nullopt;
  if (address.rfind(':') == 0) address = here.substr(0, here.rfind(':')) + address;
  return Redirect{.address = address, .asking = kind == "ASK"};
}

std::optional<Redirect> redirect_in(const HttpResult& result, const std::string& here) {
  if (result.status != 301 && result.status != 307 && result.status != 308) return std::nullopt;
  const auto location = result.headers.find("location");
  if (location == result.headers.end() || location->second.empty()) return std::nullopt;
  std::string to = location->second;
  if (to.starts_with('/')) return Redirect{.address = here, .path = to};
  const bool https = to.starts_with("https://");
  if (https || to.starts_with("http://")) to.erase(0, to.find("//") + 2);
  const std::size_t path = std::min(to.find('/'), to.size());
  Redirect redirect{.address = to.substr(0, path), .path = to.substr(path)};
  if (redirect.address.find(':') == std::string::npos) redirect.address += https ? ":443" : ":80";
  return redirect;
}

}  // namespace clew
