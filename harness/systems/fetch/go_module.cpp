#include "harness/systems/fetch/go_module.h"

#include <fstream>

#include "harness/error.h"
#include "harness/node/process.h"
#include "harness/systems/fetch/fetched.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

// Debian's golang packages put it nowhere else; the archive of go.dev does.
std::string find_go(Deadline deadline) {
  for (const char* go : {"go", "/usr/local/go/bin/go"})
    if (run_command({"/usr/bin/env", go, "version"}, deadline).exit_code == 0) return go;
  throw EnvironmentError(
      "it must be built, and there is no Go here; get it from https://go.dev/dl");
}

}  // namespace

void build_go_module(const GoModule& wanted, const fs::path& folder, const fs::path& program,
                     Deadline deadline) {
  const std::string go = find_go(deadline);
  const fs::path source = folder / "source";
  fs::remove_all(source);
  fs::create_directories(source);
  fs::create_directories(program.parent_path());
  std::ofstream(source / "go.mod") << "module clew/server\n\ngo 1.21\n\nrequire " << wanted.module
                                   << " v" << wanted.version << "\n"
                                   << wanted.more;
  std::ofstream(source / "main.go") << wanted.main;
  try {
    fetch_step({"/usr/bin/env", go, "build", "-mod=mod", "-trimpath", "-ldflags=-w " + wanted.link,
                "-o", program.string(), wanted.package},
               source, deadline);
  } catch (const EnvironmentError& e) {
    if (std::string(e.what()).find(": dial ") == std::string::npos) throw;
    throw EnvironmentError("the proxy of Go modules cannot be reached");
  }
}

}  // namespace clew
