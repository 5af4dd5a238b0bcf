// clew-guest WHAT: does what no Python script can, for simulator_test.py.

#include <sys/ptrace.h>
#include <unistd.h>
#include <x86intrin.h>

#include <atomic>
#include <csignal>
#include <cstdio>
#include <mutex>
#include <random>
#include <string_view>
#include <thread>

namespace {

// Waits without a system call for a thread that sleeps first.
template <class Step>
void spin(Step step) {
  std::atomic<bool> is_set = false;
  const std::jthread setter([&] {
    ::usleep(50'000);
    is_set = true;
  });
  while (!is_set) step();
  std::puts("woken");
}

// The other thread needs the lock that the loop keeps taking.
void spin_with_lock() {
  std::mutex mutex;
  bool is_set = false;
  const std::jthread setter([&] {
    ::usleep(50'000);
    const std::lock_guard lock(mutex);
    is_set = true;
  });
  for (bool is_seen = false; !is_seen;) {
    const std::lock_guard lock(mutex);
    is_seen = is_set;
  }
  std::puts("woken");
}

// Its registers are the same at each call, and only the stack tells them apart.
[[gnu::noinline]] void relax() {
  for (int i = 0; i < 8; ++i) _mm_pause();
}

// A JVM does so whenever its compiled code calls the runtime with all registers saved.
void save_and_restore_flags() {
  for (int i = 0; i < 50'000'000; ++i)  // Below the red zone.
    asm volatile("sub $128, %%rsp; pushf; popf; add $128, %%rsp" : : : "cc");
  std::puts("done");
}

void read_counter_with_segv_blocked() {
  ::signal(SIGSEGV, [](int) { ::_exit(7); });
  sigset_t segv{}, now{};
  sigemptyset(&segv);
  sigaddset(&segv, SIGSEGV);
  ::sigprocmask(SIG_BLOCK, &segv, nullptr);
  (void)__rdtsc();
  ::sigprocmask(SIG_UNBLOCK, &segv, &now);
  if (sigismember(&now, SIGSEGV) == 1) ::raise(SIGSEGV);
}

}  // namespace

int main(int argc, char** argv) {
  const std::string_view what = argc > 1 ? argv[1] : "";
  if (what == "spin") spin([] { _mm_pause(); });
  if (what == "lock") spin_with_lock();
  if (what == "calls")
    spin([] { relax(), relax(), relax(), relax(), relax(), relax(), relax(), relax(); });
  if (what == "count") spin([count = 0L]() mutable { asm volatile("inc %0" : "+r"(count)); });
  if (what == "forever")
    for (long count = 0;;) asm volatile("inc %0" : "+r"(count));
  if (what == "clock") spin([] { (void)std::chrono::steady_clock::now(); });
  if (what == "flags") save_and_restore_flags();
  if (what == "segv") read_counter_with_segv_blocked();
  if (what == "ptrace") ::ptrace(PTRACE_TRACEME, 0, nullptr, nullptr);
  if (what == "counter") std::printf("%llu %p\n", __rdtsc(), static_cast<const void*>(&what));
  if (what == "rdrand") std::printf("%u\n", std::random_device()());
}
