#include "harness/sim/kernel/semaphores.h"

#include <algorithm>
#include <cerrno>

namespace clew::sim {

int Semaphores::Set::operate(std::span<const sembuf> operations, pid_t process,
                             const sembuf*& blocked) {
  if (std::ranges::any_of(operations,
                          [&](const sembuf& it) { return it.sem_num >= members.size(); }))
    return -EFBIG;
  std::map<std::size_t, Semaphore> changed;
  for (const sembuf& it : operations) {
    Semaphore& member = changed.try_emplace(it.sem_num, members[it.sem_num]).first->second;
    if (it.sem_op == 0 ? member.value != 0 : member.value + it.sem_op < 0) {
      blocked = &it;
      return -EAGAIN;
    }
    member.value += it.sem_op;
    if (member.value > largest_value) return -ERANGE;
    member.last_user = process;
    if ((it.sem_flg & SEM_UNDO) != 0) member.undo[process] -= it.sem_op;
  }
  for (auto& [number, member] : changed) members[number] = std::move(member);
  waiters.wake_all();
  return 0;
}

int Semaphores::get(const semid_ds& wanted, int flags) {
  constexpr std::size_t most_sets = 32000;
  if (wanted.sem_nsems > most_in_a_set) return -EINVAL;
  if (const key_t key = wanted.sem_perm.__key; key != IPC_PRIVATE) {
    for (const auto& [id, set] : sets_) {
      if (set.status.sem_perm.__key != key) continue;
      if ((flags & IPC_CREAT) != 0 && (flags & IPC_EXCL) != 0) return -EEXIST;
      return wanted.sem_nsems > set.members.size() ? -EINVAL : id;
    }
    if ((flags & IPC_CREAT) == 0) return -ENOENT;
  }
  if (wanted.sem_nsems == 0) return -EINVAL;
  if (sets_.size() == most_sets) return -ENOSPC;
  sets_[next_id_] = {.status = wanted, .members = std::vector<Semaphore>(wanted.sem_nsems)};
  return next_id_++;
}

Semaphores::Set* Semaphores::find(int id) {
  const auto found = sets_.find(id);
  return found == sets_.end() ? nullptr : &found->second;
}

void Semaphores::remove(int id) {
  sets_.at(id).waiters.wake_all();
  sets_.erase(id);
}

void Semaphores::undo_for(pid_t ended) {
  for (auto& [id, set] : sets_)
    for (Semaphore& member : set.members)
      if (const auto entry = member.undo.extract(ended); entry && entry.mapped() != 0) {
        member.value = std::clamp(member.value + entry.mapped(), 0, largest_value);
        member.last_user = ended;
        set.waiters.wake_all();
      }
}

}  // namespace clew::sim
