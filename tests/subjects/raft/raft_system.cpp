// raft: the store of this folder as a system under test. `--bug M4` tests whether clew finds it.

#include <algorithm>
#include <array>
#include <cctype>
#include <map>
#include <memory>
#include <mutex>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "harness/error.h"
#include "harness/net/http.h"
#include "harness/system.h"
#include "harness/systems/found_in_path.h"
#include "harness/systems/polled_port.h"
#include "harness/systems/stored_value.h"
#include "tests/subjects/raft/bugs.h"

namespace clew {
namespace {

constexpr std::uint16_t raft_port = 7000;
constexpr auto ask_again_after = std::chrono::milliseconds(20);

// As it may stand in a URL.
std::string quoted(const std::string& text) {
  static constexpr std::string_view digits = "0123456789ABCDEF";
  std::string out;
  for (const char each : text) {
    const auto byte = static_cast<unsigned char>(each);
    if (std::isalnum(byte) != 0) {
      out += each;
    } else {
      (out += '%') += digits[byte >> 4];
      out += digits[byte & 15];
    }
  }
  return out;
}

HttpRequest storing(const Value& value, const std::string& path) {
  if (value.is_nil()) return {.method = "DELETE", .path = path};
  return {.method = "PUT", .path = path, .body = stored_bytes(value)};
}

class RaftClient final : public Client {
 public:
  RaftClient(Cluster& cluster, Node node, bool stale, Nanos read_timeout)
      : cluster_(cluster), node_(std::move(node)), stale_(stale), read_timeout_(read_timeout) {}

  Completion invoke(const Op& op, Deadline deadline) override {
    const std::string path = "/kv/" + quoted(op.key);
    if (op.f == "read") {
      const HttpResult result =
          ask({.path = path + (stale_ ? "?stale=1" : "")}, read_deadline(deadline, read_timeout_));
      if (result.fate != HttpResult::Fate::answered) return Completion::fail(result.error);
      if (result.status == 404) return Completion::ok({});
      if (result.status != 200) return Completion::fail("HTTP " + std::to_string(result.status));
      return Completion::ok(observed_value(result.body));
    }
    if (op.f == "write") return change(storing(op.value, path), op, deadline);
    if (op.f == "delete") return change(storing({}, path), op, deadline);
    if (op.f != "cas") throw HarnessError("there is no " + op.f);
    const Value::List& swap = op.value.as_list();
    const std::string old = swap.at(0).is_nil() ? "" : quoted(stored_bytes(swap.at(0)));
    return change(storing(swap.at(1), path + "?old=" + old), op, deadline);
  }

 private:
  Completion change(const HttpRequest& request, const Op& op, Deadline deadline) {
    const HttpResult result = ask(request, deadline);
    if (result.fate == HttpResult::Fate::not_sent) return Completion::fail(result.error);
    if (result.fate == HttpResult::Fate::lost) return Completion::info(result.error);
    if (result.status == 200) return Completion::ok(op.value);
    if (result.status == 409) return Completion::fail(std::string(compare_failed));
    if (result.status == 503) return Completion::fail("no leader");
    return Completion::info("HTTP " + std::to_string(result.status));
  }

  // Dials where there is no usable connection; what was sent once is not sent again.
  HttpResult ask(const HttpRequest& request, Deadline deadline) {
    HttpResult result{.fate = HttpResult::Fate::not_sent};
    if (connection_ && connection_->open()) result = connection_->send(request, deadline);
    if (result.fate != HttpResult::Fate::not_sent) return result;
    Fd socket = cluster_.dial(node_, raft_port, deadline, result.error);
    if (!socket) return result;
    connection_ = std::make_unique<HttpConnection>(std::move(socket), node_.address);
    return connection_->send(request, deadline);
  }

  Cluster& cluster_;
  const Node node_;
  const bool stale_;
  const Nanos read_timeout_;
  std::unique_ptr<HttpConnection> connection_;
};

class RaftSystem final : public System,
                         public HasPrimary,
                         public HasMembership,
                         public TellsState,
                         public HasSettings {
 public:
  static constexpr std::string_view name = "raft";
  static constexpr std::string_view summary = "a small Raft that makes mistakes on demand";
  static constexpr std::array<OptionSpec, 9> options{{
      {"bin", OptionSpec::Kind::text, CLEW_RAFT_BINARY, "the build of clew-raft to test"},
      {"bug", OptionSpec::Kind::text, "",
       "the mistake it makes, by its id in bugs.h: M1, no-fsync"},
      {"log-bug", OptionSpec::Kind::flag, "", "a node logs when the bug's wrong branch runs"},
      {"lease", OptionSpec::Kind::flag, "", "the leader reads by lease, not by asking the others"},
      {"stale", OptionSpec::Kind::flag, "", "reads ask one node only"},
      {"heartbeat", OptionSpec::Kind::duration, "50ms", "of the leader"},
      {"election", OptionSpec::Kind::duration, "300ms",
       "silence after which a follower wants to lead"},
      {"snapshot-every", OptionSpec::Kind::number, "200", "entries"},
      {"read-timeout", OptionSpec::Kind::duration, "100ms", "a read gives up after this long"},
  }};

  explicit RaftSystem(const Options& given) : given_(given) {
    const std::string bug = given.text("bug");
    if (!raft::bug_with_id(bug))
      throw UsageError("--bug: there is no '" + bug + "' in tests/subjects/raft/bugs.h");
  }

  void prepare(const std::filesystem::path& /*cache*/) override {}
  std::string version() const override {
    const std::string bug = given_.text("bug");
    return bug.empty() ? "1" : "1 with " + bug;
  }
  std::vector<std::string> speaks() const override { return {"read", "write", "cas", "delete"}; }
  std::size_t largest_value() const override { return 16'384; }

  std::vector<Service> services(Cluster& cluster, const Node& node) override {
    std::string peers;
    for (const Node& each : cluster.nodes()) peers += (peers.empty() ? "" : ",") + where(each);
    Command command{.argv = {found_in_path(given_.text("bin")), "--name=" + node.name,
                             "--data=" + cluster.data_dir(node).string(),
                             "--heartbeat=" + milliseconds("heartbeat"),
                             "--election=" + milliseconds("election"),
                             "--snapshot-every=" + given_.text("snapshot-every"),
                             "--bug=" + given_.text("bug")}};
    if (given_.flag("log-bug")) command.argv.emplace_back("--log-bug=yes");
    if (given_.flag("lease")) command.argv.emplace_back("--lease=yes");
    const std::lock_guard lock(mutex_);
    const std::vector<std::string>& own =
        own_settings_.try_emplace(node.id, settings_).first->second;
    command.argv.insert(command.argv.end(), own.begin(), own.end());
    if (const auto number = joined_.find(node.name); number != joined_.end()) {
      command.argv.push_back("--join=" + number->second);
      command.argv.push_back("--listen=" + node.address + ":" + std::to_string(raft_port));
    } else {
      command.argv.push_back("--peers=" + peers);
    }
    return {{.command = std::move(command)}};
  }

  std::vector<ServerSetting> settings() const override {
    constexpr bool per_node = true;
    return {{"--heartbeat", {"", "20", "100"}, "heartbeat"},
            {"--snapshot-every", {"20", "50", "100"}, "snapshot-every", {}, "", per_node},
            // What fits into one message hides what happens between two.
            {"--batch", {"1", "4", "16", "64"}, "", {}, "", per_node}};
  }
  void set(const std::vector<std::string>& arguments) override {
    settings_ = arguments;
    own_settings_.clear();
  }
  void set_for(const Node& node, const std::vector<std::string>& arguments) override {
    const std::lock_guard lock(mutex_);
    own_settings_[node.id] = arguments;
  }

  void await_ready(Cluster& cluster, Deadline deadline) override {
    for (const Node& node : cluster.nodes()) {
      RaftClient client(cluster, node, false, std::chrono::milliseconds(500));
      while (client.invoke({.f = "read", .key = "ready"}, deadline).kind != Kind::ok) {
        const ProcessStatus status = cluster.status(node);
        if (left(deadline) == Nanos{0} || status.life == Life::gone)
          throw EnvironmentError("raft is not ready: " + node.name + " " +
                                 (status.ending.empty() ? "answers no read" : status.ending));
        std::this_thread::sleep_for(ask_again_after);
      }
    }
  }

  std::unique_ptr<Client> connect(Cluster& cluster, const Node& node) override {
    return std::make_unique<RaftClient>(cluster, node, given_.flag("stale"),
                                        given_.duration("read-timeout"));
  }

  std::optional<Leadership> leadership(Cluster& cluster, const Node& node,
                                       Deadline deadline) override {
    const HttpResult result = polled_.ask(cluster, node, {.path = "/status"}, deadline);
    if (result.fate != HttpResult::Fate::answered || result.status != 200) return std::nullopt;
    const auto status = nlohmann::json::parse(result.body, nullptr, false);
    if (!status.is_object()) return std::nullopt;
    return Leadership{.leader = status.value("leader", ""),
                      .term = status.value("term", std::int64_t{0}),
                      .certain = true};
  }

  SystemFacts facts() const override {
    return {.alarms = {{.text = "clew-raft: ", .anomaly = "panicked"}},  // main() gives up so.
            .elected_words = " leads in term ",
            .log_patterns = {.snapshot_taken = "takes a snapshot",
                             .snapshot_installed = "installs a snapshot",
                             .log_truncated = "overwrites its log"},
            .claims = {"gray-failures"}};
  }

  MemberState state(Cluster& cluster, const Node& node, std::int64_t revision,
                    Deadline deadline) override {
    const HttpResult result =
        polled_.ask(cluster, node, {.path = "/state/" + std::to_string(revision)}, deadline);
    const auto told = nlohmann::json::parse(result.body, nullptr, false);
    if (result.status != 200 || !told.is_object())
      return {.error = result.error.empty() ? "it does not have that entry" : result.error};
    return {.revision = told.value("entry", std::int64_t{0}), .digest = told.value("digest", "")};
  }

  bool can(MemberChange change) const override { return change != MemberChange::learner; }

  std::optional<std::vector<Member>> members(Cluster& cluster, const Node& via,
                                             Deadline deadline) override {
    const HttpResult result = ask_leader(cluster, via, {.path = "/members"}, deadline);
    if (result.fate != HttpResult::Fate::answered || result.status != 200) return std::nullopt;
    const auto list = nlohmann::json::parse(result.body, nullptr, false);
    if (!list.is_object()) return std::nullopt;
    std::vector<Member> members;
    for (const auto& [id, member] : list.items()) {
      const std::string place = member.value("where", "");
      members.push_back({.id = id,
                         .node = place.substr(0, place.find('=')),
                         .started = member.value("started", false)});
    }
    return members;
  }

  std::string remove_member(Cluster& cluster, const Node& via, const Member& member,
                            Deadline deadline) override {
    return order(cluster, via, {.method = "DELETE", .path = "/members/" + member.id}, deadline);
  }
  std::string add_member(Cluster& cluster, const Node& via, const Node& node, bool /*learner*/,
                         Deadline deadline) override {
    return order(cluster, via, {.method = "POST", .path = "/members", .body = where(node)},
                 deadline);
  }
  std::string promote_member(Cluster& /*cluster*/, const Node& /*via*/, const Member& /*member*/,
                             Deadline /*deadline*/) override {
    return "it has no learners";
  }
  std::string move_leader(Cluster& cluster, const Node& leader, const Member& to,
                          Deadline deadline) override {
    return order(cluster, leader, {.method = "POST", .path = "/leader/" + to.id}, deadline);
  }
  void will_join(const Node& node, const std::vector<Member>& members) override {
    const std::lock_guard lock(mutex_);
    for (const Member& member : members)
      if (member.node == node.name) joined_[node.name] = member.id;
  }

 private:
  static std::string where(const Node& node) {
    return node.name + "=" + node.address + ":" + std::to_string(raft_port);
  }

  static HttpResult ask(Cluster& cluster, const Node& node, const HttpRequest& request,
                        Deadline deadline) {
    HttpResult result{.fate = HttpResult::Fate::not_sent};
    Fd socket = cluster.dial(node, raft_port, deadline, result.error);
    if (!socket) return result;
    return HttpConnection(std::move(socket), node.address).send(request, deadline);
  }

  // Only the leader knows of members; `via` knows who that is.
  HttpResult ask_leader(Cluster& cluster, const Node& via, const HttpRequest& request,
                        Deadline deadline) {
    const auto claim = leadership(cluster, via, deadline);
    if (!claim || claim->leader.empty())
      return {.fate = HttpResult::Fate::not_sent, .error = via.name + " knows no leader"};
    return ask(cluster, cluster.node(claim->leader), request, deadline);
  }

  std::string order(Cluster& cluster, const Node& via, const HttpRequest& request,
                    Deadline deadline) {
    const HttpResult result = ask_leader(cluster, via, request, deadline);
    if (result.fate != HttpResult::Fate::answered) return result.error;
    return result.status == 200 ? "" : "not now: HTTP " + std::to_string(result.status);
  }

  std::string milliseconds(std::string_view option) const {
    const auto time =
        std::chrono::duration_cast<std::chrono::milliseconds>(given_.duration(option));
    return std::to_string(time.count());
  }

  const Options given_;
  PolledPort polled_{raft_port};
  std::vector<std::string> settings_{};
  std::mutex mutex_;
  std::map<int, std::vector<std::string>> own_settings_;  // By node id.
  std::map<std::string, std::string> joined_;  // By node: its number, where it was added later.
};

const Register<System, RaftSystem> raft_system_registered;

}  // namespace
}  // namespace clew
