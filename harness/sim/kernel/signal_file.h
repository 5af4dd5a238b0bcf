#pragma once

#include "harness/sim/kernel/open_file.h"

namespace clew::sim {

// A signalfd. Pending signals are the real kernel's, so its placeholder is a real one, which a
// guest reads only when it has something.
class SignalFile final : public OpenFile {
 public:
  SignalFile(Kernel& kernel, int flags);

  void set_mask(std::uint64_t mask);
  void see(int signal);  // It has become pending for a process that has this file.
  int placeholder() const { return real_.get(); }

  std::uint32_t readiness() override;  // For the thread that runs, as on Linux.
  Answer read(Call& call, const Buffers& to) override;

 private:
  Kernel& kernel_;
  Fd real_{};
  std::uint64_t mask_ = 0;
};

}  // namespace clew::sim
