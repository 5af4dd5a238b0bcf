#include "harness/systems/existing_cluster.h"

#include <arpa/inet.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdio>
#include <random>

#include "harness/error.h"
#include "harness/footprint.h"
#include "harness/net/dial.h"
#include "harness/net/resolve.h"
#include "harness/systems/leftovers.h"

namespace clew {
namespace {

constexpr const char* not_ours = "the system runs already: clew may not touch its machines";

class UntouchedMachine final : public Machine {
 public:
  explicit UntouchedMachine(std::filesystem::path folder) : folder_(std::move(folder)) {
    std::filesystem::create_directories(folder_);
  }
  std::filesystem::path folder() const override { return folder_; }
  void put(const std::string& /*file*/, std::string_view /*text*/) override { refuse(); }
  std::string read(const std::string& /*file*/, std::uint64_t /*from*/,
                   std::size_t /*most*/) const override {
    return {};
  }
  std::uint64_t size_of(const std::string& /*file*/) const override { return 0; }
  void fetch(const std::string& /*file*/, const std::filesystem::path& /*to*/) const override {
    throw EnvironmentError(not_ours);
  }
  void wipe() override { refuse(); }

  void start(const std::string& /*service*/, const Command& /*command*/) override { refuse(); }
  std::vector<std::string> services() const override { return {}; }
  void signal(const std::string& /*service*/, int /*signal_number*/) override {}
  ProcessStatus status(const std::string& /*service*/) const override { return {}; }
  bool await(const std::string& /*service*/, Life /*wanted*/,
             Deadline /*deadline*/) const override {
    return false;
  }

  void bend_clocks(const ClockCourse& /*course*/, Deadline /*deadline*/) override { refuse(); }
  void straighten_clocks(Deadline /*deadline*/) override {}
  std::optional<ClockOffsets> clocks_of(const std::string& /*service*/) const override {
    return std::nullopt;
  }
  void limit_memory(const std::string& /*service*/, std::int64_t /*room*/) override { refuse(); }
  void lift_memory_limit(const std::string& /*service*/) override {}
  std::optional<MemoryUse> memory_of(const std::string& /*service*/) const override {
    return std::nullopt;
  }
  Damage damage(const std::string& /*which*/, double /*share*/, std::uint64_t /*seed*/) override {
    refuse();
  }
  bool mend(const Damage& /*damage*/) override { return false; }
  Disk* disk() override { return nullptr; }

 private:
  [[noreturn]] static void refuse() { throw HarnessError(not_ours); }

  const std::filesystem::path folder_;
};

// A system that runs already may keep the keys of earlier runs: each run has its own.
class FreshKeys final : public Client {
 public:
  FreshKeys(std::string prefix, std::unique_ptr<Client> client)
      : prefix_(std::move(prefix)), client_(std::move(client)) {}
  Completion invoke(const Op& op, Deadline deadline) override {
    Op named = op;
    named.key = prefix_ + op.key;
    return client_->invoke(named, deadline);
  }
  void lift_read_timeout() override { client_->lift_read_timeout(); }
  std::size_t largest_read_batch() const override { return client_->largest_read_batch(); }
  std::vector<Completion> read_batch(const std::vector<Op>& reads, Deadline deadline) override {
    std::vector<Op> named = reads;
    for (Op& op : named) op.key = prefix_ + op.key;
    return client_->read_batch(named, deadline);
  }

 private:
  const std::string prefix_;
  const std::unique_ptr<Client> client_;
};

// Every operation for an existing cluster passes here, whichever workload or fault has made it.
class GuestClient final : public Client {
 public:
  GuestClient(Leftovers& leftovers, std::unique_ptr<Client> client)
      : leftovers_(leftovers), client_(leftovers.prefix(), std::move(client)) {}
  Completion invoke(const Op& op, Deadline deadline) override {
    if (const std::string why = why_not_on_existing(op.f); !why.empty())
      return Completion::fail("not sent: " + why);
    return leftovers_.track(client_, op, deadline);
  }
  void lift_read_timeout() override { client_.lift_read_timeout(); }
  std::size_t largest_read_batch() const override { return client_.largest_read_batch(); }
  std::vector<Completion> read_batch(const std::vector<Op>& reads, Deadline deadline) override {
    return client_.read_batch(reads, deadline);
  }

 private:
  Leftovers& leftovers_;
  FreshKeys client_;
};

// Another one each time, also where a run is repeated with its seed.
std::string drawn_prefix() {
  std::array<char, 16> digits{};
  std::snprintf(digits.data(), digits.size(), "clew-%08x-", std::random_device()());
  return digits.data();
}

std::optional<ExistingNode> parse_host_and_port(const std::string& text) {
  const std::size_t bracket = text.starts_with('[') ? text.find(']') : text.npos;
  const bool v6 = bracket != text.npos || std::count(text.begin(), text.end(), ':') > 1;
  const std::size_t colon = std::min(v6 ? text.find(':', bracket) : text.find(':'), text.size());
  ExistingNode out{.address =
                       bracket == text.npos ? text.substr(0, colon) : text.substr(1, bracket - 1)};
  in6_addr parsed{};
  bool good = (::inet_pton(v6 ? AF_INET6 : AF_INET, out.address.c_str(), &parsed) == 1 ||
               (!v6 && is_host_name(out.address))) &&
              (bracket == text.npos || colon == std::min(bracket + 1, text.size()));
  if (colon < text.size()) {
    const char* const end = text.data() + text.size();
    const auto [stop, error] = std::from_chars(text.data() + colon + 1, end, out.port);
    good = good && error == std::errc{} && stop == end && out.port != 0;
  }
  return good ? std::optional(out) : std::nullopt;
}

}  // namespace

std::optional<ExistingNode> parse_existing_node(const std::string& text) {
  const bool https = text.starts_with("https://");
  if (!https && !text.starts_with("http://")) return parse_host_and_port(text);
  std::string rest = text.substr(text.find("//") + 2);
  if (rest.ends_with('/')) rest.pop_back();
  std::optional<ExistingNode> node = parse_host_and_port(rest);
  if (!node) return node;
  node->scheme = https ? UrlScheme::https : UrlScheme::http;
  if (node->port == 0) node->port = https ? 443 : 80;
  return node;
}

ExistingCluster::ExistingCluster(std::vector<ExistingNode> nodes,
                                 const std::filesystem::path& folder,
                                 std::unique_ptr<Cluster> behind)
    : leftovers_(std::make_unique<Leftovers>(drawn_prefix())),
      given_(std::move(nodes)),
      behind_(std::move(behind)) {
  for (ExistingNode& each : given_) {
    const int id = static_cast<int>(nodes_.size()) + 1;
    const Node* machine = behind_ ? &behind_->nodes()[nodes_.size()] : nullptr;
    if (machine != nullptr && each.address.empty()) each.address = machine->address;
    nodes_.push_back({.id = id,
                      .name = machine != nullptr ? machine->name : "n" + std::to_string(id),
                      .address = each.address});
    routes_.emplace_back().addresses = resolve_host(each.address);
    machines_.push_back(std::make_unique<UntouchedMachine>(folder / nodes_.back().name));
  }
}

ExistingCluster::~ExistingCluster() = default;

std::string ExistingCluster::why_not(Need need) const {
  return behind_ && need == Need::cut_links ? behind_->why_not(need) : not_ours;
}

Machine& ExistingCluster::machine(const Node& node) {
  return *machines_.at(static_cast<std::size_t>(node.id - 1));
}

std::unique_ptr<Client> ExistingCluster::with_fresh_keys(std::unique_ptr<Client> client) const {
  return std::make_unique<GuestClient>(*leftovers_, std::move(client));
}

Leftovers* leftovers_of(Cluster& cluster) {
  const auto* existing = dynamic_cast<const ExistingCluster*>(&cluster);
  return existing == nullptr ? nullptr : &existing->leftovers();
}

std::string ExistingCluster::authority(const Node& node, std::uint16_t port) const {
  const ExistingNode& given = given_.at(index_of(node));
  if (given.port != 0) port = given.port;
  if (port == 0) port = last_port(node);
  return url_host(given.address) + (port == 0 ? "" : ":" + std::to_string(port));
}

// A host name may have addresses on which nobody listens, such as ::1 for localhost.
Fd ExistingCluster::dial(const Node& node, std::uint16_t port, Deadline deadline,
                         std::string& why) {
  const ExistingNode& given = given_.at(index_of(node));
  if (given.port != 0) port = given.port;
  Route& route = routes_.at(index_of(node));
  route.last_port = port;
  const std::size_t count = route.addresses.size();
  const std::size_t first = route.preferred;
  int error = 0;
  for (std::size_t i = 0; i < count; ++i) {
    const std::size_t next = (first + i) % count;
    const Deadline share = Clock::now() + left(deadline) / static_cast<int>(count - i);
    if (Fd socket = dial_tcp(route.addresses[next], port, share, error)) {
      route.preferred = next;
      return socket;
    }
  }
  why = errno_text("connect(" + given.address + ":" + std::to_string(port) + ")", error);
  return {};
}

}  // namespace clew
