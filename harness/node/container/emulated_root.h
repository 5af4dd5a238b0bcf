#pragma once

#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/types.h>

#include <cstdint>
#include <optional>
#include <vector>

namespace clew {

// Lets the processes of a user namespace without ids believe that they are root, and change to
// other users. The first such user becomes the namespace's only id: from then on the kernel shows
// it as the owner of every file, so stat needs no emulation, and chown has nothing to do.
//
// A process keeps the number of its Identity in RLIMIT_RSS, which Linux ignores and children
// inherit.
class EmulatedRoot {
 public:
  // The seccomp filter whose calls answer() expects. `more` reach the listener too.
  static std::vector<sock_filter> filter(const std::vector<long>& more);

  explicit EmulatedRoot(const std::vector<gid_t>& groups);  // The primary one first.

  seccomp_notif_resp answer(const seccomp_notif& call);

 private:
  struct Ids {
    uid_t real = 0, effective = 0, saved = 0;

    bool operator==(const Ids&) const = default;
  };
  struct Identity {
    Ids user{}, group{};
    std::vector<gid_t> groups{};
    ino_t keeper = 0;  // The program that has asked to keep its capabilities, which an exec ends.

    bool is_privileged() const { return user.effective == 0 || keeper != 0; }
    bool operator==(const Identity&) const = default;
  };

  // A result or -errno; nothing if the kernel is to perform the call.
  static std::optional<long> perform(const seccomp_notif& call, Identity& who);
  static long change_ids(Ids& ids, const Ids& wanted, bool is_privileged);
  void map_first_ids(pid_t process, const Identity& who);

  std::vector<Identity> identities_;
  bool has_user_ = false, has_group_ = false;
};

}  // namespace clew
