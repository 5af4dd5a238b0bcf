#pragma once

#include <sys/types.h>

#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/sim/folders.h"
#include "harness/store/guest_view.h"

// The files that guests see. The host's are read-only, and /tmp, /dev and /sys are the simulator's.
namespace clew::sim {

// In a mount namespace of our own. `folder` becomes run_folder(). Of the host's /tmp, guests see
// the entries that one of `mentions` names. Throws EnvironmentError.
void enter_file_view(const std::filesystem::path& folder, int nodes,
                     const std::vector<std::string>& mentions,
                     const std::optional<GuestView>& view);

// Whether it is one of the simulator's own file systems.
bool is_simulated_device(dev_t device);

// Each node has a mount namespace with a /tmp, a /run and a /dev/shm of its own.
int mounts_of(int node);
std::string path_outside_node(int node, const std::string& path);  // An absolute one in there.
std::string path_inside_node(const std::string& path);  // The reverse, for a file of the host.
std::vector<std::string> empty_tmp(int node);     // As a reboot would. Returns the names removed.
void empty_memory_folders(int node);              // Likewise, /run and /dev/shm.
void tidy_tmp(int node);                          // Empties it if it is half full.
std::set<std::string> own_tmp_entries(int node);  // The names that only its /tmp has.

}  // namespace clew::sim
