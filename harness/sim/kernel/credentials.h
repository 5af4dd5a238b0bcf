#pragma once

#include <linux/capability.h>
#include <sys/types.h>

#include <cstdint>
#include <vector>

namespace clew::sim {

// Who a process believes it is. The real process stays the supervisor's user, who may be the only
// one that its namespace has.
struct Credentials {
  // Those of a user, or of a group.
  struct Ids {
    uid_t real = 0, effective = 0, saved = 0, for_files = 0;

    bool has(uid_t id) const { return id == real || id == effective || id == saved; }
  };

  static constexpr unsigned last_capability = 40;  // Of Linux 6.1.
  static constexpr std::uint64_t all_capabilities = (std::uint64_t{2} << last_capability) - 1;

  static Credentials of(uid_t user, gid_t group) {
    Credentials it{{user, user, user, user}, {group, group, group, group}};
    it.after_exec();
    return it;
  }

  bool can(unsigned capability) const { return (effective >> capability & 1U) != 0; }

  // These two follow capabilities(7).
  void set_user(const Ids& ids) {
    if (user.has(0) && !ids.has(0) && !keeps_capabilities) permitted = effective = 0;
    if ((user.effective == 0) != (ids.effective == 0))
      effective = ids.effective == 0 ? permitted : 0;
    user = ids;
  }
  void after_exec() {
    for (Ids* ids : {&user, &group}) ids->saved = ids->for_files = ids->effective;
    permitted = user.real == 0 || user.effective == 0 ? all_capabilities : 0;
    effective = user.effective == 0 ? permitted : 0;
    keeps_capabilities = false;
  }

  Ids user{}, group{};
  std::vector<gid_t> groups{};
  std::uint64_t effective = 0, permitted = 0, inheritable = 0;  // Capabilities.
  bool keeps_capabilities = false;
};

}  // namespace clew::sim
