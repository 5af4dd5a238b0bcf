#include "harness/store/server_exits.h"

#include <algorithm>
#include <array>
#include <fstream>

#include "harness/store/json_lines.h"

namespace clew {
namespace {

constexpr const char* server_exits_file = "exits.jsonl";

}  // namespace

bool is_crash(const ServerExit& exit) {
  constexpr std::array endings{"killed by SIGSEGV", "killed by SIGABRT", "killed by SIGBUS",
                               "killed by SIGILL", "killed by SIGFPE", "killed by SIGTRAP",
                               // How a shell script passes on SIGABRT and SIGSEGV.
                               "exited with 134", "exited with 139"};
  return std::ranges::any_of(endings, [&](const char* it) { return exit.ending.starts_with(it); });
}

bool append_server_exit(const std::filesystem::path& run_folder, const ServerExit& exit) {
  std::ofstream out(run_folder / server_exits_file, std::ios::app);
  out << to_json(Value::object({{"time", exit.time.count()},
                                {"node", exit.node},
                                {"service", exit.service},
                                {"ending", exit.ending}}))
      << '\n';
  return out.flush().good();
}

std::vector<ServerExit> read_server_exits(const std::filesystem::path& run_folder) {
  std::vector<ServerExit> exits;
  read_json_lines(run_folder / server_exits_file, [&](const Value& line) {
    exits.push_back({.time = Nanos(needed(line, "time", &Value::is_int).as_int()),
                     .node = needed(line, "node", &Value::is_text).as_text(),
                     .service = needed(line, "service", &Value::is_text).as_text(),
                     .ending = needed(line, "ending", &Value::is_text).as_text()});
  });
  return exits;
}

}  // namespace clew
