#pragma once

#include <string>
#include <vector>

#include "harness/cli/options/option_set.h"
#include "harness/systems/existing_cluster.h"

namespace clew {

struct TestArguments;

// TLS and credentials for an existing cluster, as typed: paths, and never a secret.
struct AccessOptions {
  bool tls = false, insecure = false;
  std::string ca{}, certificate{}, key{}, server_name{}, token_file{};
};

void add_access_options(OptionSet& options, AccessOptions& access);

// Throws UsageError if they do not fit the system or each other. It reads no file, so that a stored
// run can be checked without its credentials.
void check_access_options(const TestArguments& test);

// The nodes of an existing cluster, with what clients need to reach them. Throws UsageError.
std::vector<ExistingNode> nodes_with_access(const TestArguments& test);

}  // namespace clew
