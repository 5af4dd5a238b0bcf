#pragma once

#include <filesystem>
#include <set>
#include <string>
#include <vector>

#include "harness/util/fd.h"

// What a node sees in place of the host's files, beside its PrivateTmp. All of it acts on the
// calling thread's mount namespace, and throws EnvironmentError.
namespace clew {

struct NodeNames {
  std::string own{};
  std::string hosts{};  // The text of /etc/hosts.
};

void cover_host_names(const NodeNames& names);

// Covers /run or /dev/shm, if the host has it, with a folder in memory.
class MemoryFolder {
 public:
  // `has_layout`: it gets the host's links and, empty, its subfolders, as a boot makes them.
  MemoryFolder(std::filesystem::path path, bool has_layout);

  // Brings back the host's entries in which these texts name something that exists.
  void share(const std::vector<std::string>& mentions);

 private:
  std::filesystem::path on_host() const;

  std::filesystem::path path_;
  bool has_layout_;
  Fd host_;
  std::set<std::string> shared_{};
};

}  // namespace clew
