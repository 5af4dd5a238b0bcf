// clew-raft: a replicated key-value store that makes mistakes on demand.

#include <algorithm>
#include <atomic>
#include <charconv>
#include <csignal>
#include <cstdint>
#include <cstdio>
#include <map>
#include <stdexcept>
#include <string>
#include <string_view>

#include "tests/subjects/raft/server.h"

namespace {

using raft::Bug;
using raft::Settings;

constexpr std::string_view usage =
    "usage: clew-raft --name n1 --data DIR --peers n1=ADDRESS:PORT,n2=...\n"
    "   or: clew-raft --name n6 --data DIR --join NUMBER --listen ADDRESS:PORT\n"
    "  [--listen ADDRESS:PORT] [--heartbeat MS] [--election MS] [--snapshot-every ENTRIES] "
    "[--batch ENTRIES] [--lease yes] [--bug M4] [--log-bug yes]\n";

std::atomic<bool> stopped = false;

std::uint64_t number(std::string_view text) {
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc{} || end != text.data() + text.size() || number == 0)
    throw std::runtime_error("'" + std::string(text) + "' is no number above 0");
  return number;
}

// "n1=10.0.0.1:7000,n2=10.0.0.2:7000", numbered from 1.
raft::Members parse_members(std::string_view text) {
  raft::Members members;
  while (!text.empty()) {
    const std::string_view one = text.substr(0, text.find(','));
    text.remove_prefix(std::min(text.size(), one.size() + 1));
    members.emplace(static_cast<raft::NodeId>(members.size() + 1), one);
  }
  return members;
}

Bug bug_named(std::string_view id) {
  if (const auto bug = raft::bug_with_id(id)) return *bug;
  std::string known;
  for (const auto& table : raft::bug_tables)
    for (const raft::BugInfo& each : table)
      known += "\n  " + std::string(each.id) + "  " + std::string(each.what);
  throw std::runtime_error("there is no bug '" + std::string(id) + "', only" + known);
}

// "--name n1" and "--name=n1".
std::map<std::string, std::string, std::less<>> parse(int argc, char** argv) {
  std::map<std::string, std::string, std::less<>> given{
      {"name", ""},     {"data", ""},        {"peers", ""},       {"listen", ""},
      {"join", ""},     {"heartbeat", "50"}, {"election", "300"}, {"snapshot-every", "200"},
      {"batch", "256"}, {"lease", ""},       {"bug", ""},         {"log-bug", ""}};
  for (int i = 1; i < argc; ++i) {
    std::string_view word = argv[i];
    if (!word.starts_with("--")) throw std::runtime_error(std::string(usage));
    word.remove_prefix(2);
    const std::size_t equals = word.find('=');
    const auto it = given.find(word.substr(0, equals));
    if (it == given.end() || (equals == std::string_view::npos && i + 1 == argc))
      throw std::runtime_error(std::string(usage));
    it->second = equals == std::string_view::npos ? argv[++i] : word.substr(equals + 1);
  }
  return given;
}

void run(int argc, char** argv) {
  const auto given = parse(argc, argv);
  Settings settings{.members = parse_members(given.at("peers")),
                    .heartbeat = std::chrono::milliseconds(number(given.at("heartbeat"))),
                    .election = std::chrono::milliseconds(number(given.at("election"))),
                    .snapshot_every = number(given.at("snapshot-every")),
                    .batch = number(given.at("batch")),
                    .lease = !given.at("lease").empty(),
                    .seed = std::hash<std::string>{}(given.at("name")),
                    .bug = bug_named(given.at("bug"))};
  if (settings.has(Bug::lease_on_wall_clock)) settings.lease = true;
  if (!given.at("log-bug").empty()) settings.on_wrong_branch = raft::log_wrong_branch;
  const std::string name = given.at("name") + "=";
  std::string where = given.at("listen").empty() ? "" : name + given.at("listen");
  if (const std::string& join = given.at("join"); !join.empty()) {
    settings.self = static_cast<raft::NodeId>(number(join));
    settings.members.clear();
  } else {
    const auto self = std::find_if(settings.members.begin(), settings.members.end(),
                                   [&](const auto& each) { return each.second.starts_with(name); });
    if (self == settings.members.end()) throw std::runtime_error(std::string(usage));
    settings.self = self->first;
    if (where.empty()) where = self->second;
    if (settings.has(Bug::no_replication)) settings.members = {{settings.self, where}};
  }
  if (where.empty() || given.at("data").empty()) throw std::runtime_error(std::string(usage));
  raft::Server(settings, where, given.at("data")).run(stopped);
}

}  // namespace

int main(int argc, char** argv) {
  std::signal(SIGTERM, [](int) { stopped = true; });
  try {
    run(argc, argv);
  } catch (const std::exception& e) {
    std::fprintf(stderr, "clew-raft: %s\n", e.what());
    return 1;
  }
  return 0;
}
