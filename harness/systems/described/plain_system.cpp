#include "harness/systems/described/plain_system.h"

#include <algorithm>
#include <functional>

#include "harness/error.h"
#include "harness/roles.h"
#include "harness/systems/described/container_sections.h"
#include "harness/systems/described/described_client.h"
#include "harness/systems/described/described_isolation.h"
#include "harness/systems/found_in_path.h"
#include "harness/util/code_file.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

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

}  // namespace

PlainSystem::PlainSystem(const Description& what, const Options& given)
    : what_(what), redirects_(std::make_shared<RedirectState>()) {
  redirects_->host_names = std::bind_front(&PlainSystem::host_names, this);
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

MemberState PlainSystem::state(Cluster& cluster, const Node& node, std::int64_t revision,
                               Deadline deadline) {
  return requests_to(cluster, node).state(revision, deadline);
}

MemberState PlainSystem::group_state(const std::string& group, Cluster& cluster, const Node& node,
                                     std::int64_t revision, Deadline deadline) {
  NodeRequests requests = requests_to(cluster, node);
  if (has_group_states()) requests.variables["group"] = group;
  return requests.state(revision, deadline);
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

}  // namespace clew
