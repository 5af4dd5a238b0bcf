#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/client.h"
#include "harness/cluster.h"
#include "harness/systems/leftovers.h"
#include "harness/systems/node_http.h"
#include "harness/systems/verb_table.h"

namespace clew {

inline constexpr std::uint16_t kubernetes_port = 6443;
inline constexpr std::string_view kubernetes_token = "clew";  // Who has it may do anything.

// A request of somebody who has the token.
HttpRequest kubernetes_request(const std::string& method, const std::string& path,
                               const std::string& body = {});

struct KubernetesClientOptions {
  bool any_version = false;  // Reads take whatever the API server has in its cache.
  Nanos read_timeout = std::chrono::hours(1);  // Of a read; the deadline counts, too.
  Tls tls = Tls::yes;  // API servers speak nothing else; what a test puts in their place may.
  std::string name_space = "default";
};

// One object as an API server has it.
struct KubernetesObject {
  std::map<std::string, std::string> fields{};  // A ConfigMap's data, or the spec of a Lease.
  std::string version{};                        // Its resourceVersion; empty: there is no object.
};

// A client of one API server. A key is a ConfigMap; each operation changes something by at most one
// request that is not refused.
//   read   a GET: of the most recent version, or of any with resourceVersion=0
//   write  a PUT without a resourceVersion, or a POST where there is no object yet
//   delete a DELETE
//   cas    a GET of the most recent version, and a PUT that holds only for that resourceVersion
//   txn    likewise: the keys are entries of one ConfigMap; see txn_parts.h
//   add, append, increment, enqueue, dequeue   likewise: see read_modify_write.h
//   acquire, release   a Lease names the holder, as Kubernetes' own components elect their leader:
//          whoever sees it unchanged for as long as it lasts may take it. Does not wait
//   watch  all changes of ConfigMaps behind a resourceVersion, as long as the deadline lets it:
//          ok with [resourceVersion, key, value] in the order in which they came
// Values are any JSON, texts as they are; nil is a ConfigMap that is not there.
class KubernetesClient final : public Client {
 public:
  KubernetesClient(Cluster& cluster, const Node& node, const KubernetesClientOptions& options)
      : options_(options),
        maps_("/api/v1/namespaces/" + options.name_space + "/configmaps"),
        leases_path_("/apis/coordination.k8s.io/v1/namespaces/" + options.name_space + "/leases"),
        in_lab_(access_to(cluster, node) == nullptr),
        leftovers_(leftovers_of(cluster)),
        http_(cluster, node, kubernetes_port, options.tls) {}

  static std::vector<std::string> verbs() { return spoken().names(); }  // By name, as above.

  Completion invoke(const Op& op, Deadline deadline) override {
    return spoken().invoke(*this, op, deadline);
  }
  // Creates a ConfigMap as a dry run, which needs the namespace and the right. "", or why not.
  std::string try_create(Deadline deadline);
  std::string delete_object(const std::string& path, Deadline deadline);  // "", or why not.

 private:
  static const VerbTable<KubernetesClient>& spoken();

  HttpRequest request(const std::string& method, const std::string& path,
                      const std::string& body = {}) const;
  std::string map_path(const Op& op) const;
  std::string lease_path(const Op& op) const;
  HttpResult ask(const std::string& method, const std::string& path, const std::string& body,
                 Deadline deadline) {
    return http_.send(request(method, path, body), deadline);
  }
  void note_object(const std::string& path);  // Before the request that may create it.
  // Nothing, and `why`, where the API server does not tell.
  std::optional<KubernetesObject> look_up(const std::string& path, bool any_version,
                                          std::string& why, Deadline deadline);
  // Makes the object, or replaces the version that `next` names. ok tells the new one's number.
  Completion leave(const std::string& path, const KubernetesObject& next, Deadline deadline);
  Completion remove(const std::string& path, const std::string& version, Deadline deadline);

  Completion read(const Op& op, Deadline deadline);
  Completion write(const Op& op, Deadline deadline);
  Completion cas(const Op& op, Deadline deadline);
  Completion erase(const Op& op, Deadline deadline);
  Completion modify_held(const Op& op, Deadline deadline);
  Completion txn(const Op& op, Deadline deadline);
  Completion acquire(const Op& op, Deadline deadline);
  Completion release(const Op& op, Deadline deadline);
  Completion watch(const Op& op, Deadline deadline);

  struct Seen {
    std::string version{};
    Deadline since{};
  };

  const KubernetesClientOptions options_;
  const std::string maps_, leases_path_;
  const bool in_lab_;
  Leftovers* const leftovers_;
  NodeHttp http_;
  std::map<std::string, Seen> leases_{};  // Of others, by key: how long they have not changed.
  KubernetesObject held_{};               // The Lease that it has.
};

}  // namespace clew
