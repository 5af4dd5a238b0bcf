#include "harness/systems/described/described_tls.h"

#include "harness/systems/access.h"
#include "harness/systems/described/description.h"
#include "harness/systems/described/toml_section.h"

namespace clew {

std::optional<DescribedTls> tls_in(const Description& what, const TomlSection& root) {
  std::optional<DescribedTls> tls;
  for (const TomlSection& section : root.sections("tls")) {
    section.need_known({"ca", "cert", "key", "server-name", "insecure"});
    tls = {.ca = section.text("ca"),
           .certificate = section.text("cert"),
           .key = section.text("key"),
           .server_name = section.text("server-name"),
           .insecure = section.flag("insecure"),
           .line = section.line()};
    const toml::node& table = *root.find("tls");
    if (what.existing.empty()) root.fail(table, "[tls] needs existing = true");
    if (what.has_client_program())
      root.fail(table, "a client program makes its own connections; remove [tls]");
    if (tls->insecure && !tls->ca.empty())
      root.fail(table, "insecure = true would ignore ca; remove one of the two");
    for (const std::string& path : {tls->ca, tls->certificate, tls->key})
      if (path.find("-----BEGIN") != std::string::npos)
        root.fail(table, "[tls] takes the paths of files, not their contents");
  }
  return tls;
}

ClientConfig client_config_of(const Description& what) {
  if (!what.tls) return {};
  const auto pem = [&](const char* key, const std::string& path) {
    return path.empty() ? PemText{}
                        : read_pem(what.place(what.tls->line) + ": " + key, what.folder / path);
  };
  return {.use_tls = true,
          .tls = {.ca = pem("ca", what.tls->ca),
                  .certificate = pem("cert", what.tls->certificate),
                  .key = pem("key", what.tls->key),
                  .server_name = what.tls->server_name,
                  .insecure = what.tls->insecure}};
}

}  // namespace clew
