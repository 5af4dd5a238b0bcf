#include "harness/cli/options/existing_system.h"

#include <sstream>

#include "harness/cli/options/chosen_system.h"
#include "harness/error.h"
#include "harness/fault_effects.h"
#include "harness/system.h"
#include "harness/systems/access.h"
#include "harness/systems/described/described_system.h"
#include "nemesis/schedule/schedule.h"

namespace clew {
namespace {

bool configures_server(const TestArguments& test) {
  const auto system =
      SystemRegistry::instance().find("system", test.system).make(expanded_options(test));
  const auto* support = dynamic_cast<const SupportsAccess*>(system.get());
  return support != nullptr && support->configures_server();
}

// --existing --nodes 10.0.0.7,10.0.0.8:4000; behind SSH each machine tells its address.
std::vector<ExistingNode> typed_nodes(const TestArguments& test, const std::string& typed,
                                      const OptionSet& command) {
  if (test.versions)
    throw UsageError("--existing: it has the version that it has; write " + test.system);
  for (const char* name : {"--bin", "--node-arg", "--data"})
    if (command.given(name))
      throw UsageError(std::string(name) + ": with --existing no server is started; leave it out");
  if (test.ssh.is_used()) return std::vector<ExistingNode>(test.nodes.size());
  if (!command.given("--nodes") && configures_server(test)) return std::vector<ExistingNode>(1);
  const std::string mend =
      "give its nodes as host names or IP addresses, such as --nodes a.example,10.0.0.8:4000";
  if (!command.given("--nodes") || typed.empty()) throw UsageError("--existing: " + mend);
  std::vector<ExistingNode> nodes;
  std::istringstream words(typed);
  for (std::string word; std::getline(words, word, ',');) {
    const auto node = parse_existing_node(word);
    if (!node) throw UsageError("--nodes: '" + word + "' is not an address; " + mend);
    if (node->port != 0 && is_toml_system(test.system))
      throw UsageError("--nodes: the port is that of [client] in " + test.system +
                       "; leave it out");
    nodes.push_back(*node);
  }
  return nodes;
}

// The nodes are those of the file, in its order.
void need_described_nodes(TestArguments& test, const OptionSet& command, const std::string& why) {
  if (!test.ssh.is_used()) {
    for (const char* option : {"--nodes", "--nodes-file"})
      if (command.given(option))
        throw UsageError(std::string(option) + ": " + why + ": its nodes are written there");
    return;
  }
  const std::size_t nodes = test.existing.size();
  if (test.ssh.nodes.size() != nodes)
    throw UsageError("--nodes: " + why + " on " + std::to_string(nodes) + " nodes, and here are " +
                     std::to_string(test.ssh.nodes.size()));
  for (std::size_t i = 0; i < nodes; ++i)
    test.nodes[i] = test.ssh.nodes[i].name = "n" + std::to_string(i + 1);
}

// Behind SSH there are machines whose links can be cut; their servers are not touched.
void cut_only_links(TestArguments& test, const OptionSet& command, const std::string& why) {
  if (command.given("--schedule")) return;  // What it has is refused when the cluster is there.
  if (!command.given("--nemesis")) test.nemesis = "none";
  for (const FaultSpec& spec : parse_nemesis(test.nemesis, test.nodes))
    if (!effects_of({.fault = spec.fault}).spares_servers)
      throw UsageError("--nemesis: " + why + ", and clew only cuts its links: partition, not " +
                       spec.fault);
}

}  // namespace

void leave_alone_what_runs(TestArguments& test, const std::string& nodes,
                           const OptionSet& command) {
  test.existing = existing_nodes(test.system);
  if (test.existing.empty() && !test.attach) return;
  test.attach = test.existing.empty();
  test.runs_already = true;
  const std::string why =
      test.system + (test.attach ? "" : " describes a system that") + " runs already";
  if (test.attach) {
    test.existing = typed_nodes(test, nodes, command);
  } else {
    need_described_nodes(test, command, why);
  }
  if (test.ssh.is_used()) return cut_only_links(test, command, why);
  if (command.given("--schedule") || (command.given("--nemesis") && test.nemesis != "none"))
    throw UsageError("--" + std::string(command.given("--schedule") ? "schedule" : "nemesis") +
                     ": " + why + ", and clew breaks nothing that it did not start; leave it out");
  test.nemesis = "none";
  test.nodes.clear();
  for (std::size_t i = 1; i <= test.existing.size(); ++i)
    test.nodes.push_back("n" + std::to_string(i));
}

}  // namespace clew
