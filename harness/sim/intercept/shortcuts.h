#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/sim/intercept/shared_code.h"

namespace clew::sim {

// Answers calls from the IdleFiles and the FutexWaiters, inside the guest. The instruction before
// such a call is replaced by a jump to a trampoline, which performs it, and then skips the call or
// goes back to it.
class Shortcuts {
 public:
  // Of one process. A fork inherits them, as it does the code.
  struct Patches {
    std::vector<Address> pages{};  // Where it has the trampolines.
    std::set<Address> tried{};
  };

  Shortcuts();

  IdleFiles& idle_files() const { return *idle_; }
  FutexWaiters& futex_waiters() const { return *waiters_; }
  // In a stopped guest that has just called exec. `neighbours`: where its code is, or will be.
  Patches install(Tid thread, const std::vector<Address>& neighbours) const;
  // For a thread that is stopped after that call. Unknown instructions stay as they are.
  void add(Patches& patches, Tid thread, long number, Address returns_to);

 private:
  std::optional<std::size_t> trampoline_for(Address call, const std::string& displaced);

  const SharedCode memory_{};
  IdleFiles* const idle_;
  FutexWaiters* const waiters_;
  std::size_t code_size_;
  std::map<std::pair<Address, std::string>, std::size_t> trampolines_{};  // Their offsets.
};

}  // namespace clew::sim
