#include "harness/systems/described/client_adapters.h"

#include <functional>
#include <utility>

#include "harness/systems/convert_strings.h"
#include "harness/systems/described/description.h"
#include "harness/systems/described/node_named.h"
#include "harness/systems/large_value.h"

namespace clew {
namespace {

class AdaptedClient final : public Client {
 public:
  using Invoke = std::function<Completion(Client&, const Op&, Deadline)>;

  AdaptedClient(std::unique_ptr<Client> client, Invoke invoke)
      : client_(std::move(client)), invoke_(std::move(invoke)) {}

  Completion invoke(const Op& op, Deadline deadline) override {
    return invoke_(*client_, op, deadline);
  }
  void lift_read_timeout() override { client_->lift_read_timeout(); }

 private:
  std::unique_ptr<Client> client_;
  Invoke invoke_;
};

}  // namespace

std::unique_ptr<Client> with_large_values(std::unique_ptr<Client> client) {
  return std::make_unique<AdaptedClient>(std::move(client),
                                         [](Client& inner, const Op& op, Deadline deadline) {
                                           Op expanded = op;
                                           expanded.value = convert_strings(op.value, large_bytes);
                                           Completion done = inner.invoke(expanded, deadline);
                                           done.value = convert_strings(done.value, large_text);
                                           return done;
                                         });
}

std::unique_ptr<Client> with_sound_revisions(std::unique_ptr<Client> client, bool stale_reads) {
  return std::make_unique<AdaptedClient>(
      std::move(client), [stale_reads](Client& inner, const Op& op, Deadline deadline) {
        Completion done = inner.invoke(op, deadline);
        if (op.f == local_read || (stale_reads && is_read_only(op.f)) ||
            (op.f == "write" && op.value.is_nil()))
          done.revision = 0;
        return done;
      });
}

std::unique_ptr<Client> with_local_reads(std::unique_ptr<Client> client) {
  return std::make_unique<AdaptedClient>(std::move(client),
                                         [](Client& inner, Op op, Deadline deadline) {
                                           if (op.f == "read") op.f = local_read;
                                           return inner.invoke(op, deadline);
                                         });
}

std::unique_ptr<Client> with_node_names(std::unique_ptr<Client> client, const Cluster& cluster) {
  return std::make_unique<AdaptedClient>(
      std::move(client), [&cluster](Client& inner, const Op& op, Deadline deadline) {
        Completion done = inner.invoke(op, deadline);
        if (!done.served_by.empty()) done.served_by = node_named(done.served_by, cluster);
        return done;
      });
}

}  // namespace clew
