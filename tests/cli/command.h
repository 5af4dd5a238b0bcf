#pragma once

#include <filesystem>
#include <fstream>
#include <iterator>
#include <sstream>
#include <string>
#include <vector>

#include "harness/error.h"
#include "harness/lab/sandbox.h"
#include "harness/node/process.h"
#include "harness/systems/fetch/debian_package.h"
#include "tests/support/debian_package.h"
#include "tests/support/etcd_cache.h"

namespace clew::testing {

// The built program, as a user calls it.
inline CommandResult clew(std::vector<std::string> words, const std::filesystem::path& cwd = {}) {
  words.insert(words.begin(), CLEW_BINARY);
  return run_command(words, Clock::now() + std::chrono::seconds(500), cwd);
}

// Why no cluster can be run here; empty: it can. Asked by each test, so it starts none.
inline std::string missing_for_clusters() {
  try {
    run_in_sandbox({}, [] { return 0; });
    fetch_debian_package("etcd-server", cache());
  } catch (const EnvironmentError& e) { return e.what(); }
  return {};
}

// The file, as far as it is there.
inline std::string whole(const std::filesystem::path& file) {
  std::ifstream in(file, std::ios::binary);
  std::ostringstream text;
  text << in.rdbuf();  // An iterator would throw if a file of /proc loses its process.
  return text.str();
}

}  // namespace clew::testing
