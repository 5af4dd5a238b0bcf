#include "harness/net/resolve.h"

#include <netdb.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <memory>

#include "harness/error.h"
#include "harness/util/text.h"

namespace clew {

bool is_host_name(const std::string& text) {
  std::vector<std::string> labels = split_by(text, ".");
  if (labels.size() > 1 && labels.back().empty()) labels.pop_back();
  const auto is_label = [](const std::string& label) {
    return !label.empty() && label.size() <= 63 && label.front() != '-' &&
           std::all_of(label.begin(), label.end(), [](unsigned char c) {
             return std::isalnum(c) != 0 || c == '-' || c == '_';
           });
  };
  return text.size() <= 254 && std::all_of(labels.begin(), labels.end(), is_label) &&
         labels.back().find_first_not_of("0123456789") != std::string::npos;
}

std::vector<std::string> resolve_host(const std::string& host) {
  if (!is_host_name(host)) return {host};
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* first = nullptr;
  if (const int error = ::getaddrinfo(host.c_str(), nullptr, &hints, &first); error != 0)
    throw EnvironmentError("cannot resolve the host name " + host + ": " + ::gai_strerror(error));
  const std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)> owner(first, ::freeaddrinfo);
  std::vector<std::string> addresses;
  for (const addrinfo* each = first; each != nullptr; each = each->ai_next) {
    std::array<char, NI_MAXHOST> text{};
    if (::getnameinfo(each->ai_addr, each->ai_addrlen, text.data(), text.size(), nullptr, 0,
                      NI_NUMERICHOST) == 0 &&
        std::find(addresses.begin(), addresses.end(), text.data()) == addresses.end())
      addresses.emplace_back(text.data());
  }
  if (addresses.empty()) throw EnvironmentError("the host name " + host + " has no IP address");
  return addresses;
}

}  // namespace clew
