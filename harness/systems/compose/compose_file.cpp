#include "harness/systems/compose/compose_file.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdlib>
#include <utility>

#include "harness/error.h"
#include "harness/secrets/credentials.h"
#include "harness/store/guest_view.h"
#include "harness/systems/compose/compose_tree.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"

namespace clew {
namespace {

namespace fs = std::filesystem;
using Shape = Yaml::Shape;

// At its start; -1 if there is none.
int leading_number(std::string_view text) {
  int number = -1;
  std::from_chars(text.begin(), text.end(), number);
  return number;
}

// Compose takes the words of YAML 1.1 too.
bool is_yes(const Yaml& flag) {
  return contains({"true", "yes", "y", "on"}, ascii_lower(flag.text));
}
bool is_required(const Yaml& entry) {
  return entry["required"].is(Shape::nothing) || is_yes(entry["required"]);
}

// Such as "1m30s".
std::optional<Nanos> compose_duration(std::string_view text) {
  constexpr std::string_view number = "0123456789.";
  constexpr Nanos longest = std::chrono::hours(24);
  Nanos sum{};
  while (!text.empty()) {
    const std::string_view part =
        text.substr(0, text.find_first_of(number, text.find_first_not_of(number)));
    const std::optional<Nanos> time = parse_duration(part);
    if (!time || *time > longest - sum) return std::nullopt;
    sum += *time;
    text.remove_prefix(part.size());
  }
  return sum;
}

bool is_part_of_host(const fs::path& path) {
  return path == "/" ||
         std::ranges::any_of(std::array{"/dev", "/proc", "/run", "/sys", "/var/run",
                                        "/etc/localtime", "/etc/timezone"},
                             [&](const char* it) { return is_at_or_below(path.native(), it); });
}

// Compose would make a missing folder. One that has files may be left from an earlier run.
bool is_for_data(const fs::path& source, const std::string& target) {
  std::error_code error;
  if (!fs::exists(source, error)) return !fs::path(target).has_extension();
  return fs::is_directory(source, error) &&
         (fs::is_empty(source, error) || target.starts_with("/var/lib/") ||
          target.find("data") != std::string::npos);
}

class ComposeReader {
 public:
  explicit ComposeReader(const fs::path& file)
      : file_(file),
        folder_(fs::weakly_canonical(fs::absolute(file).parent_path())),
        variables_(folder_ / ".env"),
        root_(read_compose_tree(file, variables_)) {}

  ComposeFile read() {
    out_.project = ascii_lower(variables_.value_of("COMPOSE_PROJECT_NAME").value_or(""));
    note_other_keys(root_, "",
                    {"version", "name", "services", "volumes", "networks", "configs", "secrets"});
    for (const char* kind : {"volumes", "networks"})
      for (const Yaml& entry : root_[kind].items)
        note_other_keys(entry, kind + ("." + entry.key) + ".", {"name"});
    for (const char* kind : {"configs", "secrets"})
      for (const Yaml& entry : root_[kind].items)
        note_other_keys(entry, kind + ("." + entry.key) + ".",
                        {"name", "file", "environment", "content", "external"});
    for (const Yaml& service : root_["services"].items) {
      service_ = {.name = service.key};
      volume_sources_.clear();
      if (!is_enabled(service["profiles"])) {
        leave_out("the whole service (its profile is not in COMPOSE_PROFILES)");
        continue;
      }
      read_service(service);
      if (service_.replicas == 0) leave_out("the whole service (it has no replicas)");
      for (const auto& [target, source] : volume_sources_)
        sharers_[source].insert(sharers_[source].end(), service_.replicas, service_.name);
      if (service_.replicas > 0) out_.services.push_back(service_);
    }
    add_links();
    add_warnings();
    return std::move(out_);
  }

 private:
  [[noreturn]] void fail(const Yaml& at, const std::string& why) const {
    throw UsageError(file_.string() + ":" + std::to_string(at.line) + ": the service " +
                     service_.name + " " + why);
  }
  // Where a reference cannot stand.
  void need_value(const Yaml& at, const std::string& text) const {
    if (const std::size_t begin = text.find(reference_begin) + 1; begin > 0)
      fail(at, "needs the variable " + text.substr(begin, text.find(reference_end, begin) - begin) +
                   " here, which is not set or is named like a credential");
  }
  void leave_out(const std::string& what) {
    std::vector<std::string>& services = out_.left_out[what];
    if (!service_.name.empty() && !contains(services, service_.name))
      services.push_back(service_.name);
  }
  void note_other_keys(const Yaml& map, const std::string& prefix,
                       const std::vector<std::string>& used) {
    for (const Yaml& member : map.items)
      if (map.is(Shape::map) && !contains(used, member.key) && !member.key.starts_with("x-"))
        leave_out(prefix + member.key);
  }
  const Yaml& shaped(const Yaml& part, Shape shape) const {
    if (!part.is(shape) && !part.is(Shape::nothing))
      fail(part, "needs " +
                     std::string(shape == Shape::scalar ? "a string"
                                 : shape == Shape::list ? "a list"
                                                        : "a map") +
                     (part.key.empty() ? " here" : " as " + part.key));
    return part;
  }
  std::string text(const Yaml& part) const { return shaped(part, Shape::scalar).text; }
  ComposeService::Words words(const Yaml& part) const {
    try {
      if (part.is(Shape::scalar)) return shell_words(part.text);
    } catch (const UsageError& e) { fail(part, "cannot be read: " + std::string(e.what())); }
    ComposeService::Words all;
    for (const Yaml& word : shaped(part, Shape::list).items) all.push_back(text(word));
    return all;
  }
  fs::path host_path(const std::string& path) const {
    const char* home = std::getenv("HOME");
    const bool is_at_home = home != nullptr && (path == "~" || path.starts_with("~/"));
    const fs::path whole =
        (is_at_home ? fs::path(home + path.substr(1)) : folder_ / path).lexically_normal();
    return whole.has_filename() ? whole : whole.parent_path();
  }

  bool is_enabled(const Yaml& profiles) {
    const auto active = split_by(variables_.value_of("COMPOSE_PROFILES").value_or(""), ",");
    return shaped(profiles, Shape::list).items.empty() || contains(active, "*") ||
           std::ranges::any_of(profiles.items,
                               [&](const Yaml& it) { return contains(active, it.text); });
  }

  void read_service(const Yaml& it) {
    note_other_keys(it, "",
                    {"image",       "build",      "entrypoint",  "command",  "environment",
                     "env_file",    "user",       "working_dir", "hostname", "container_name",
                     "networks",    "links",      "volumes",     "configs",  "secrets",
                     "healthcheck", "depends_on", "deploy",      "scale",    "profiles"});
    if (const std::string mode = text(it["network_mode"]); !mode.empty() && mode != "bridge")
      fail(it["network_mode"], "has network_mode: " + mode +
                                   ", but each node needs a network of its own; remove it, and let "
                                   "the services use each other's names");
    read_image(it);
    if (!it["entrypoint"].is(Shape::nothing)) service_.entrypoint = words(it["entrypoint"]);
    service_.command = words(it["command"]);
    if (service_.command.empty() && !service_.entrypoint && !it["command"].is(Shape::nothing))
      leave_out("command (it is empty, so the image's own is used)");
    service_.user = text(it["user"]);
    need_value(it["user"], service_.user);
    service_.workdir = text(it["working_dir"]);
    service_.always_restarts = contains({"always", "unless-stopped"}, text(it["restart"]));
    read_environment(it);
    read_names(it);
    for (const Yaml& volume : shaped(it["volumes"], Shape::list).items) read_volume(volume);
    for (const char* kind : {"configs", "secrets"})
      for (const Yaml& entry : shaped(it[kind], Shape::list).items) read_config(kind, entry);
    read_health_check(shaped(it["healthcheck"], Shape::map));
    read_dependencies(it);
    read_ports(it);
    read_replicas(it);
  }

  void read_dependencies(const Yaml& it) {
    for (const Yaml& other : shaped(it["depends_on"], Shape::map).items) {
      note_other_keys(shaped(other, Shape::map), "depends_on.", {"condition", "required"});
      const std::string condition = text(other["condition"]);
      if (const std::vector<std::string> known{when_started, when_healthy, when_done};
          !condition.empty() && !contains(known, condition))
        fail(other["condition"], "has an " + unknown_name("condition", condition, known));
      if (can_depend_on(other.key, other)) service_.depends_on[other.key] = condition;
    }
    for (const std::string& link : words(it["links"])) {
      const std::vector<std::string> names = split_by(link, ":");
      if (can_depend_on(names.front(), it["links"])) service_.depends_on.try_emplace(names.front());
      links_.emplace_back(names.front(), names.back());
    }
  }

  bool can_depend_on(const std::string& name, const Yaml& entry) {
    const Yaml& other = root_["services"][name];
    if (!other.is(Shape::nothing) && is_enabled(other["profiles"])) return true;
    if (is_required(entry))
      fail(entry, "depends on '" + name +
                      (other.is(Shape::nothing) ? "', which is no service"
                                                : "', whose profile is not in COMPOSE_PROFILES"));
    leave_out("depends_on " + name + " (it is optional, and not there)");
    return false;
  }

  // Only as guesses of the clients' port.
  void read_ports(const Yaml& it) {
    for (const char* kind : {"ports", "expose"})
      for (const Yaml& port : it[kind].items) {
        const std::string both = port.is(Shape::map) ? port["target"].text : port.text;
        const bool is_udp = both.ends_with("/udp") || port["protocol"].text == "udp";
        if (const int number = leading_number(both.substr(both.rfind(':') + 1));
            number > 0 && number <= UINT16_MAX && !is_udp)
          service_.ports.push_back(number);
      }
  }

  void read_replicas(const Yaml& it) {
    note_other_keys(shaped(it["deploy"], Shape::map), "deploy.", {"replicas"});
    for (const Yaml* count : {&it["scale"], &it["deploy"]["replicas"]}) {
      if (count->is(Shape::nothing)) continue;
      const int number = leading_number(text(*count));
      if (number < 0 || std::to_string(number) != count->text)
        fail(*count, "needs a number as " + count->key);
      if (std::cmp_greater(number, most_compose_nodes))
        fail(*count, "has more than " + std::to_string(most_compose_nodes) + " servers");
      service_.replicas = static_cast<std::size_t>(number);
    }
  }

  void read_image(const Yaml& it) {
    service_.image = text(it["image"]);
    if (const Yaml& build = it["build"]; !build.is(Shape::nothing)) {
      service_.build = "from " + build.text + build["context"].text + " " +
                       build["dockerfile"].text + " " + build["target"].text;
      for (const Yaml& argument : build["args"].items)
        service_.build += " " + argument.key + argument.text;
    }
    if (service_.image.empty() && service_.build.empty())
      fail(it, "has neither an image nor a build");
  }

  void set_variable(const std::string& name, const std::optional<std::string>& value) {
    std::erase_if(service_.environment, [&](const auto& it) { return it.first == name; });
    if (value) service_.environment.emplace_back(name, *value);
    if (!value) leave_out("environment." + name + " (it has no value, and is not set here)");
  }

  void read_environment(const Yaml& it) {
    for (const Yaml& entry : shaped(it["env_file"], Shape::list).items) {
      const fs::path file = host_path(entry.is(Shape::map) ? entry["path"].text : text(entry));
      if (std::error_code error; !fs::exists(file, error)) {
        if (!is_required(entry)) continue;
        fail(entry, "has the env_file " + file.string() + ", which does not exist");
      }
      note_other_keys(entry, "env_file.", {"path", "required"});
      for (const auto& [name, value] : variables_.read_env_file(file))
        set_variable(name, is_credential_name(name) && !value.empty() ? reference_to(name) : value);
    }
    for (const Yaml& variable : shaped(it["environment"], Shape::map).items) {
      if (variable.key.empty()) fail(variable, "needs NAME=value in its environment");
      set_variable(variable.key, variable.is(Shape::nothing) ? variables_.value_of(variable.key)
                                                             : text(variable));
    }
  }

  void read_names(const Yaml& it) {
    service_.hostname = text(it["hostname"]);
    if (const std::string name = text(it["container_name"]); !name.empty())
      service_.aliases.push_back(name);
    const Yaml& networks = shaped(it["networks"], Shape::map);
    if (networks.items.size() > 1) leave_out("networks (all nodes are on one)");
    for (const Yaml& network : networks.items) {
      note_other_keys(shaped(network, Shape::map), "networks.", {"aliases", "ipv4_address"});
      for (const std::string& alias : words(network["aliases"])) service_.aliases.push_back(alias);
      if (const std::string address = text(network["ipv4_address"]); !address.empty())
        service_.addresses.push_back(address);
    }
  }

  void read_volume(const Yaml& entry) {
    std::vector<std::string> parts = split_by(entry.text, ":");  // Source, target and options.
    if (entry.is(Shape::map)) {
      note_other_keys(entry, "volumes.", {"type", "source", "target", "read_only"});
      parts = {entry["source"].text, entry["target"].text, is_yes(entry["read_only"]) ? "ro" : ""};
    }
    if (parts.size() == 1) parts.insert(parts.begin(), "");
    need_value(entry, parts[0] + parts[1]);
    std::string target = parts[1];
    target.erase(target.find_last_not_of('/') + 1);
    if (!target.starts_with('/'))
      fail(entry, "has a volume at '" + parts[1] + "', which is no absolute path below the root");
    service_.volumes.erase(target);
    service_.mounts.erase(target);
    volume_sources_.erase(target);
    const std::string type = entry["type"].text;
    if (!contains({"", "volume", "bind"}, type)) return leave_out("the " + type + " at " + target);
    const std::vector<std::string> options = split_by(parts.size() > 2 ? parts[2] : "", ",");
    for (const std::string& option : options)
      if (!contains({"", "ro", "rw"}, option)) leave_out("volumes." + option);
    if (type != "bind" && parts[0].find_first_of("./~") != 0) {
      service_.volumes.insert(target);
      if (!parts[0].empty()) volume_sources_[target] = parts[0];
      return;
    }
    const fs::path source = host_path(parts[0]);
    if (is_part_of_host(source)) return leave_out("the mount of the host's " + source.string());
    if (contains(options, "ro") || !is_for_data(source, target)) {
      service_.mounts[target] = source;
      return;
    }
    service_.volumes.insert(target);
    volume_sources_[target] = source.lexically_proximate(folder_);
    leave_out("the host's folder at " + target + " (taken for data: it is a new volume)");
  }

  void read_config(const std::string& kind, const Yaml& entry) {
    note_other_keys(entry, kind + ".", {"source", "target"});
    const std::string name = entry.is(Shape::map) ? entry["source"].text : entry.text;
    const Yaml& source = root_[kind][name];
    if (source.is(Shape::nothing))
      fail(entry, "names '" + name + "', which is not among the " + kind);
    const std::string target = fs::path(kind == "secrets" ? "/run/secrets" : "/") /
                               (entry["target"].text.empty() ? name : entry["target"].text);
    if (!source["file"].text.empty()) {
      service_.mounts[target] = host_path(source["file"].text);
    } else if (!source["environment"].text.empty()) {
      service_.files[target] = reference_to(source["environment"].text);
    } else if (source["content"].is(Shape::scalar)) {
      service_.files[target] = source["content"].text;
    } else {
      leave_out(kind + "." + name + " (it is external)");
    }
  }

  void read_health_check(const Yaml& check) {
    note_other_keys(check, "healthcheck.", {"test", "disable", "start_period"});
    const Yaml& test = check["test"];
    ComposeService::Words command =
        test.is(Shape::scalar) ? ComposeService::Words{"CMD-SHELL", test.text} : words(test);
    if ((!command.empty() && command.front() == "NONE") || is_yes(check["disable"])) return;
    const std::optional<Nanos> period = compose_duration(text(check["start_period"]));
    if (!period) fail(check["start_period"], "needs a duration such as 1m30s as start_period");
    service_.start_period = *period;
    if (command.empty()) return;
    const std::string kind = command.front();
    command.erase(command.begin());
    if (command.empty() || (kind != "CMD" && kind != "CMD-SHELL"))
      fail(test, "needs CMD or CMD-SHELL, and a command, as its health check");
    service_.health_check =
        kind == "CMD" ? command : ComposeService::Words{"/bin/sh", "-c", join(command, " ")};
  }

  void add_links() {
    for (const auto& [name, alias] : links_)
      if (const auto linked = std::ranges::find(out_.services, name, &ComposeService::name);
          linked != out_.services.end())
        linked->aliases.push_back(alias);
  }

  void add_warnings() {
    for (const auto& [volume, services] : sharers_)
      if (const std::set names(services.begin(), services.end()); services.size() > 1)
        out_.to_do.push_back("the containers of " + join({names.begin(), names.end()}, ", ") +
                             " share the volume " + volume +
                             ", but here each has its own: give them what they need by mounts");
    for (const ComposeService& service : out_.services)
      if (service.health_check.empty() && is_awaited(out_, service, when_healthy))
        out_.to_do.push_back(
            "others wait until " + service.name +
            " is healthy, but its image's health check is not run: write a [[ready]] for it");
    for (const std::string& name : variables_.unset())
      out_.to_do.push_back("the variable " + name + " is not set, so it was taken as empty");
    for (const char* ending : {".override.yaml", ".override.yml"}) {
      const fs::path other = fs::path(file_).replace_extension(ending);
      if (std::error_code error; fs::exists(other, error))
        out_.to_do.push_back(
            other.string() +
            " was not read: to merge it, import what `docker compose config` prints");
    }
  }

  const fs::path file_, folder_;
  Interpolation variables_;
  const Yaml root_;
  ComposeFile out_{};
  ComposeService service_{};  // That is being read.
  NamedTexts links_{};
  std::map<std::string, std::string> volume_sources_{};  // Of `service_`, by the container's path.
  std::map<std::string, std::vector<std::string>> sharers_{};  // By source; one for each replica.
};

}  // namespace

bool ComposeService::awaits(const ComposeService& other, std::string_view condition) const {
  const auto found = depends_on.find(other.name);
  return found != depends_on.end() && found->second == condition;
}

bool is_awaited(const ComposeFile& file, const ComposeService& service,
                std::string_view condition) {
  return std::ranges::any_of(
      file.services, [&](const ComposeService& it) { return it.awaits(service, condition); });
}

ComposeFile read_compose_file(const fs::path& file) try {
  return ComposeReader(file).read();
} catch (const fs::filesystem_error& e) {
  throw UsageError(file.string() + ": cannot read " + e.path1().string() + ": " +
                   e.code().message());
}

}  // namespace clew
