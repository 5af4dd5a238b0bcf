#pragma once

#include <string>
#include <vector>

namespace clew {

// Whether `text` has the form of a DNS name. A number, or a part of an IPv4 address, has not.
bool is_host_name(const std::string& text);

// The IP addresses of a host name or an address, in the order in which to try them. It waits as
// long as the machine's resolver is configured to. Throws EnvironmentError.
std::vector<std::string> resolve_host(const std::string& host);

}  // namespace clew
