#include "harness/systems/described/plain_system.h"

#include <unistd.h>

#include <algorithm>
#include <array>

#include "harness/error.h"
#include "harness/net/dial.h"
#include "harness/node/container/has_containers.h"
#include "harness/node/process.h"
#include "harness/node/program_variables.h"
#include "harness/regex.h"
#include "harness/roles.h"
#include "harness/start_limit.h"
#include "harness/store/failed_trial.h"
#include "harness/systems/complaint.h"
#include "harness/systems/described/client_adapters.h"
#include "harness/systems/described/container_sections.h"
#include "harness/systems/described/described_client.h"
#include "harness/systems/described/described_isolation.h"
#include "harness/systems/described/node_requests.h"
#include "harness/systems/found_in_path.h"
#include "harness/systems/readiness.h"
#include "harness/systems/setup_command.h"
#include "harness/systems/txn_steps.h"
#include "harness/util/code_file.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

constexpr auto unexplained_patience = std::chrono::seconds(5);
constexpr auto answer_patience = std::chrono::seconds(1);
constexpr auto version_patience = std::chrono::seconds(10);

// Where the machines of a cluster look for programs.
constexpr std::array program_folders{"/usr/local/sbin", "/usr/local/bin", "/usr/sbin",
                                     "/usr/bin",        "/sbin",          "/bin"};

// "1.4.2" of "my-server v1.4.2 (linux)"; all of a line that has no such number.
std::string version_in(const std::string& line) {
  static const Regex number(R"([0-9]+(\.[0-9A-Za-z+-]+)+)", "version");
  return std::string(number.search(line).value_or(line));
}

bool can_run(const fs::path& program) {
  std::error_code error;
  return ::access(program.c_str(), X_OK) == 0 && !fs::is_directory(program, error);
}

// A server starts in its own folder. Other relative paths may be meant to lie there.
std::string with_absolute_script(const std::string& arguments) {
  std::vector<std::string> words = split_by(arguments, " ");
  if (const auto script =
          std::ranges::find_if(words, [](const fs::path& it) { return is_code_file(it); });
      script != words.end())
    *script =
        "'" + replace_all(fs::absolute(*script).lexically_normal().string(), "'", R"('\'')") + "'";
  return join(words, " ");
}

// For a server that did not start. Empty if no other word names a path in the working folder.
std::string relative_path_hint(const std::string& option, const std::string& arguments) {
  std::error_code error;
  for (const std::string& word : split_by(arguments, " "))
    if (const fs::path path = word.substr(word.find('=') + 1);
        path.is_relative() && fs::exists(path, error))
      return "; a node starts in its own folder, so write " + path.string() + " in --" + option +
             " as " + fs::absolute(path).lexically_normal().string();
  return {};
}

// "n1, n3: HTTP 503; n2: connection refused"
std::string errors_by_node(const std::vector<std::pair<std::string, std::string>>& errors) {
  std::vector<std::string> parts, told;
  for (const auto& [node, error] : errors) {
    if (contains(told, error)) continue;
    told.push_back(error);
    std::vector<std::string> nodes;
    for (const auto& other : errors)
      if (other.second == error) nodes.push_back(other.first);
    parts.push_back(join(nodes, ", ") + ": " + error);
  }
  return join(parts, "; ");
}

}  // namespace

// A client of a transactional store, a log or a queue need not have `read`.
Op readiness_probe(const Description& system) {
  for (const char* operation : {list_append_operation, rw_register_operation})
    if (!system.speaks.contains("read") && system.speaks.contains(operation))
      return {.f = operation, .key = "clew-ready", .value = parse_json(R"([["r",0,null]])")};
  if (!system.speaks.contains("read")) {
    if (system.speaks.contains("poll")) return {.f = "poll", .key = "clew-ready", .value = 0};
    if (system.speaks.contains("dequeue")) return {.f = "dequeue", .key = "clew-ready"};
  }
  return {.f = "read", .key = "clew-ready"};
}

PlainSystem::PlainSystem(const Description& what, const Options& given) : what_(what) {
  for (const DescribedOption& option : what.options)
    options_[option.name] = !option.flag              ? given.text(option.name)
                            : given.flag(option.name) ? option.value
                                                      : "";
  for (const DescribedOption& option : what.options)
    if (std::string& name = options_[option.name]; option.program && !name.empty())
      name = found_in_path(name);
    else if (option.script)
      name = with_absolute_script(name);
  for (const DescribedOption& option : what.options)
    if (option.script) path_hint_ += relative_path_hint(option.name, options_[option.name]);
}

void PlainSystem::allow_response_time(Nanos time) {
  response_time_ = time;
  rehearsal_.allow_response_time(time);
}

bool PlainSystem::uses_images() const { return !containers_of(what_).empty(); }

void PlainSystem::need_local_programs() const {
  for (const DescribedOption& option : what_.options)
    if (const std::string& path = options_.at(option.name); option.program && !can_run(path))
      throw UsageError(
          path.empty() ? what_.title + " needs --" + option.name + " PROGRAM: " + option.help
                       : "--" + option.name + ": " + path + " is not a program that can be run");
  Variables none = variables({.id = 1, .name = "n1", .address = "127.0.0.1"}, "/", 1);
  for (const std::string& name : what_.node_variables()) none.try_emplace(name);
  for (const DescribedVariable& each : what_.variables) none[each.name] = each.first.fill(none);
  for (const DescribedService& service : what_.services)
    if (!service.container) (void)program(service.line, service.command.front().fill(none));
}

void PlainSystem::prepare(const fs::path& cache) {
  Variables values = options_;
  values["here"] = what_.folder.string();
  if (what_.versions.empty()) images_.load(values, cache, tell_);
  for (const fs::path& server : all_programs()) {
    values["program"] = server;
    images_.load(values, cache, tell_);
    if (is_image_name(server.native()) &&
        std::ranges::count(images_.all(), server.native(), &Image::name) == 0)
      throw UsageError(
          what_.title +
          " cannot run from an image: no service of its TOML file has image = \"{program}\"");
  }
  need_local_programs();
  client_release_ = release({.id = 1, .name = "n1"});
  if (what_.has_client_program()) lacks_cas_ = !contains(need_spoken(), "cas");
  if (lacks_cas_) rehearsal_.leave_out_cas();
  if (!what_.versions.empty()) return;  // Each program was asked for its own.
  version_ = what_.version_command.empty() ? what_.version : told_version({});
  if (version_.empty()) version_ = images_.version();
}

std::string PlainSystem::told_version(const fs::path& server) const {
  Variables values = options_;
  values.insert({{"here", what_.folder.string()}, {"program", server.string()}});
  std::vector<std::string> command = command_words(what_.version_command, values);
  command.front() = program(1, command.front());
  const CommandResult result = run_command(command, Clock::now() + version_patience);
  const std::string text = result.out.empty() ? result.err : result.out;
  std::string version = version_in(text.substr(0, text.find('\n')));
  if (result.exit_code != 0 || version.empty())
    throw EnvironmentError(what_.file.string() + ": the version command prints no version: " +
                           (text.empty() ? "it is silent" : version));
  return version;
}

std::vector<std::string> PlainSystem::speaks() const {
  std::vector<std::string> verbs;
  for (const auto& [name, line] : what_.speaks)
    if (name != local_read && !(name == "cas" && lacks_cas_)) verbs.push_back(name);
  return verbs;
}

Promise PlainSystem::promise(bool power_fails) const {
  Promise weakest;
  for (const DescribedPromise& each : what_.promises) {
    const auto given = options_.find(each.option);
    const bool applies = each.power_fails          ? power_fails
                         : given == options_.end() ? true
                         : each.value.empty()      ? !given->second.empty()
                                                   : given->second == each.value;
    if (applies && each.promise.level > weakest.level) weakest = each.promise;
  }
  weakest.isolation = isolation_with(what_.isolation, options_);
  return weakest;
}

std::vector<std::string> PlainSystem::other_modes() const {
  std::vector<std::string> modes;
  for (const DescribedPromise& each : what_.promises)
    if (!each.option.empty())
      modes.push_back("--" + each.option + (each.value.empty() ? "" : "=" + each.value));
  for (const auto& [value, level] : what_.isolation.by_value) {
    const std::string mode = "--" + what_.isolation.option + (value.empty() ? "" : "=" + value);
    if (!contains(modes, mode)) modes.push_back(mode);
  }
  return modes;
}

std::vector<Node> PlainSystem::listed(const Cluster& cluster, const Node& /*node*/) {
  return {cluster.nodes().begin(), cluster.nodes().end()};
}

std::string PlainSystem::list_text(const DescribedList& list, const Cluster& cluster,
                                   const Node& node) {
  std::string text;
  for (const Node& each : listed(cluster, node)) {
    if (list.others && each.id == node.id) continue;
    if (const NodeRole* role = role_of(what_.facts.roles, each.id);
        role != nullptr && !list.role.empty() && role->name != list.role)
      continue;
    if (!text.empty()) text += list.between;
    Variables values = variables(each, "", cluster.nodes().size());
    if (!has_joined(node))
      values["id"] = values["number"];  // A founder keeps its first command line.
    text += list.each.fill(values);
  }
  return text;
}

Variables PlainSystem::node_variables(const Cluster& cluster, const Node& node,
                                      const fs::path& folder) {
  Variables values = variables(node, folder, cluster.nodes().size());
  for (const DescribedList& list : what_.lists) values[list.name] = list_text(list, cluster, node);
  values["joining"] = has_joined(node) ? what_.members->joining : "";
  const Node first = first_for(cluster, node);
  values.try_emplace("first", first.address);
  const NodeRole* role = role_of(what_.facts.roles, node.id);
  for (const DescribedVariable& it : what_.variables) {
    const bool is_listed = role != nullptr && role->name == it.role;
    values[it.name] = (is_listed ? it.each.at(static_cast<std::size_t>(node.id - first.id))
                       : first.id == node.id ? it.first
                                             : it.others)
                          .fill(values);
  }
  return values;
}

// A node that joins again must not found a second cluster.
Node PlainSystem::first_for(const Cluster& cluster, const Node& node) {
  if (has_joined(node))
    for (const Node& member : listed(cluster, node))
      if (member.id != node.id) return member;
  const NodeRole* role = role_of(what_.facts.roles, node.id);
  return nodes_of_role(what_.facts.roles, cluster, role == nullptr ? "" : role->name).front();
}

NodeRequests PlainSystem::requests_to(Cluster& cluster, const Node& node) {
  NodeRequests requests{what_, cluster, node, node_variables(cluster, node, {}),
                        [this, &cluster, node] { return plain_client(cluster, node); }};
  requests.run_in_container =
      std::bind_front(&PlainSystem::run_in_container, this, std::ref(cluster), node);
  return requests;
}

CommandResult PlainSystem::run_in_container(Cluster& cluster, const Node& node,
                                            const RequestTemplate& request, const Variables& values,
                                            Deadline deadline) {
  if (request.container)
    return run_in_image(
        images_.command(*request.container, request.command, values, hosts_of(cluster)), deadline);
  std::string service = request.inside.value();
  for (const DescribedService& each : what_.services)
    if (request.inside->empty() && each.container &&
        runs_on(each, role_of(what_.facts.roles, node.id)))
      service = each.name;
  return dynamic_cast<HasContainers&>(cluster.machine(node))
      .run_inside(service, command_words(request.command, images_.seen_inside(values)), deadline);
}

std::string PlainSystem::hosts_of(const Cluster& cluster) {
  std::string text = "127.0.0.1 localhost\n";
  for (const Node& node : cluster.nodes())
    text += images_.host_lines(node, node_variables(cluster, node, {}));
  return text;
}

Service PlainSystem::service_in_image(const DescribedService& described, const Variables& values,
                                      const std::string& hosts) const {
  Service service{
      .name = described.name,
      .command = images_.command(*described.container, described.command, values, hosts)};
  const auto setup = command_words(described.setup, images_.seen_inside(values));
  if (!setup.empty())
    service.command.argv =
        after_setup_in_image(setup, service.command.argv, values.at("data"), service.name);
  return service;
}

Service PlainSystem::service_on_host(const DescribedService& described,
                                     const Variables& values) const {
  Service service{.name = described.name};
  service.command.argv = command_words(described.command, values);
  service.command.argv.front() = program(described.line, service.command.argv.front());
  service.command.shares_tmp = described.shares_tmp;
  service.command.user = described.user;
  if (std::vector<std::string> setup = command_words(described.setup, values); !setup.empty()) {
    setup.front() = program(described.line, setup.front());
    service.command.argv = after_setup(setup, service.command.argv, values.at("data"));
  }
  for (const auto& [name, text] : described.environment)
    service.command.env.push_back(name + "=" + text.fill(values));
  return service;
}

std::vector<Service> PlainSystem::services(Cluster& cluster, const Node& node) {
  const Variables values = node_variables(cluster, node, cluster.machine(node).folder());
  std::vector<Service> services;
  for (const DescribedService& described : what_.services) {
    if (!runs_on(described, role_of(what_.facts.roles, node.id))) continue;
    Service service = described.container ? service_in_image(described, values, hosts_of(cluster))
                                          : service_on_host(described, values);
    for (const auto& [path, text] : described.files)
      service.files.push_back(
          {.path = path,
           .text = text.fill(described.container ? images_.seen_inside(values) : values)});
    for (const auto& [symbol, text] : described.globals)
      if (const std::string value = text.fill(values); !value.empty())
        service.command.variables.push_back(parse_variable(symbol, value));
    if (described.ready_port != 0)
      service.ready = [&cluster, node, port = described.ready_port] {
        std::string why;
        return static_cast<bool>(cluster.dial(node, port, Clock::now() + answer_patience, why));
      };
    services.push_back(std::move(service));
  }
  return services;
}

void PlainSystem::await_earlier_roles(Cluster& cluster, const Node& node) {
  const NodeRole* role = role_of(what_.facts.roles, node.id);
  if (role == nullptr || !contains(what_.waiting_roles, role->name) || node.id <= has_waited_ ||
      first_for(cluster, node).id != node.id)
    return;
  const auto started = cluster.nodes().first(static_cast<std::size_t>(node.id - 1));
  const auto requests = [&](const Node& each) { return requests_to(cluster, each); };
  const Deadline deadline = Clock::now() + start_limit(what_.facts, response_time_);
  await_no(
      [&] {
        for (const Node& each : started) need_running(cluster, each);
        const std::string why = start_steps_.advance(started, requests, deadline);
        return why.empty() ? why : why + "; the role " + role->name + " waits for it";
      },
      node, deadline);
  has_waited_ = node.id;
}

void PlainSystem::start(Cluster& cluster, const Node& node) {
  await_earlier_roles(cluster, node);
  try {
    System::start(cluster, node);
  } catch (const EnvironmentError& e) {
    throw EnvironmentError(e.what() + complaint_of(cluster, node));
  }
  if (!what_.starts_in_order || node.id <= started_in_order_) return;
  started_in_order_ = node.id;
  const Deadline deadline = Clock::now() + start_limit(what_.facts, response_time_);
  try {
    await_no(
        [&] {
          const std::string why = obstacle_to_next_start(cluster, node, deadline);
          return why.empty() ? why
                             : why + "; start-in-order (" +
                                   what_.place(what_.line_of("start-in-order")) + ") waits for it";
        },
        node, deadline);
  } catch (const EnvironmentError&) {
    started_in_order_ = node.id - 1;  // Another attempt must wait for it again.
    throw;
  }
  unexplained_since_.reset();
}

// A request may be lost in an election, or the store may be slow. So each timeout makes the next
// longer.
Completion PlainSystem::probe(Client& client, const Op& op, Deadline deadline) {
  const Nanos longest = std::max<Nanos>(std::chrono::seconds(10), response_time_);
  const Deadline end = Clock::now() + probe_timeout_;
  client.lift_read_timeout();
  Completion done = client.invoke(op, std::min(deadline, end));
  if (left(end) < probe_timeout_ / 10) probe_timeout_ = std::min(probe_timeout_ / 4 * 5, longest);
  return done;
}

std::string PlainSystem::obstacle_to_next_start(Cluster& cluster, const Node& node,
                                                Deadline deadline) {
  const auto started = cluster.nodes().first(static_cast<std::size_t>(node.id));
  for (const Node& each : started) need_running(cluster, each);
  const auto requests = [&](const Node& each) { return requests_to(cluster, each); };
  std::string step = start_steps_.advance(started, requests, deadline);
  const bool has_ready = !std::ranges::all_of(what_.start_steps, &StartStep::is_setup);
  const std::span<const Node> served = client_nodes(*this, cluster);
  if (!step.empty() || has_ready || std::ranges::count(served, node.id, &Node::id) == 0)
    return step;
  const bool is_first = node.id == served.front().id;
  const std::unique_ptr<Client> client = plain_client(cluster, node);
  const Completion read = probe(*client, readiness_probe(what_), deadline);
  if (read.kind == Kind::ok) {
    if (!is_first || !what_.speaks.contains("write")) return {};
    // It may read from its own copy long before it leads.
    const Completion write =
        probe(*client, {.f = "write", .key = "clew-first", .value = 1}, deadline);
    return write.kind == Kind::ok ? "" : node.name + " does not write: " + write.error;
  }
  if (!refuses(cluster, node, *client)) return unanswered(node, *client, read.error);
  // A follower may always refuse, but nobody can join a first node that does not lead yet.
  return is_first ? node.name + " does not read: " + read.error : "";
}

void PlainSystem::await_ready(Cluster& cluster, Deadline deadline) {
  await_no([&] { return find_obstacle(cluster, deadline); }, cluster.nodes().front(), deadline);
}

void PlainSystem::await_no(const std::function<std::string()>& find, const Node& first,
                           Deadline deadline) try {
  std::string obstacle = first.name + " was given no time to start";
  const Deadline began = Clock::now();
  while (left(deadline) > Nanos{0}) {
    std::string found = find();
    if (found.empty()) return;
    if (!rehearsed_ && is_protocol_error(found))
      throw EnvironmentError(what_.title + " is not ready: " + found);
    if (left(deadline) > Nanos{0}) obstacle = std::move(found);  // Else it had no time to answer.
    pause_between_probes(began, deadline);
  }
  throw EnvironmentError(what_.title + " is not ready: " + obstacle);
} catch (const UsageError& e) {
  throw UsageError(e.what() + start_steps_.setup_responses());
} catch (const EnvironmentError& e) {
  throw EnvironmentError(e.what() +
                         (rehearsed_ ? "" : start_steps_.setup_responses() + path_hint_));
}

std::unique_ptr<Client> PlainSystem::connect(Cluster& cluster, const Node& node) {
  return adapted(plain_client(cluster, node), cluster);
}

std::unique_ptr<Client> PlainSystem::adapted(std::unique_ptr<Client> client,
                                             const Cluster& cluster) const {
  const bool stale_reads = promise(false).level != Promise{}.level;
  client = with_sound_revisions(std::move(client), stale_reads);
  if (what_.has_client_program()) client = with_node_names(std::move(client), cluster);
  if (what_.largest_value > 0) client = with_large_values(std::move(client));
  if (what_.existing.empty()) return client;
  return dynamic_cast<const ExistingCluster&>(cluster).with_fresh_keys(std::move(client));
}

bool PlainSystem::speaks_http() const {
  return std::any_of(what_.verbs.begin(), what_.verbs.end(),
                     [](const auto& verb) { return !verb.second.request.is_redis(); });
}

std::unique_ptr<Client> PlainSystem::connect_locally(Cluster& cluster, const Node& node) {
  return with_local_reads(connect(cluster, node));
}

MemberState PlainSystem::state(Cluster& cluster, const Node& node, std::int64_t revision,
                               Deadline deadline) {
  return requests_to(cluster, node).state(revision, deadline);
}

Upkeep PlainSystem::compact(Cluster& cluster, const Node& via, std::int64_t keep,
                            Deadline deadline) {
  if (!what_.compact) return {.error = "the TOML file has no [compact]"};
  return requests_to(cluster, via).upkeep(*what_.compact, keep, deadline);
}

Upkeep PlainSystem::defragment(Cluster& cluster, const Node& node, Deadline deadline) {
  if (!what_.defragment) return {.error = "the TOML file has no [defragment]"};
  return requests_to(cluster, node).upkeep(*what_.defragment, 0, deadline);
}

std::optional<std::string> PlainSystem::stacks(Cluster& cluster, const Node& node,
                                               Deadline deadline) {
  if (!what_.stacks || std::ranges::count(leading_nodes(*this, cluster), node.id, &Node::id) == 0)
    return std::nullopt;
  const DescribedReply reply = ask_for_stacks(cluster, node, deadline);
  return reply.answer ? reply.answer->body() : "[stacks] failed: " + reply.error + "\n";
}

DescribedReply PlainSystem::ask_for_stacks(Cluster& cluster, const Node& node, Deadline deadline) {
  const std::vector<Node> servers = cluster.servers(node);
  const Variables own{
      {"pid", std::to_string(servers.empty() ? 0 : cluster.status(servers.back()).pid)}};
  return requests_to(cluster, node).need(*what_.stacks, own, deadline);
}

std::unique_ptr<Client> PlainSystem::plain_client(Cluster& cluster, const Node& node) {
  if (!what_.has_client_program())
    return std::make_unique<DescribedClient>(what_, options_, cluster, node);
  ClientCommand command = client_program(what_.client_container ? hosts_of(cluster) : "");
  command.log = cluster.machine(node).kept_log("").parent_path() / "clients.txt";
  command.node = node.name;
  for (const Node& each : client_nodes(*this, cluster))
    command.addresses.push_back(what_.client_address(each));
  command.address = what_.client_address(node);
  return programs_.connect(command);
}

Variables PlainSystem::variables(const Node& node, const fs::path& folder,
                                 std::size_t nodes) const {
  Variables values = options_;
  int first = 1;  // Of its role.
  if (const NodeRole* role = role_of(what_.facts.roles, node.id);
      role != nullptr && nodes == nodes_in_all(what_.facts.roles)) {
    nodes = role->count;
    while (role_of(what_.facts.roles, first) != role) ++first;
  }
  values.insert({{"node", node.name},
                 {"number", std::to_string(node.id)},
                 {"address", node.address},
                 {"folder", folder.string()},
                 {"data", (folder / "data").string()},
                 {"here", what_.folder.string()},
                 {"nodes", std::to_string(nodes)}});
  values.merge(release(node));
  values.merge(settings_.of(node));
  values.try_emplace("id", std::to_string(id_of(node)));
  values.try_emplace("index", std::to_string(node.id - first));  // The file may have its own.
  return values;
}

ClientCommand PlainSystem::client_program(const std::string& hosts) const {
  ClientCommand command{.folder = what_.folder};
  Variables values = options_;
  values["here"] = what_.folder.string();
  values.insert(client_release_.begin(), client_release_.end());
  if (what_.client_container) {
    Command in_image =
        images_.command(*what_.client_container, what_.client_command, values, hosts);
    return {.argv = std::move(in_image.argv),
            .env = std::move(in_image.env),
            .container = std::move(in_image.container)};
  }
  command.argv = command_words(what_.client_command, values);
  for (const auto& [name, text] : what_.client_environment)
    command.env.push_back(name + "=" + text.fill(values));
  return command;
}

std::vector<std::string> PlainSystem::need_spoken() const try {
  std::vector<std::string> spoken = verbs_of(client_program());
  for (const auto& [verb, line] : what_.speaks)
    if (!contains(spoken, verb) && (verb != "cas" || what_.lines.contains("client.verbs")))
      throw UsageError(what_.place(line) + ": the client does not support '" + verb +
                       "'; list its operations, such as verbs = [\"read\", \"write\"]");
  return spoken;
} catch (const EnvironmentError& e) {
  throw EnvironmentError(std::string(e.what()) + " (at this first start, CLEW_ADDRESS is empty)");
}

// As a path: of a program beside the file, or of one that the machine has.
std::string PlainSystem::program(int line, const std::string& name) const {
  if (name.find('/') != name.npos) {
    const fs::path path = what_.folder / name;
    if (can_run(path)) return path.string();
  }
  // The system's folders come first: what PATH has may need more of the environment than it gets.
  const char* path = std::getenv("PATH");
  std::vector<std::string> folders = split_by(path == nullptr ? "" : path, ":");
  folders.insert(folders.begin(), program_folders.begin(), program_folders.end());
  for (const fs::path folder : folders)
    if (name.find('/') == name.npos && folder.is_absolute() && can_run(folder / name))
      return folder / name;
  throw UsageError(what_.place(line) + ": there is no program '" + name +
                   "' that can be run; install it, or write its path, such as {here}/" +
                   fs::path(name).filename().string());
}

std::string PlainSystem::complaint_of(const Cluster& cluster, const Node& node) const {
  std::string text;
  for (const DescribedService& service : what_.services) {
    const Machine& machine = cluster.machine(node);
    if (!runs_on(service, role_of(what_.facts.roles, node.id)) ||
        is_alive(machine.status(service.name).life))
      continue;
    text += complaint(machine, service.name);
  }
  return text;
}

// Whether a read failed since the node refused it, as a follower may. A program does not say why
// it failed: then it is enough that the node listens.
bool PlainSystem::refuses(Cluster& cluster, const Node& node, const Client& client) const {
  if (const auto* described = dynamic_cast<const DescribedClient*>(&client))
    return described->understood();
  std::string why;
  return what_.port != 0 && cluster.dial(node, what_.port, Clock::now() + answer_patience, why);
}

// A server that starts may refuse connections and be in trouble for long. One that goes on
// to answer otherwise means something by it.
std::string PlainSystem::unanswered(const Node& node, const Client& client,
                                    const std::string& error) {
  const auto* described = dynamic_cast<const DescribedClient*>(&client);
  if (described == nullptr || !described->answered())
    return node.name + " does not respond to a read" +
           (what_.port == 0 ? "" : " on port " + std::to_string(what_.port)) + ": " + error;
  if (described->in_trouble() || rehearsed_) return node.name + " does not read: " + error;
  if (!unexplained_since_) unexplained_since_ = Clock::now();
  if (Clock::now() - *unexplained_since_ < unexplained_patience)
    return node.name + " does not read: " + error;
  throw UsageError(what_.place(what_.speaks.at(readiness_probe(what_).f)) + ": " + node.name +
                   " responds to a read with " + error +
                   ", and nothing here says what that means: is it ok, absent or fail?");
}

// An error that lasts may be how the store says that a key does not exist. Then a key that does
// exist can be read.
void PlainSystem::need_absent_rule(Client& client, const Node& node, Deadline deadline) {
  constexpr int reads_between_tries = 25;
  const auto* described = dynamic_cast<const DescribedClient*>(&client);
  const auto is_unexplained = [&] {
    return described->answered() && described->in_trouble() && !described->understood();
  };
  if (described == nullptr || !is_unexplained() || !what_.existing.empty() ||
      !what_.verbs.contains("write") || !what_.verbs.contains("read") ||
      ++unexplained_reads_ % reads_between_tries != 0)
    return;
  const auto succeeds = [&](const char* f) {
    return probe(client, {.f = f, .key = "clew-first", .value = 1}, deadline).kind == Kind::ok;
  };
  if (!succeeds("write") || !succeeds("read")) return;
  const Completion absent = probe(client, readiness_probe(what_), deadline);
  if (!is_unexplained() || !succeeds("read")) return;
  const std::vector<AnswerRule>& rules = what_.verbs.at("read").absent;
  throw UsageError(what_.place(what_.line_of("client.read.absent")) + ": " + node.name +
                   " responds to the read of an absent key with " + absent.error +
                   (rules.empty() ? "; write a rule for absent"
                                  : "; that must match absent = " + rules.front().toml()));
}

void PlainSystem::need_running(Cluster& cluster, const Node& node) const {
  const ProcessStatus status = cluster.status(node);
  if (status.life == Life::gone && !comes_back(cluster, node, status.pid, what_.facts)) {
    const std::string exit = node.name + " does not stay up: it " +
                             (status.ending.starts_with("killed") ? "was " : "") + status.ending +
                             complaint_of(cluster, node);
    if (failed_trial_.empty()) throw EnvironmentError(exit);
    const std::string both = "a " + failed_trial_ + "; then " + exit;
    if (has_crashed(cluster, node, what_.facts.alarms)) throw FailedTrial(both);
    throw EnvironmentError(both);
  }
}

// "" when there is none.
std::string PlainSystem::find_obstacle(Cluster& cluster, Deadline deadline) {
  const auto requests = [&](const Node& node) { return requests_to(cluster, node); };
  if (std::string step = start_steps_.advance(cluster.nodes(), requests, deadline); !step.empty()) {
    for (const Node& node : cluster.nodes()) need_running(cluster, node);
    return step;
  }
  std::vector<const Node*> serving;
  std::string silence;  // Of the first node that does not even refuse.
  std::vector<std::pair<std::string, std::string>> errors;  // Of the others.
  // A witness may have no port for clients. Any other node has responded by the end of its start.
  if (!first_look_) first_look_ = Clock::now();
  std::size_t witnesses =
      Clock::now() > *first_look_ + what_.facts.slowest_start ? what_.facts.witnesses : 0;
  for (const Node& node : cluster.nodes()) need_running(cluster, node);
  for (const Node& node : client_nodes(*this, cluster)) {
    const std::unique_ptr<Client> client = plain_client(cluster, node);
    const Completion read = probe(*client, readiness_probe(what_), deadline);
    if (const std::string trouble = programs_.trouble(); !trouble.empty() && !rehearsed_)
      throw EnvironmentError(trouble);  // The same would come of each operation.
    if (read.kind != Kind::ok && !rehearsed_ && supports_tls() && !refuses(cluster, node, *client))
      throw_if_access_denied(cluster, node, read.error);
    if (read.kind != Kind::ok && !rehearsed_) need_absent_rule(*client, node, deadline);
    if (read.kind == Kind::ok)
      serving.insert(serving.begin(), &node);
    else if (silence.empty() && !refuses(cluster, node, *client) && witnesses-- == 0)
      silence = unanswered(node, *client, read.error) + complaint_of(cluster, node);
    else
      errors.emplace_back(node.name, read.error);
    if (rehearsed_ && !silence.empty()) break;
  }
  if (!silence.empty()) return silence + (errors.empty() ? "" : "; " + errors_by_node(errors));
  unexplained_since_.reset();
  if (serving.empty()) return "no node reads; " + errors_by_node(errors);
  if (rehearsed_) return {};
  // Each node in turn, as only the leader may take writes.
  std::string obstacle = rehearse(cluster, *serving[rehearsals_++ % serving.size()], deadline);
  rehearsed_ = obstacle.empty();
  return obstacle;
}

std::string PlainSystem::rehearse(Cluster& cluster, const Node& serving, Deadline deadline) {
  const Rehearsal::StateOf state_of = [&](const Node& node) {
    return state(cluster, node, 0, std::min(deadline, Clock::now() + probe_timeout_));
  };
  const MemberState before = state_of(serving);
  const std::unique_ptr<Client> client = connect(cluster, serving);
  client->lift_read_timeout();
  const bool is_linearizable = promise(false).level == Promise{}.level;
  failed_trial_ = rehearsal_.play(*client, deadline, what_.verified && is_linearizable);
  if (!failed_trial_.empty()) return serving.name + ": " + failed_trial_;
  // Others may be writing to a system that runs already.
  if (!what_.state || !what_.existing.empty()) return {};
  return rehearsal_.compare_states(cluster.nodes(), state_of, before, deadline);
}

}  // namespace clew
