#include "harness/lab/node_spaces.h"

#include <fcntl.h>
#include <sched.h>

#include <functional>
#include <future>

#include "harness/error.h"
#include "harness/node/descriptors.h"

namespace clew {
namespace {

// In a thread that enters `mounts`, unless that is -1, and then makes the namespaces `fresh`.
void in_spaces(int mounts, int fresh, const std::function<void()>& work) {
  std::async(std::launch::async, [&] {
    if (::unshare(CLONE_FS) != 0 || (mounts >= 0 && ::setns(mounts, CLONE_NEWNS) != 0) ||
        ::unshare(fresh) != 0)
      throw EnvironmentError(errno_text("cannot give a node its own /tmp and IPC", errno));
    work();
  }).get();
}

Fd own_space(const std::string& kind) {
  return open_or_throw("/proc/thread-self/ns/" + kind, O_RDONLY);
}

}  // namespace

LocalMachine::Spaces NodeSpaces::boot(const std::vector<std::string>& mentions) {
  const std::lock_guard lock(mutex_);
  if (!shared_memory_)
    in_spaces(-1, CLONE_NEWNS | CLONE_NEWIPC, [&] {
      ipc_ = own_space("ipc");
      mounts_ = own_space("mnt");
      cover_host_names(names_);
      shared_memory_.emplace("/dev/shm", false);
    });
  in_spaces(mounts_.get(), 0, [&] { shared_memory_->share(mentions); });
  return {.mounts = mounts_.get(), .ipc = ipc_.get()};
}

int NodeSpaces::with_own_tmp(const std::vector<std::string>& mentions, bool is_idle) {
  const std::lock_guard lock(mutex_);
  // Killed servers leave their files behind. A reboot would remove them too.
  if (tmp_ && is_idle && tmp_->is_half_full()) tmp_.reset();
  if (!tmp_)
    in_spaces(mounts_.get(), CLONE_NEWNS, [&] {
      mounts_with_tmp_ = own_space("mnt");
      run_.emplace("/run", true);
      tmp_.emplace();
    });
  in_spaces(mounts_with_tmp_.get(), 0, [&] {
    run_->share(mentions);
    tmp_->share(mentions);
  });
  return mounts_with_tmp_.get();
}

std::set<std::string> NodeSpaces::written_in_tmp() const {
  const std::lock_guard lock(mutex_);
  std::set<std::string> names = lost_;
  if (tmp_) names.merge(tmp_->written());
  return names;
}

std::set<std::string> NodeSpaces::lose_power() {
  const std::lock_guard lock(mutex_);
  std::set<std::string> names = tmp_ ? tmp_->written() : std::set<std::string>{};
  tmp_.reset();
  shared_memory_.reset();
  lost_.insert(names.begin(), names.end());
  return names;
}

}  // namespace clew
