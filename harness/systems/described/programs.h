#pragma once

#include "harness/systems/described/description.h"

namespace clew {

// Looks for the programs of the services, the version command and the client without running them.
// Throws UsageError for a missing service or version command and EnvironmentError for a missing
// client, as starting them would. A program that depends on the version is left to Servers.
void need_described_programs(const Description& what, const Variables& options);

// Whether it has a client program that can start before a version is fetched.
bool has_local_client(const Description& what);

}  // namespace clew
