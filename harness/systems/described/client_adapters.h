#pragma once

#include <memory>

#include "harness/client.h"
#include "harness/cluster.h"

namespace clew {

// What holds for every client of a TOML-defined system, whether it makes requests or is a program.

// Sends large values in full, and shortens those that come back; see large_value.h.
std::unique_ptr<Client> with_large_values(std::unique_ptr<Client> client);

// Drops the revisions that prove nothing: of reads that may be stale, and of a write of null, which
// may have changed nothing.
std::unique_ptr<Client> with_sound_revisions(std::unique_ptr<Client> client, bool stale_reads);

// Sends each read as a local-read.
std::unique_ptr<Client> with_local_reads(std::unique_ptr<Client> client);

// A client program names the node that answered by its name, address or number.
std::unique_ptr<Client> with_node_names(std::unique_ptr<Client> client, const Cluster& cluster);

}  // namespace clew
