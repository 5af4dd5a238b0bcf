#pragma once

#include <optional>
#include <string>

namespace clew {

class TomlSection;
struct ClientConfig;
struct Description;

// The table [tls]. Paths are relative to the TOML file.
struct DescribedTls {
  std::string ca{}, certificate{}, key{}, server_name{};
  bool insecure = false;
  int line = 0;
};

// After [client] has been read. Throws UsageError.
std::optional<DescribedTls> tls_in(const Description& what, const TomlSection& root);

// Reads the files that [tls] names. Throws UsageError.
ClientConfig client_config_of(const Description& what);

}  // namespace clew
