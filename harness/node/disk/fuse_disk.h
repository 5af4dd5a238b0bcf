#pragma once

#include <filesystem>
#include <memory>
#include <mutex>
#include <string>

#include "harness/node/disk/served_disk.h"
#include "harness/node/process.h"
#include "harness/util/fd.h"

namespace clew {

// A node's disk, served by a clew-disk process of its own: the slow fsync of one
// node delays no other. It ends with this object, or with us.
class FuseDisk final : public ServedDisk {
 public:
  // Mounts at `mountpoint`, keeps the bytes in the folder `behind`. Throws
  // EnvironmentError where that cannot be done.
  FuseDisk(const std::filesystem::path& behind, const std::filesystem::path& mountpoint,
           const std::filesystem::path& log);
  ~FuseDisk() override;

  std::string ask(const std::string& request) override;
  std::string next_fsync() override;
  void resume_fsync(const std::string& number) override;

  // Starts a server that keeps its data here, so that the disk sees its sync() and syncfs().
  std::shared_ptr<const Process> spawn(SpawnOptions options);

  pid_t pid() const { return server_->pid(); }  // Of the process that serves it.

  // Why there can be none here; "" if they can. Tries nothing but what is needed.
  static std::string why_not();
  static std::filesystem::path program();  // clew-disk; empty where there is none.
  static std::string why_no_program();     // "" if it can be run.

 private:
  std::string receive();
  [[noreturn]] void fail();

  std::filesystem::path mountpoint_, log_;
  std::mutex mutex_;  // One request at a time.
  Fd control_;        // Closed when the disk was found to be gone.
  Fd bell_;           // Where it tells of fsyncs.
  std::unique_ptr<Process> server_;
};

}  // namespace clew
