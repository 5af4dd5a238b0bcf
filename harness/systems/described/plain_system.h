#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/capabilities/client_port.h"
#include "harness/capabilities/follows_starts.h"
#include "harness/system.h"
#include "harness/systems/access.h"
#include "harness/systems/described/described_images.h"
#include "harness/systems/described/description.h"
#include "harness/systems/described/node_requests.h"
#include "harness/systems/described/rehearsal.h"
#include "harness/systems/described/setting_values.h"
#include "harness/systems/described/start_steps.h"
#include "harness/systems/external/external_client.h"
#include "harness/systems/stacks.h"

namespace clew {

struct RedirectState;

// The read by which a node shows that it serves.
Op readiness_probe(const Description& system);

// A system that does what a description says, as far as it has no leader. Each plain_*.cpp has one
// of its jobs.
class PlainSystem : public System,
                    public Attachable,
                    public SupportsAccess,
                    public TellsState,
                    public ReadsLocally,
                    public HasUpkeep,
                    public HasSettings,
                    public HasClientPort,
                    public HasImages,
                    public FollowsStarts,
                    public DumpsStacks {
 public:
  PlainSystem(const Description& what, const Options& given);  // `what` outlives it.

  void prepare(const std::filesystem::path& cache) override;
  std::string version() const override { return version_; }
  std::uint16_t client_port() const override { return what_.port; }
  std::vector<std::string> speaks() const override;
  Promise promise(bool power_fails) const override;
  std::vector<std::string> other_modes() const override;
  bool alone() const override { return what_.single_server; }
  SystemFacts facts() const override { return what_.facts; }
  std::size_t largest_value() const override { return what_.largest_value; }
  bool batches_requests() const override { return what_.raised_load; }
  std::vector<Untested> untested() const override { return what_.unusable; }

  std::vector<Service> services(Cluster& cluster, const Node& node) override;
  void start(Cluster& cluster, const Node& node) override;
  // Each node must answer a read, be it by a refusal that the description knows: followers may
  // refuse all. Then one that serves must do all that it is said to do.
  void await_ready(Cluster& cluster, Deadline deadline) override;
  bool follows_starts() const override;
  void follow_start(Cluster& cluster, const Node& node) override;
  void allow_response_time(Nanos time) override;
  std::unique_ptr<Client> connect(Cluster& cluster, const Node& node) override;

  bool supports_tls() const override { return !what_.has_client_program(); }
  bool speaks_http() const override;
  ClientConfig client_config() const override { return client_config_of(what_); }

  bool reads_locally() const override { return what_.speaks.contains(local_read); }
  std::unique_ptr<Client> connect_locally(Cluster& cluster, const Node& node) override;

  bool tells_state() const override { return what_.state.has_value(); }
  bool tells_past_states() const override {
    return what_.state && what_.state->request.uses("revision");
  }
  bool numbers_states() const override { return what_.state && !what_.state->revision_at.empty(); }
  MemberState state(Cluster& cluster, const Node& node, std::int64_t revision,
                    Deadline deadline) override;
  bool has_group_states() const override {
    return what_.groups && what_.state && what_.state->request.uses("group");
  }
  MemberState group_state(const std::string& group, Cluster& cluster, const Node& node,
                          std::int64_t revision, Deadline deadline) override;

  bool can_compact() const override { return what_.compact.has_value(); }
  bool can_defragment() const override { return what_.defragment.has_value(); }
  Upkeep compact(Cluster& cluster, const Node& via, std::int64_t keep, Deadline deadline) override;
  Upkeep defragment(Cluster& cluster, const Node& node, Deadline deadline) override;

  std::vector<ServerSetting> settings() const override { return what_.settings; }
  void set(const std::vector<std::string>& arguments) override { settings_.set(arguments); }
  void set_for(const Node& node, const std::vector<std::string>& arguments) override {
    settings_.set_for(node, arguments);
  }

  std::optional<std::string> stacks(Cluster& cluster, const Node& node, Deadline deadline) override;

  bool uses_images() const override;
  void tell_of_images(Tell tell) override { tell_ = std::move(tell); }
  std::vector<const Image*> images() const override { return images_.all(); }

  void need_local_programs() const;  // Those of its options, and of its services outside images.

  // The parts that clew doctor tries one at a time. connect() is adapted(plain_client()).
  const Description& what() const { return what_; }
  StartSteps& start_steps() { return start_steps_; }
  NodeRequests requests_to(Cluster& cluster, const Node& node);
  std::unique_ptr<Client> plain_client(Cluster& cluster, const Node& node);
  std::unique_ptr<Client> adapted(std::unique_ptr<Client> client, const Cluster& cluster) const;
  std::string client_trouble() const { return programs_.trouble(); }
  DescribedReply ask_for_stacks(Cluster& cluster, const Node& node, Deadline deadline);

 protected:
  // Starts the client program for a moment. Returns its operations.
  std::vector<std::string> need_spoken() const;
  const Variables& options() const { return options_; }

  std::vector<std::string> host_names(const Cluster& cluster, const Node& node);  // In images.
  void read_container_secrets(const Cluster& cluster);

  // Of whom the lists tell when `node` is started.
  virtual std::vector<Node> listed(const Cluster& cluster, const Node& node);
  // Whether it was added to a cluster that ran already.
  virtual bool has_joined(const Node& /*node*/) { return false; }
  virtual std::int64_t id_of(const Node& node) const { return node.id; }  // {id}
  Variables variables(const Node& node, const std::filesystem::path& folder,
                      std::size_t nodes) const;
  // {program} and {version} of one that is to be had in several.
  virtual Variables release(const Node& /*node*/) const { return {}; }
  virtual std::vector<std::filesystem::path> all_programs() const { return {}; }
  // As the description's command prints it; `server`: {program}.
  std::string told_version(const std::filesystem::path& server) const;

 private:
  static constexpr Nanos dial_timeout = std::chrono::seconds(1);

  std::string list_text(const DescribedList& list, const Cluster& cluster, const Node& node);
  Variables node_variables(const Cluster& cluster, const Node& node,
                           const std::filesystem::path& folder);
  Node first_for(const Cluster& cluster, const Node& node);
  ClientCommand client_program(const Surroundings& around = {}) const;
  Variables client_variables() const;
  Surroundings surroundings_in(const Cluster& cluster);
  Service service_on_host(const DescribedService& described, const Variables& values) const;
  Service service_in_image(const DescribedService& described, const Variables& values,
                           const Surroundings& around) const;
  CommandResult run_in_container(Cluster& cluster, const Node& node, const RequestTemplate& request,
                                 const Variables& values, Deadline deadline);
  void await_dependencies(Cluster& cluster, const Node& node);
  void await_no(const std::function<std::string()>& find, const Node& first, Deadline deadline);
  Completion probe(Client& client, const Op& op, Deadline deadline);
  std::string obstacle_to_next_start(Cluster& cluster, const Node& node, Deadline deadline);
  void need_running(Cluster& cluster, const Node& node) const;
  std::string program(int line, const std::string& name) const;
  std::string complaint_of(const Cluster& cluster, const Node& node) const;
  bool refuses(Cluster& cluster, const Node& node, const Client& client) const;
  std::string unanswered(const Node& node, const Client& client, const std::string& error);
  std::string find_obstacle(Cluster& cluster, Deadline deadline);
  std::string rehearse(Cluster& cluster, const Node& serving, Deadline deadline);
  void need_absent_rule(Client& client, const Node& node, Deadline deadline);

  const Description& what_;
  SettingValues settings_{what_.settings};
  DescribedImages images_{what_};
  Tell tell_{};
  Variables options_{};
  Variables client_release_{};  // An upgrade leaves the client as it is.
  std::string version_{};
  ExternalClients programs_{};
  std::shared_ptr<RedirectState> redirects_{};
  StartSteps start_steps_{what_};
  Rehearsal rehearsal_{what_};
  std::size_t rehearsals_ = 0;
  int started_in_order_ = 0;  // The id of the last.
  int has_waited_ = 0;        // The id of the last node that has waited for others.
  bool rehearsed_ = false;
  Nanos probe_timeout_ = std::chrono::seconds(1);
  Nanos response_time_{};
  int unexplained_reads_ = 0;
  bool lacks_cas_ = false;    // The file assumes it, but the client program has none.
  std::string failed_trial_;  // The request at which the last rehearsal stopped.
  std::string path_hint_{};   // Ends the message of a failed start.
  std::optional<Deadline> unexplained_since_{};  // An answer that the description does not know.
  std::optional<Deadline> first_look_{};         // The first call of find_obstacle().
};

}  // namespace clew
