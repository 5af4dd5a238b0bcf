#pragma once

#include <memory>

#include "harness/sim/kernel/kernel.h"

namespace clew::sim {

// A pidfd.
class ProcessHandle final : public OpenFile {
 public:
  ProcessHandle(Kernel& kernel, pid_t of, int flags)
      : OpenFile(O_RDWR | (flags & O_NONBLOCK)), process(of), kernel_(kernel) {}

  static std::shared_ptr<OpenFile> open(Kernel& kernel, Process& process, int flags) {
    auto handle = std::make_shared<ProcessHandle>(kernel, process.id, flags);
    std::erase_if(process.handles, [](const auto& it) { return it.expired(); });
    process.handles.push_back(handle);
    return handle;
  }
  static const ProcessHandle& at(Call& call, int fd) {
    const auto* handle = dynamic_cast<const ProcessHandle*>(emulated_file(call, fd));
    if (handle == nullptr) throw CallError{EBADF};
    return *handle;
  }

  std::uint32_t readiness() override {
    const Process* found = kernel_.processes.find(process);
    return found == nullptr || found->ending ? EPOLLIN | EPOLLRDNORM : 0U;
  }

  const pid_t process;

 private:
  Kernel& kernel_;
};

}  // namespace clew::sim
