#include "harness/cli/output.h"

#include <fcntl.h>
#include <linux/magic.h>
#include <poll.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <csignal>
#include <cstdio>
#include <thread>

#include "harness/error.h"
#include "harness/io/atomic_file.h"
#include "harness/util/fd.h"
#include "harness/util/text.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

[[noreturn]] void cannot_write(const fs::path& path, const std::string& why) {
  throw EnvironmentError("cannot write " + path.string() + ": " + why);
}

// Turns SIGPIPE into EPIPE for this thread.
class SigpipeBlock {
 public:
  SigpipeBlock() {
    sigemptyset(&pipe_);
    sigaddset(&pipe_, SIGPIPE);
    ::pthread_sigmask(SIG_BLOCK, &pipe_, &before_);
  }
  ~SigpipeBlock() {
    const timespec no_wait{};
    ::sigtimedwait(&pipe_, nullptr, &no_wait);  // Discards the pending signal.
    ::pthread_sigmask(SIG_SETMASK, &before_, nullptr);
  }
  SigpipeBlock(const SigpipeBlock&) = delete;
  SigpipeBlock& operator=(const SigpipeBlock&) = delete;

 private:
  sigset_t pipe_{}, before_{};
};

void write_with_timeout(int file, std::string_view bytes, const fs::path& name, Nanos stall) {
  const SigpipeBlock block;
  // An inherited pipe is blocking, and its flags are shared: poll() promises room for PIPE_BUF.
  struct stat status {};
  const bool regular = ::fstat(file, &status) == 0 && S_ISREG(status.st_mode);
  const std::size_t chunk = regular ? bytes.size() : PIPE_BUF;
  Deadline deadline = Clock::now() + stall;
  while (!bytes.empty()) {
    pollfd room{file, POLLOUT, 0};
    if (::poll(&room, 1, 100) > 0) {
      const ssize_t written = ::write(file, bytes.data(), std::min(chunk, bytes.size()));
      if (written > 0) {
        bytes.remove_prefix(static_cast<std::size_t>(written));
        deadline = Clock::now() + stall;
        continue;
      }
      if (written < 0 && errno == EPIPE) cannot_write(name, "its reader closed it before the end");
      if (written < 0 && errno != EINTR && errno != EAGAIN)
        cannot_write(name, errno_text("write()", errno));
    }
    if (left(deadline) == Nanos{0})
      cannot_write(name, "nothing was read from it for " + format_duration(stall));
  }
}

struct OutputTarget {
  fs::path path;         // With symlinks followed, except those of /proc.
  mode_t type = 0;       // S_IFREG and so on; 0: it does not exist.
  bool is_open = false;  // A link in /proc: it stands for an open file, which may have no name.
};

fs::path folder_of_output(const fs::path& path) {
  return path.has_parent_path() ? path.parent_path() : ".";
}

OutputTarget find_output_target(const fs::path& named) {
  // The kernel goes first: it finds loops, and refuses other users' symlinks in /tmp.
  struct stat status {};
  const bool exists = ::stat(named.c_str(), &status) == 0;
  if (!exists && errno != ENOENT) cannot_write(named, errno_text("stat()", errno));
  OutputTarget target{named, exists ? status.st_mode & S_IFMT : 0};
  if (target.type == S_IFDIR) cannot_write(named, "it is a directory; name a file");
  std::error_code error;
  for (int links = 0; fs::is_symlink(target.path, error); ++links) {
    const fs::path folder = folder_of_output(target.path);
    struct statfs system {};
    target.is_open = ::statfs(folder.c_str(), &system) == 0 && system.f_type == PROC_SUPER_MAGIC;
    if (target.is_open) return target;
    target.path = folder / fs::read_symlink(target.path, error);
    if (error || links == 40) cannot_write(named, "its symlinks changed while they were followed");
  }
  if (const fs::path folder = folder_of_output(target.path); !fs::is_directory(folder, error))
    cannot_write(named, "there is no directory " + folder.string());
  return target;
}

Fd open_output(const fs::path& named, const OutputTarget& target, int flags, Nanos timeout) {
  std::fflush(stdout);  // It may be the same file.
  std::error_code error;
  // Opening our own descriptor again would lose its offset, and fails for a socket.
  if (target.is_open && fs::equivalent(folder_of_output(target.path), "/proc/self/fd", error)) {
    Fd copy(::fcntl(std::stoi(target.path.filename().string()), F_DUPFD_CLOEXEC, 0));
    if (!copy) cannot_write(named, errno_text("dup()", errno));
    if ((::fcntl(copy.get(), F_GETFL) & O_ACCMODE) == O_RDONLY)
      cannot_write(named, "it is open for reading only");
    return copy;
  }
  if (target.type == S_IFSOCK) cannot_write(named, "it is a socket; name a file or a FIFO");
  const Deadline deadline = Clock::now() + timeout;
  while (true) {
    Fd file(::open(named.c_str(), flags | O_WRONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC, 0644));
    if (file) return file;
    if (errno != ENXIO || target.type != S_IFIFO) cannot_write(named, errno_text("open()", errno));
    if (left(deadline) == Nanos{0})
      cannot_write(named, "no process opened this FIFO for reading within " +
                              format_duration(timeout) + "; start the reader first");
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
}

}  // namespace

void write_named_file(const fs::path& path, const std::function<void(const OutputSink&)>& produce,
                      const OutputTimeouts& timeouts) {
  const auto fill = [&](int file) {
    produce([&](std::string_view bytes) { write_with_timeout(file, bytes, path, timeouts.stall); });
  };
  const OutputTarget target = find_output_target(path);
  if (!target.is_open && (target.type == 0 || target.type == S_IFREG))
    return write_file_atomically(target.path, fill);
  fill(open_output(path, target, O_TRUNC, timeouts.open).get());
}

void write_named_file(const fs::path& path, std::string_view text, const OutputTimeouts& timeouts) {
  write_named_file(
      path, [&](const OutputSink& sink) { sink(text); }, timeouts);
}

void append_to_named_file(const fs::path& path, std::string_view text) {
  const OutputTimeouts timeouts;
  const Fd file = open_output(path, find_output_target(path), O_APPEND | O_CREAT, timeouts.open);
  write_with_timeout(file.get(), text, path, timeouts.stall);
}

bool is_standard_output(const fs::path& path) {
  struct stat named {
  }, out{};
  return ::stat(path.c_str(), &named) == 0 && ::fstat(STDOUT_FILENO, &out) == 0 &&
         named.st_dev == out.st_dev && named.st_ino == out.st_ino;
}

void write_output(const std::string& output, const std::string& text) {
  if (output != "-") return write_named_file(output, text);
  const bool written = std::fwrite(text.data(), 1, text.size(), stdout) == text.size();
  if (!written || std::fflush(stdout) != 0)
    throw EnvironmentError(errno_text("write(standard output)", errno));
}

void write_output(const std::string& output,
                  const std::function<void(const OutputSink&)>& produce) {
  const auto gather = [&](const std::function<void(const std::string&)>& flush) {
    constexpr std::size_t piece_bytes = std::size_t{64} << 10;
    std::string pieces;
    produce([&](std::string_view piece) {
      if ((pieces += piece).size() < piece_bytes) return;
      flush(pieces);
      pieces.clear();
    });
    flush(pieces);
  };
  if (output == "-") return gather([&](const std::string& text) { write_output(output, text); });
  write_named_file(output, [&](const OutputSink& sink) { gather(sink); });
}

void tell_lost(const std::string& input, const std::vector<std::string>& lost, const Voice& voice) {
  const std::string told = join(lost, "; ");
  if (!told.empty() && !voice.quiet)
    std::fprintf(stderr, "clew: %s: not carried over: %s\n", input.c_str(), told.c_str());
}

}  // namespace clew
