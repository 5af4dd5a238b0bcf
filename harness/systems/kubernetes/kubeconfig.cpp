#include "harness/systems/kubernetes/kubeconfig.h"

#include <yaml.h>

#include <algorithm>
#include <new>
#include <vector>

#include "harness/error.h"
#include "harness/io/base64.h"
#include "harness/util/text.h"

namespace clew {
namespace {

// Errors never quote the file, which contains secrets.
class KubeconfigReader {
 public:
  explicit KubeconfigReader(const std::filesystem::path& file)
      : folder_(file.parent_path()), source_("--kubeconfig " + file.string()) {
    const std::string content = read_access_file("--kubeconfig", file);
    yaml_parser_t parser{};
    if (yaml_parser_initialize(&parser) == 0) throw std::bad_alloc();
    yaml_parser_set_input_string(&parser, reinterpret_cast<const unsigned char*>(content.data()),
                                 content.size());
    const bool loaded = yaml_parser_load(&parser, &document_) != 0;
    const std::string problem = parser.problem == nullptr ? "" : parser.problem;
    const std::size_t line = parser.problem_mark.line + 1;
    yaml_parser_delete(&parser);
    if (!loaded) throw UsageError(source_ + ":" + std::to_string(line) + ": not YAML: " + problem);
  }
  ~KubeconfigReader() { yaml_document_delete(&document_); }
  KubeconfigReader(const KubeconfigReader&) = delete;
  KubeconfigReader& operator=(const KubeconfigReader&) = delete;

  Kubeconfig read(const std::string& wanted) {
    const std::string name =
        wanted.empty() ? text(yaml_document_get_root_node(&document_), "current-context") : wanted;
    if (name.empty()) fail("it has no current-context; choose one with --context");
    const yaml_node_t* context = named("context", name);
    Kubeconfig config{.client = {.use_tls = true}, .name_space = text(context, "namespace")};
    read_cluster(named("cluster", text(context, "cluster")), config.client);
    if (const std::string user = text(context, "user"); !user.empty())
      read_user(named("user", user), config);
    return config;
  }

 private:
  [[noreturn]] void fail(const std::string& why) const { throw UsageError(source_ + ": " + why); }

  static std::string scalar(const yaml_node_t* node) {
    if (node == nullptr || node->type != YAML_SCALAR_NODE) return {};
    std::string value(reinterpret_cast<const char*>(node->data.scalar.value),
                      node->data.scalar.length);
    const bool null =
        node->data.scalar.style == YAML_PLAIN_SCALAR_STYLE && (value == "null" || value == "~");
    return null ? "" : value;
  }

  const yaml_node_t* member(const yaml_node_t* mapping, const std::string& key) {
    if (mapping == nullptr || mapping->type != YAML_MAPPING_NODE) return nullptr;
    const auto& pairs = mapping->data.mapping.pairs;
    for (const yaml_node_pair_t* pair = pairs.start; pair != pairs.top; ++pair)
      if (scalar(yaml_document_get_node(&document_, pair->key)) == key)
        return yaml_document_get_node(&document_, pair->value);
    return nullptr;
  }

  std::string text(const yaml_node_t* mapping, const std::string& key) {
    return scalar(member(mapping, key));
  }

  bool has(const yaml_node_t* mapping, const std::string& key) {
    const yaml_node_t* node = member(mapping, key);
    return node != nullptr && (node->type != YAML_SCALAR_NODE || !scalar(node).empty());
  }

  // Of "clusters: [{name: NAME, cluster: ...}]", and likewise of contexts and users.
  const yaml_node_t* named(const std::string& kind, const std::string& name) {
    const yaml_node_t* list = member(yaml_document_get_root_node(&document_), kind + "s");
    std::vector<std::string> names;
    if (list != nullptr && list->type == YAML_SEQUENCE_NODE) {
      const auto& items = list->data.sequence.items;
      for (const yaml_node_item_t* item = items.start; item != items.top; ++item) {
        const yaml_node_t* entry = yaml_document_get_node(&document_, *item);
        if (names.emplace_back(text(entry, "name")) == name) return member(entry, kind);
      }
    }
    fail("it has no " + kind + " '" + name + "'" +
         (names.empty() ? "" : "; it has " + join(names, ", ")));
  }

  // KEY-data, or else the file that KEY names.
  PemText pem(const yaml_node_t* mapping, const std::string& key) {
    std::string data = text(mapping, key + "-data");
    if (data.empty()) {
      const std::string file = text(mapping, key);
      return file.empty() ? PemText{} : read_pem(source_ + ": " + key, folder_ / file);
    }
    std::erase_if(data, [](char c) { return c == '\n' || c == '\r' || c == ' '; });
    const auto decoded = base64_decode(data);
    if (!decoded) fail(key + "-data is not base64");
    return {.text = *decoded, .source = source_ + ": " + key + "-data"};
  }

  void read_cluster(const yaml_node_t* cluster, ClientConfig& client) {
    if (has(cluster, "proxy-url")) fail("proxy-url is not supported; connect directly");
    const std::string url = text(cluster, "server");
    const std::size_t path =
        std::min(url.find('/', std::string_view("https://").size()), url.size());
    client.server = parse_existing_node(url.substr(0, path));
    if (!client.server || client.server->scheme != UrlScheme::https)
      fail("server must be a URL such as https://api.example:6443");
    client.path_prefix = url.substr(path);
    if (client.path_prefix.ends_with('/')) client.path_prefix.pop_back();
    if (client.path_prefix.find_first_of(" \t\r\n?#") != std::string::npos)
      fail("the path of server has a space, a query or a fragment");
    client.tls.ca = pem(cluster, "certificate-authority");
    client.tls.server_name = text(cluster, "tls-server-name");
    client.tls.insecure = text(cluster, "insecure-skip-tls-verify") == "true";
    if (client.tls.insecure && client.tls.ca)
      fail("it has both a certificate-authority and insecure-skip-tls-verify; remove one");
  }

  void read_user(const yaml_node_t* user, Kubeconfig& config) {
    // Without it, clew would act with more rights than the file asks for.
    if (has(user, "as")) fail("impersonation (as) is not supported; use that user's own token");
    ClientConfig& client = config.client;
    client.tls.certificate = pem(user, "client-certificate");
    client.tls.key = pem(user, "client-key");
    if (has(user, "tokenFile"))
      client.credentials.token =
          read_token(source_ + ": tokenFile", folder_ / text(user, "tokenFile"));
    else if (has(user, "token"))
      client.credentials.token = checked_token(source_ + ": token", text(user, "token"));
    for (const char* method : {"exec", "auth-provider", "username"})
      if (has(user, method) && !client.credentials.any() && !client.tls.certificate)
        client.missing_credentials = source_ + ": the user's " + method +
                                     " is not supported; add --token-file with the output of "
                                     "kubectl create token";
  }

  std::filesystem::path folder_;
  std::string source_;
  yaml_document_t document_{};
};

}  // namespace

Kubeconfig read_kubeconfig(const std::filesystem::path& file, const std::string& context) {
  return KubeconfigReader(file).read(context);
}

}  // namespace clew
