#include "harness/sim/kernel/signal_file.h"

#include <sys/signalfd.h>
#include <sys/syscall.h>

#include <cstring>

#include "harness/error.h"
#include "harness/sim/kernel/kernel.h"

namespace clew::sim {

SignalFile::SignalFile(Kernel& kernel, int flags)
    : OpenFile(O_RDWR | (flags & O_NONBLOCK)), kernel_(kernel) {}

void SignalFile::set_mask(std::uint64_t mask) {
  mask_ = mask & ~(signal_bit(SIGKILL) | signal_bit(SIGSTOP));
  const long fd = ::syscall(SYS_signalfd4, real_ ? real_.get() : -1, &mask_, sizeof mask_,
                            SFD_NONBLOCK | SFD_CLOEXEC);
  if (fd < 0) throw EnvironmentError(errno_text("signalfd()", errno));
  if (!real_) real_ = Fd(static_cast<int>(fd));
  notify(EPOLLIN);
}

void SignalFile::see(int signal) {
  if ((mask_ & signal_bit(signal)) != 0) notify(EPOLLIN);
}

std::uint32_t SignalFile::readiness() {
  Thread* thread = kernel_.scheduler.find(kernel_.running);
  return thread != nullptr && (pending_signals(kernel_, *thread).pending & mask_) != 0 ? EPOLLIN
                                                                                       : 0U;
}

Answer SignalFile::read(Call& call, const Buffers& to) {
  if (size_of(to) < sizeof(signalfd_siginfo)) return -EINVAL;
  if (readiness() == 0) return would_block(call);
  const long got = kernel_.interceptor.perform_call(call.thread.id);
  // The real kernel names the supervisor as the sender.
  for (std::size_t at = 0; std::cmp_less(at, got); at += sizeof(signalfd_siginfo)) {
    signalfd_siginfo info{};
    std::memcpy(&info, call.gather(to, at, sizeof info).data(), sizeof info);
    const auto sent =
        kernel_.interceptor.last_signal(call.process.id, static_cast<int>(info.ssi_signo));
    if (!sent || (info.ssi_code != SI_USER && info.ssi_code != SI_TKILL)) continue;
    info.ssi_code = sent->si_code;
    info.ssi_pid = static_cast<std::uint32_t>(sent->si_pid);
    info.ssi_uid = sent->si_uid;
    info.ssi_status = sent->si_status;
    call.scatter(to, at, {reinterpret_cast<const char*>(&info), sizeof info});
  }
  return Answer::Kind::done;
}

}  // namespace clew::sim
