// clew-simulate SEED PROGRAM [ARGUMENT...]: runs one program in the simulator, on a node of its own
// with a faulty disk, in that node's data folder. Its output is ours, and so is its exit code.

#include <sys/wait.h>

#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <iostream>

#include "harness/sim/cluster/simulated_cluster.h"
#include "harness/sim/simulation.h"
#include "tests/support/temporary_folder.h"

extern char** environ;

namespace clew {
namespace {

int run_program(const std::vector<std::string>& words, const sim::Send& send) {
  const auto cluster = sim::SimulatedCluster::make(1, true);
  const Node& node = cluster->nodes().front();
  Command command{.argv = {"/bin/sh", "-c", R"(cd data && exec "$@")", "sh"}};
  command.argv.insert(command.argv.end(), words.begin(), words.end());
  for (char** entry = environ; *entry != nullptr; ++entry) command.env.emplace_back(*entry);
  cluster->start(node, command);
  cluster->await(node, Life::gone, Clock::now() + std::chrono::hours(24));
  send(cluster->status(node).ending);
  return 0;
}

}  // namespace
}  // namespace clew

int main(int argc, char** argv) try {
  using namespace clew;
  if (argc < 3) return std::fputs("usage: clew-simulate SEED PROGRAM [ARGUMENT...]\n", stderr), 254;
  const std::vector<std::string> words(argv + 2, argv + argc);
  const TemporaryFolder folder;
  std::string ending;
  const sim::Report report =
      sim::Simulation({.seed = std::stoull(argv[1]), .folder = folder.path(), .mentions = words},
                      [&](const sim::Send& send) { return run_program(words, send); })
          .run([&](std::string_view message) { ending = message; }, {});
  if (std::ifstream log(folder.path() / "nodes/n1/log"); log.peek() != EOF)
    std::cout << log.rdbuf() << std::flush;
  std::cerr << (report.error.empty() ? ending : report.error) << "; trace " << report.digest << ", "
            << report.calls << " calls, " << format_duration(report.virtual_time) << " in "
            << format_duration(report.wall_time) << (report.inexact_from ? ", inexact\n" : "\n");
  if (!report.error.empty()) return 4;
  const std::string_view exited = "exited with ";
  return ending.starts_with(exited) ? std::stoi(ending.substr(exited.size())) : 128;
} catch (const std::exception& e) {
  std::cerr << e.what() << '\n';
  return 255;
}
