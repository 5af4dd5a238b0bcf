#include "harness/systems/existing_cluster.h"

#include <array>
#include <cstdio>
#include <random>

#include "harness/error.h"
#include "harness/net/dial.h"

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

// Another one each time, also where a run is repeated with its seed.
std::string drawn_prefix() {
  std::array<char, 16> digits{};
  std::snprintf(digits.data(), digits.size(), "clew-%08x-", std::random_device()());
  return digits.data();
}

}  // namespace

ExistingCluster::ExistingCluster(std::vector<ExistingNode> nodes,
                                 const std::filesystem::path& folder,
                                 std::unique_ptr<Cluster> behind)
    : key_prefix_(drawn_prefix()), given_(std::move(nodes)), behind_(std::move(behind)) {
  for (const ExistingNode& each : given_) {
    const int id = static_cast<int>(nodes_.size()) + 1;
    nodes_.push_back({.id = id, .name = "n" + std::to_string(id), .address = each.address});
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

Fd ExistingCluster::dial(const Node& node, std::uint16_t port, Deadline deadline,
                         std::string& why) {
  const ExistingNode& given = given_.at(static_cast<std::size_t>(node.id - 1));
  if (given.port != 0) port = given.port;
  int error = 0;
  Fd socket = dial_tcp(given.address, port, deadline, error);
  if (!socket)
    why = errno_text("connect(" + given.address + ":" + std::to_string(port) + ")", error);
  return socket;
}

}  // namespace clew
