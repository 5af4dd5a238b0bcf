#pragma once

#include <sys/stat.h>

#include <map>
#include <memory>
#include <string>

#include "harness/sim/kernel/open_file.h"

namespace clew::sim {

class NodeDisk;

// What is known of a file that the real kernel keeps.
struct RealFile {
  dev_t device = 0;
  ino_t inode = 0;
  bool is_random = false;    // /dev/urandom or /dev/random
  NodeDisk* disk = nullptr;  // If it is on a disk that can lose it.
  Fd shared{};               // On such a disk: the guest's own description, with its offset.
};

// The descriptors of a process that the simulator knows of. Real ones are looked up when needed.
class Descriptors {
 public:
  struct Entry {
    std::shared_ptr<OpenFile> emulated{};
    std::shared_ptr<RealFile> real{};
  };

  std::shared_ptr<OpenFile> emulated(int fd) const {
    const auto found = entries.find(fd);
    return found == entries.end() ? nullptr : found->second.emulated;
  }

  std::map<int, Entry> entries{};
};

// Of the calling process. Null for a real file or a free number. The call keeps it.
OpenFile* emulated_file(Call& call, int fd);
// Null for a free number, and for the harness, whose files are none of the simulator's business.
RealFile* real_file(Call& call, int fd);  // The call keeps this one too.
bool is_open(Tid thread, int fd);
std::string descriptor_path(Tid thread, int fd);  // In /proc.

// At `number`, or at the lowest free one if that is negative. Throws CallError.
int add_descriptor(Call& call, std::shared_ptr<OpenFile> file, bool close_on_exec, int number = -1);

}  // namespace clew::sim
