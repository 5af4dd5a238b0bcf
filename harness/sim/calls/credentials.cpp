// Users, groups and capabilities. Linux has them for each thread, and C libraries repeat a change
// in all threads, so one set for a process gives the same.

#include <sys/syscall.h>

#include <algorithm>
#include <climits>

#include "harness/sim/kernel/call_table.h"
#include "harness/sim/kernel/kernel.h"

namespace clew::sim {
namespace {

using Ids = Credentials::Ids;
using IdKind = Ids Credentials::*;

constexpr auto unchanged_id = static_cast<uid_t>(-1);

bool may_set_any(const Call& call, IdKind kind) {
  return call.process.credentials.can(kind == &Credentials::user ? CAP_SETUID : CAP_SETGID);
}

Answer change_ids(Call& call, IdKind kind, uid_t real, uid_t effective, uid_t saved) {
  Credentials& credentials = call.process.credentials;
  Ids ids = credentials.*kind;
  for (const auto& [id, wanted] :
       {std::pair{&ids.real, real}, {&ids.effective, effective}, {&ids.saved, saved}}) {
    if (wanted == unchanged_id) continue;
    if (!may_set_any(call, kind) && !(credentials.*kind).has(wanted)) return -EPERM;
    *id = wanted;
  }
  ids.for_files = ids.effective;
  if (kind == &Credentials::user) credentials.set_user(ids);
  credentials.*kind = ids;
  return 0;
}

template <IdKind kind, uid_t Ids::*which>
Answer get_id(Call& call) {
  return call.process.credentials.*kind.*which;
}

template <IdKind kind>
Answer get_three_ids(Call& call, Address real, Address effective, Address saved) {
  const Ids& ids = call.process.credentials.*kind;
  call.put(real, ids.real);
  call.put(effective, ids.effective);
  call.put(saved, ids.saved);
  return 0;
}

template <IdKind kind>
Answer set_id(Call& call, uid_t id) {
  const Ids& ids = call.process.credentials.*kind;
  if (id == unchanged_id) return -EINVAL;
  if (may_set_any(call, kind)) return change_ids(call, kind, id, id, id);
  if (id != ids.real && id != ids.saved) return -EPERM;
  return change_ids(call, kind, unchanged_id, id, unchanged_id);
}

template <IdKind kind>
Answer set_two_ids(Call& call, uid_t real, uid_t effective) {
  const Ids& ids = call.process.credentials.*kind;
  if (!may_set_any(call, kind) && real != unchanged_id && real != ids.real && real != ids.effective)
    return -EPERM;
  if (effective == unchanged_id)
    return change_ids(call, kind, real, effective, real == unchanged_id ? real : ids.effective);
  const bool saves = real != unchanged_id || effective != ids.real;
  return change_ids(call, kind, real, effective, saves ? effective : unchanged_id);
}

template <IdKind kind>
Answer set_three_ids(Call& call, uid_t real, uid_t effective, uid_t saved) {
  return change_ids(call, kind, real, effective, saved);
}

template <IdKind kind>
Answer set_id_for_files(Call& call, uid_t id) {
  Ids& ids = call.process.credentials.*kind;
  const bool is_allowed = id != unchanged_id && (may_set_any(call, kind) || ids.has(id));
  return is_allowed ? std::exchange(ids.for_files, id) : ids.for_files;
}

Answer sys_getgroups(Call& call, int room, Address to) {
  const std::vector<gid_t>& groups = call.process.credentials.groups;
  if (room != 0 && room < std::ssize(groups)) return -EINVAL;
  if (room != 0) call.write(to, groups.data(), groups.size() * sizeof(gid_t));
  return groups.size();
}

Answer sys_setgroups(Call& call, unsigned count, Address from) {
  if (!may_set_any(call, &Credentials::group)) return -EPERM;
  if (count > NGROUPS_MAX) return -EINVAL;
  std::ranges::sort(call.process.credentials.groups = call.get_array<gid_t>(from, count));
  return 0;
}

// ---- Capabilities ----

// How many words of 32 bits a set has for this caller. An unknown version is told the right one.
std::size_t capability_words(const Call& call, Address header) {
  const auto version = call.get<std::uint32_t>(header);
  if (version == _LINUX_CAPABILITY_VERSION_1) return 1;
  if (version == _LINUX_CAPABILITY_VERSION_2 || version == _LINUX_CAPABILITY_VERSION_3) return 2;
  call.put<std::uint32_t>(header, _LINUX_CAPABILITY_VERSION_3);
  return 0;
}

Process& capability_owner(const Call& call, Address header) {
  const pid_t id = call.get<__user_cap_header_struct>(header).pid;
  const Thread* thread = id == 0 ? &call.thread : call.kernel.scheduler.find(id);
  if (thread == nullptr || thread->process->node != call.process.node) throw CallError{ESRCH};
  return *thread->process;
}

Answer sys_capget(Call& call, Address header, Address to) {
  const std::size_t words = capability_words(call, header);
  if (to == 0 || words == 0) return to == 0 ? 0 : -EINVAL;
  const Credentials& it = capability_owner(call, header).credentials;
  for (std::size_t word = 0; word < words; ++word) {
    const auto part = [&](std::uint64_t set) { return static_cast<__u32>(set >> 32 * word); };
    call.put(to + word * sizeof(__user_cap_data_struct),
             __user_cap_data_struct{part(it.effective), part(it.permitted), part(it.inheritable)});
  }
  return 0;
}

Answer sys_capset(Call& call, Address header, Address from) {
  const std::size_t words = capability_words(call, header);
  if (words == 0) return -EINVAL;
  if (&capability_owner(call, header) != &call.process) return -EPERM;
  auto parts = call.get_array<__user_cap_data_struct>(from, words);
  parts.resize(2);
  const auto whole = [&](__u32 __user_cap_data_struct::*set) {
    return (std::uint64_t{parts[1].*set} << 32U | parts[0].*set) & Credentials::all_capabilities;
  };
  const std::uint64_t effective = whole(&__user_cap_data_struct::effective),
                      permitted = whole(&__user_cap_data_struct::permitted),
                      inheritable = whole(&__user_cap_data_struct::inheritable);
  Credentials& it = call.process.credentials;
  if ((permitted & ~it.permitted) != 0 || (effective & ~permitted) != 0 ||
      (!it.can(CAP_SETPCAP) && (inheritable & ~(it.inheritable | it.permitted)) != 0))
    return -EPERM;
  it.effective = effective;
  it.permitted = permitted;
  it.inheritable = inheritable;
  return 0;
}

template <IdKind kind>
void add_id_calls(CallTable& table, const std::array<long, 7>& numbers) {
  const auto [get, get_effective, get_three, set, set_two, set_three, set_for_files] = numbers;
  table.emulate<get_id<kind, &Ids::real>>(get, Scope::local);
  table.emulate<get_id<kind, &Ids::effective>>(get_effective, Scope::local);
  table.emulate<get_three_ids<kind>>(get_three, Scope::local);
  table.emulate<set_id<kind>>(set, Scope::local);
  table.emulate<set_two_ids<kind>>(set_two, Scope::local);
  table.emulate<set_three_ids<kind>>(set_three, Scope::local);
  table.emulate<set_id_for_files<kind>>(set_for_files, Scope::local);
}

}  // namespace

void add_credentials_calls(CallTable& table) {
  add_id_calls<&Credentials::user>(table, {SYS_getuid, SYS_geteuid, SYS_getresuid, SYS_setuid,
                                           SYS_setreuid, SYS_setresuid, SYS_setfsuid});
  add_id_calls<&Credentials::group>(table, {SYS_getgid, SYS_getegid, SYS_getresgid, SYS_setgid,
                                            SYS_setregid, SYS_setresgid, SYS_setfsgid});
  table.emulate<sys_getgroups>(SYS_getgroups, Scope::local);
  table.emulate<sys_setgroups>(SYS_setgroups, Scope::local);
  table.emulate<sys_capget>(SYS_capget, Scope::local);
  table.emulate<sys_capset>(SYS_capset, Scope::local);
}

}  // namespace clew::sim
