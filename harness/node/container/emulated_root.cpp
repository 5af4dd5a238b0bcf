#include "harness/node/container/emulated_root.h"

#include <fcntl.h>
#include <linux/capability.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <cstddef>
#include <span>
#include <string>

#include "harness/node/disk/sync_calls.h"
#include "harness/util/fd.h"

namespace clew {
namespace {

constexpr auto same_id = static_cast<uid_t>(-1);
constexpr std::uint32_t container_capabilities = 0xa80425fb;  // Docker's default.
constexpr std::size_t most_identities = 10'000;

enum class Direction : bool { from_caller, to_caller };

template <class T>
bool copy_memory(const seccomp_notif& call, Direction direction, std::size_t argument,
                 std::span<T> ours) {
  const iovec local{ours.data(), ours.size_bytes()};
  // NOLINTNEXTLINE(performance-no-int-to-ptr)
  const iovec remote{reinterpret_cast<void*>(call.data.args[argument]), ours.size_bytes()};
  const auto copy = direction == Direction::to_caller ? ::process_vm_writev : ::process_vm_readv;
  return copy(static_cast<pid_t>(call.pid), &local, 1, &remote, 1, 0) ==
         static_cast<ssize_t>(ours.size_bytes());
}

long tell_three_ids(const seccomp_notif& call, std::array<uid_t, 3> ids) {
  for (std::size_t i = 0; i < ids.size(); ++i)
    if (!copy_memory(call, Direction::to_caller, i, std::span(&ids.at(i), 1))) return -EFAULT;
  return 0;
}

long tell_groups(const seccomp_notif& call, std::vector<gid_t>& groups) {
  const auto room = static_cast<int>(call.data.args[0]);
  if (room == 0) return std::ssize(groups);
  if (room < std::ssize(groups)) return -EINVAL;
  return copy_memory(call, Direction::to_caller, 1, std::span(groups)) ? std::ssize(groups)
                                                                       : -EFAULT;
}

long take_groups(const seccomp_notif& call, std::vector<gid_t>& groups) {
  const auto count = static_cast<unsigned>(call.data.args[0]);
  if (count > NGROUPS_MAX) return -EINVAL;
  groups.resize(count);
  return copy_memory(call, Direction::from_caller, 1, std::span(groups)) ? 0 : -EFAULT;
}

// Tools such as setpriv look before they try.
std::optional<long> tell_capabilities(const seccomp_notif& call) {
  __user_cap_header_struct header{};
  if (call.data.args[1] == 0 ||
      !copy_memory(call, Direction::from_caller, 0, std::span(&header, 1)) ||
      header.version != _LINUX_CAPABILITY_VERSION_3)
    return std::nullopt;
  std::array<__user_cap_data_struct, 2> sets{{{container_capabilities, container_capabilities, 0}}};
  return copy_memory(call, Direction::to_caller, 1, std::span(sets.data(), 2)) ? 0 : -EFAULT;
}

// `chroot --userspec=USER /` is one more way to change the user.
bool names_own_root(const seccomp_notif& call) {
  std::string path(2, 'x');
  return copy_memory(call, Direction::from_caller, 0, std::span(path)) && path[0] == '/' &&
         path[1] == '\0';
}

ino_t program_of_caller(const seccomp_notif& call) {
  struct stat status {};
  ::stat(("/proc/" + std::to_string(call.pid) + "/exe").c_str(), &status);
  return status.st_ino;
}

bool write_id_map(pid_t process, const char* file, uid_t inside, uid_t outside) {
  const Fd map(::open(("/proc/" + std::to_string(process) + file).c_str(), O_WRONLY | O_CLOEXEC));
  const std::string line = std::to_string(inside) + " " + std::to_string(outside) + " 1";
  return map && ::write(map.get(), line.data(), line.size()) == std::ssize(line);
}

}  // namespace

std::vector<sock_filter> EmulatedRoot::filter(const std::vector<long>& more) {
  constexpr std::uint32_t succeed = SECCOMP_RET_ERRNO, ask = SECCOMP_RET_USER_NOTIF;
  std::vector<sock_filter> steps;
  const auto load = [&](std::size_t offset) {
    steps.push_back(BPF_STMT(BPF_LD | BPF_W | BPF_ABS, static_cast<std::uint32_t>(offset)));
  };
  const auto load_argument = [&](std::size_t number) {
    load(offsetof(seccomp_data, args) + number * sizeof(std::uint64_t));
  };
  const auto skip_unless = [&](long value, std::uint8_t count) {
    steps.push_back(
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, static_cast<std::uint32_t>(value), 0, count));
  };
  const auto end_with = [&](std::uint32_t action) {
    steps.push_back(BPF_STMT(BPF_RET | BPF_K, action));
  };
  const auto on = [&](const std::vector<long>& values, std::uint32_t action) {
    for (const long value : values) {
      skip_unless(value, 1);
      end_with(action);
    }
  };
  load(offsetof(seccomp_data, arch));
  steps.push_back(BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, own_audit_arch, 1, 0));
  end_with(SECCOMP_RET_ALLOW);
  load(offsetof(seccomp_data, nr));
  on({SYS_getuid, SYS_geteuid, SYS_getresuid, SYS_setuid, SYS_setreuid, SYS_setresuid, SYS_getgid,
      SYS_getegid, SYS_getresgid, SYS_setgid, SYS_setregid, SYS_setresgid, SYS_getgroups,
      SYS_setgroups, SYS_capget, SYS_chroot},
     ask);
  on(more, ask);
  on({SYS_fchown, SYS_fchownat, SYS_capset}, succeed);
#ifdef SYS_chown
  on({SYS_chown, SYS_lchown}, succeed);
#endif
  skip_unless(SYS_prctl, 8);
  load_argument(0);
  on({PR_SET_KEEPCAPS}, ask);
  on({PR_CAPBSET_DROP, PR_SET_SECUREBITS}, succeed);
  end_with(SECCOMP_RET_ALLOW);
  // Nobody but us may set RLIMIT_RSS.
  skip_unless(SYS_setrlimit, 4);
  load_argument(0);
  on({RLIMIT_RSS}, succeed);
  end_with(SECCOMP_RET_ALLOW);
  skip_unless(SYS_prlimit64, 6);
  load_argument(2);
  on({0}, SECCOMP_RET_ALLOW);
  load_argument(1);
  on({RLIMIT_RSS}, succeed);
  end_with(SECCOMP_RET_ALLOW);
  return steps;
}

EmulatedRoot::EmulatedRoot(const std::vector<gid_t>& groups)
    : identities_{{.group = {groups.front(), groups.front(), groups.front()}, .groups = groups}} {}

seccomp_notif_resp EmulatedRoot::answer(const seccomp_notif& call) {
  const auto caller = static_cast<pid_t>(call.pid);
  rlimit limit{};
  ::prlimit(caller, RLIMIT_RSS, nullptr, &limit);
  const rlim_t number = limit.rlim_max - limit.rlim_cur;
  const Identity before = identities_[number < identities_.size() ? number : 0];
  Identity who = before;
  if (who.keeper != 0 && who.keeper != program_of_caller(call)) who.keeper = 0;
  std::optional<long> result = perform(call, who);
  if (who != before && result.value_or(0) >= 0) {
    const auto known =
        static_cast<rlim_t>(std::ranges::find(identities_, who) - identities_.begin());
    if (known == identities_.size() && known < most_identities) identities_.push_back(who);
    limit.rlim_cur = limit.rlim_max - known;
    if (known == most_identities || ::prlimit(caller, RLIMIT_RSS, &limit, nullptr) != 0)
      result = -EAGAIN;
    map_first_ids(caller, who);
  }
  if (!result)
    return {.id = call.id, .val = 0, .error = 0, .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE};
  return {.id = call.id,
          .val = std::max(*result, 0L),
          .error = static_cast<int>(std::min(*result, 0L)),
          .flags = 0};
}

// C libraries repeat a change in each thread, so one Identity for a process gives the same.
std::optional<long> EmulatedRoot::perform(const seccomp_notif& call, Identity& who) {
  const auto id = [&](std::size_t number) { return static_cast<uid_t>(call.data.args[number]); };
  const bool is_privileged = who.is_privileged();
  const auto one = [&](Ids& ids) {
    if (id(0) == same_id) return long{-EINVAL};
    const uid_t others = is_privileged ? id(0) : same_id;
    return change_ids(ids, {others, id(0), others}, is_privileged);
  };
  const auto two = [&](Ids& ids) {
    const uid_t effective = id(1) == same_id ? ids.effective : id(1);
    const bool saves = id(0) != same_id || (id(1) != same_id && id(1) != ids.real);
    return change_ids(ids, {id(0), id(1), saves ? effective : same_id}, is_privileged);
  };
  switch (call.data.nr) {
    case SYS_getuid: return who.user.real;
    case SYS_geteuid: return who.user.effective;
    case SYS_getresuid:
      return tell_three_ids(call, {who.user.real, who.user.effective, who.user.saved});
    case SYS_setuid: return one(who.user);
    case SYS_setreuid: return two(who.user);
    case SYS_setresuid: return change_ids(who.user, {id(0), id(1), id(2)}, is_privileged);
    case SYS_getgid: return who.group.real;
    case SYS_getegid: return who.group.effective;
    case SYS_getresgid:
      return tell_three_ids(call, {who.group.real, who.group.effective, who.group.saved});
    case SYS_setgid: return one(who.group);
    case SYS_setregid: return two(who.group);
    case SYS_setresgid: return change_ids(who.group, {id(0), id(1), id(2)}, is_privileged);
    case SYS_getgroups: return tell_groups(call, who.groups);
    case SYS_setgroups: return is_privileged ? take_groups(call, who.groups) : -EPERM;
    case SYS_capget: return is_privileged ? tell_capabilities(call) : std::nullopt;
    case SYS_chroot:
      return is_privileged && names_own_root(call) ? std::optional(0L) : std::nullopt;
    case SYS_prctl:
      who.keeper = is_privileged && id(1) != 0 ? program_of_caller(call) : 0;
      return std::nullopt;
    default: return std::nullopt;
  }
}

long EmulatedRoot::change_ids(Ids& ids, const Ids& wanted, bool is_privileged) {
  const Ids old = ids;
  for (const auto part : {&Ids::real, &Ids::effective, &Ids::saved}) {
    const uid_t id = wanted.*part;
    if (id == same_id) continue;
    if (!is_privileged && id != old.real && id != old.effective && id != old.saved) return -EPERM;
    ids.*part = id;
  }
  return 0;
}

void EmulatedRoot::map_first_ids(pid_t process, const Identity& who) {
  if (!has_user_ && who.user.effective != 0)
    has_user_ = write_id_map(process, "/uid_map", who.user.effective, ::geteuid());
  if (!has_group_ && who.group.effective != 0)
    has_group_ = write_id_map(process, "/gid_map", who.group.effective, ::getegid());
}

}  // namespace clew
