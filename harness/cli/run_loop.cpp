#include "harness/cli/run_loop.h"

#include <poll.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <condition_variable>
#include <cstdio>
#include <exception>
#include <thread>
#include <vector>

#include "harness/cli/error_exit.h"
#include "harness/error.h"
#include "harness/node/signal_name.h"
#include "harness/util/exit_codes.h"
#include "harness/util/fd.h"

namespace clew {
namespace {

constexpr std::chrono::milliseconds loop_tick(250);

bool ends_within(const Fd& process, Nanos limit) {
  const Deadline start = Clock::now();
  pollfd ended{process.get(), POLLIN, 0};
  while (::poll(&ended, 1, loop_tick.count()) <= 0)
    if (Clock::now() - start >= limit) return false;
  return true;
}

int exit_code_of_child(pid_t child, bool was_overdue) {
  int status = 0;
  while (::waitpid(child, &status, 0) < 0 && errno == EINTR) {}
  if (WIFEXITED(status)) return WEXITSTATUS(status);
  if (WTERMSIG(status) == SIGINT) return exit_sigint;
  if (WTERMSIG(status) == SIGTERM) return exit_sigterm;
  if (!was_overdue)
    std::fprintf(stderr, "clew: the run was killed by %s\n", signal_name(WTERMSIG(status)).c_str());
  return exit_internal;
}

}  // namespace

RunLoop::RunLoop(Deadline end_of_budget) : end_(end_of_budget) {
  ::pthread_sigmask(SIG_BLOCK, nullptr, &signals_before_);
  interrupts_.emplace();
}

RunLoop::~RunLoop() {
  interrupts_.reset();
  ::pthread_sigmask(SIG_SETMASK, &signals_before_, nullptr);
}

void RunLoop::run(const Limits& limits, const Planner& planner,
                  const std::function<void()>& on_tick) {
  std::mutex mutex;
  std::condition_variable job_ended;
  std::exception_ptr error;
  unsigned running = limits.jobs, under_way = 0;
  const auto job = [&](const std::stop_token& unwinding) {
    std::unique_lock lock(mutex);
    try {
      while (!error && !unwinding.stop_requested() &&
             (limits.saves_results || (!stop().stop_requested() && Clock::now() < limits.end))) {
        const std::optional<Turn> turn = planner();
        if (!turn && under_way == 0) break;
        if (!turn) {
          job_ended.wait_for(lock, loop_tick);
          continue;
        }
        ++under_way;
        lock.unlock();
        const RunRecord run = turn->start();
        lock.lock();
        --under_way;
        turn->learn(run);
      }
    } catch (...) {
      if (!lock) lock.lock();
      if (!error) error = std::current_exception();
    }
    --running;
    job_ended.notify_all();
  };
  if (limits.jobs == 1 && !on_tick) {
    job({});
  } else {
    std::vector<std::jthread> threads;
    threads.reserve(limits.jobs);
    for (unsigned i = 0; i < limits.jobs; ++i) threads.emplace_back(job);
    std::unique_lock lock(mutex);
    do {
      job_ended.wait_for(lock, loop_tick, [&] { return running == 0; });
      if (on_tick) on_tick();
    } while (running > 0);
  }
  if (error) std::rethrow_exception(error);
}

std::optional<int> RunLoop::in_child(const std::function<int()>& body, Nanos limit,
                                     Nanos time_to_save) {
  std::fflush(nullptr);  // Or both would print what is buffered.
  const pid_t parent = ::getpid(), child = ::fork();
  if (child < 0) throw EnvironmentError(errno_text("fork()", errno));
  ::setpgid(child, child);  // In both. The terminal's Ctrl-C must reach it once, through us.
  if (child == 0) {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (::getppid() != parent) ::_exit(exit_internal);
    ::pthread_sigmask(SIG_SETMASK, &signals_before_, nullptr);
    int code = exit_internal;
    try {
      code = body();
    } catch (const std::exception&) { code = report_error(); }
    std::fflush(nullptr);
    ::_exit(code);
  }
  interrupts_->forward_to(child);
  const Fd process(static_cast<int>(::syscall(SYS_pidfd_open, child, 0)));
  const int error = errno;
  const bool is_overdue = process && !ends_within(process, limit);
  // The second signal skips the check, so the rest of the time goes to cleaning up.
  for (const Nanos time : {time_to_save * 3 / 4, time_to_save / 4})
    if (is_overdue && ::kill(child, SIGINT) == 0 && ends_within(process, time)) break;
  interrupts_->forward_to(0);
  ::kill(child, SIGKILL);  // Its id is ours until it is reaped.
  const int code = exit_code_of_child(child, is_overdue);
  if (!process) throw EnvironmentError(errno_text("pidfd_open()", error));
  if (is_overdue && code != exit_violation) return std::nullopt;
  if (is_interrupt(code)) interrupts_->stop_load(code);  // The signal may have gone to it alone.
  return code;
}

unsigned jobs_for(unsigned asked, bool is_simulated) {
  cpu_set_t cores{};
  if (asked > 0) return asked;
  if (!is_simulated || ::sched_getaffinity(0, sizeof cores, &cores) != 0) return 1;
  return static_cast<unsigned>(CPU_COUNT(&cores));
}

}  // namespace clew
