#include "harness/cli/check/model_process.h"

#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <array>

#include "checkers/custom/custom_model.h"
#include "harness/util/excerpt.h"
#include "harness/util/text.h"

namespace clew {
namespace {

// Returns what read() does.
ssize_t append_available(const Fd& from, std::string& to) {
  std::array<char, 65536> buffer;
  const ssize_t got = ::read(from.get(), buffer.data(), buffer.size());
  if (got > 0) to.append(buffer.data(), static_cast<std::size_t>(got));
  return got;
}

// Python names the cause in its last line; Go and Rust follow it with a trace or a hint.
std::string cause_of_crash(const std::string& errors) {
  std::string last;
  for (const std::string& line : split_by(errors, "\n")) {
    if (line.starts_with("panic: ")) return line;
    if (!line.empty() && !line.starts_with("note: ")) last = line;
  }
  return last;
}

}  // namespace

ModelProcess::ModelProcess(std::string command) : command_(std::move(command)) {
  for (const Fd* ours : {&in_.writes, &out_.reads, &err_.reads})
    if (::fcntl(ours->get(), F_SETFL, O_NONBLOCK) != 0)
      throw EnvironmentError(errno_text("fcntl(O_NONBLOCK)", errno));
  process_ = std::make_unique<Process>(SpawnOptions{.argv = {"/bin/sh", "-c", command_},
                                                    .env = environment_with({}),
                                                    .in = in_.reads.get(),
                                                    .out = out_.writes.get(),
                                                    .err = err_.writes.get(),
                                                    .die_with_thread = true});
  // Its input ends when clew does, even by SIGKILL.
  guard_ = std::make_unique<Process>(
      SpawnOptions{.argv = {"/bin/sh", "-c", "read -r gone; kill -s KILL -- \"-$0\"",
                            std::to_string(process_->pid())},
                   .in = life_.reads.get()});
  out_.writes.reset();
  err_.writes.reset();
}

std::string ModelProcess::exchange(std::string_view request, Nanos timeout, const Budget& budget) {
  constexpr std::size_t longest = std::size_t{16} << 20;
  const Deadline deadline = Clock::now() + timeout;
  std::size_t end = output_.find('\n');
  while (end == std::string::npos) {
    if (output_.size() > longest) reject("printed 16 MiB without a line break");
    if (const char* over = budget.over(0)) throw BudgetSpent{over};
    if (Clock::now() >= deadline)
      reject("printed no line within " + format_duration(timeout) + "; does it flush its output?");
    const std::size_t searched = output_.size();
    transfer(request);
    end = output_.find('\n', searched);
  }
  std::string line = output_.substr(0, end);
  output_.erase(0, end + 1);
  if (!request.empty())
    reject("printed '" + excerpt(line) + "' without a request; log to standard error");
  return line;
}

void ModelProcess::transfer(std::string_view& request) {
  constexpr int wait_ms = 50;
  if (!request.empty()) {
    const ssize_t sent = ::write(in_.writes.get(), request.data(), request.size());
    if (sent > 0) request.remove_prefix(static_cast<std::size_t>(sent));
  }
  std::array<pollfd, 3> streams{{{out_.reads.get(), POLLIN, 0},
                                 {err_.reads.get(), POLLIN, 0},
                                 {request.empty() ? -1 : in_.writes.get(), POLLOUT, 0}}};
  const int ready = ::poll(streams.data(), streams.size(), wait_ms);
  if (streams[1].revents != 0) read_errors();
  if (streams[0].revents != 0 && append_available(out_.reads, output_) == 0) reject_ending();
  if (ready == 0 && process_->await(Life::gone, Clock::now())) reject_ending();
}

void ModelProcess::read_errors() {
  constexpr std::size_t kept = 16384;
  if (err_.reads && append_available(err_.reads, errors_) == 0) err_.reads.reset();
  errors_.erase(0, errors_.size() - std::min(errors_.size(), kept));
}

void ModelProcess::reject_ending() {
  if (!process_->await(Life::gone, Clock::now() + std::chrono::seconds(1)))
    reject("closed its standard output");
  read_errors();
  const std::string cause = cause_of_crash(errors_);
  reject(process_->status().ending + (cause.empty() ? "" : ": " + excerpt(cause, 200)));
}

void ModelProcess::reject(const std::string& what) const {
  throw UsageError("--model-command: '" + excerpt(command_, 60) + "' " + what);
}

}  // namespace clew
