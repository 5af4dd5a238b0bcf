#include "harness/node/disk/fuse_disk.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/mount.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdlib>
#include <utility>

#include "harness/error.h"
#include "harness/node/disk/sync_calls.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

constexpr int patience_ms = 10'000;
constexpr int bell_poll_ms = 50;
constexpr auto death_patience = std::chrono::seconds(1);  // After it has closed its end.

std::pair<Fd, Fd> make_sockets() {
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) != 0)
    throw EnvironmentError(errno_text("socketpair()", errno));
  return {Fd(ends[0]), Fd(ends[1])};
}

}  // namespace

// Beside our own program, or a few folders above it, as in a build tree.
fs::path FuseDisk::program() {
  if (const char* named = std::getenv("CLEW_DISK")) return named;
  std::error_code error;
  const fs::path self = fs::read_symlink("/proc/self/exe", error);
  fs::path folder = self.parent_path();
  for (int up = 0; up < 4; ++up, folder = folder.parent_path())
    if (::access((folder / "clew-disk").c_str(), X_OK) == 0) return folder / "clew-disk";
  return {};
}

std::string FuseDisk::why_no_program() {
  const fs::path path = program();
  if (path.empty()) return "the program clew-disk is not beside clew";
  if (::access(path.c_str(), X_OK) != 0) return errno_text("CLEW_DISK=" + path.string(), errno);
  return "";
}

std::string FuseDisk::why_not() {
  if (std::string why = why_no_program(); !why.empty()) return why;
  if (!Fd(::open("/dev/fuse", O_RDWR | O_CLOEXEC))) return errno_text("open(/dev/fuse)", errno);
  if (!can_hand_over_sync_calls())
    return "seccomp gives clew no listener here, so sync() would save nothing; use --cluster sim";
  return "";
}

FuseDisk::FuseDisk(const fs::path& behind, const fs::path& mountpoint, const fs::path& log)
    : mountpoint_(mountpoint), log_(log) {
  auto [control, their_control] = make_sockets();
  auto [bell, their_bell] = make_sockets();
  control_ = std::move(control);
  bell_ = std::move(bell);
  const Fd err(::open(log.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644));
  SpawnOptions options;
  options.argv = {program().string(), behind.string(), mountpoint.string()};
  options.env = server_environment({});
  options.in = their_bell.get();
  options.out = their_control.get();
  options.err = err.get();
  server_ = std::make_unique<Process>(options);
  if (receive() != "ready")
    throw EnvironmentError("no disk could be made at " + mountpoint.string() + "; see " +
                           log.string());
}

FuseDisk::~FuseDisk() {
  end_watch();
  control_.reset();
  ::umount2(mountpoint_.c_str(), MNT_DETACH);
}

// After that nothing is asked any more: a late answer would be taken for that of
// the next request.
void FuseDisk::fail() {
  control_.reset();
  const bool ended = server_->await(Life::gone, Clock::now() + death_patience);
  throw EnvironmentError("the disk at " + mountpoint_.string() + " is gone: its server " +
                         (ended ? server_->status().ending : "does not respond") + "; see " +
                         log_.string());
}

std::string FuseDisk::receive() {
  pollfd entry{.fd = control_.get(), .events = POLLIN, .revents = 0};
  std::array<char, 1024> buffer{};
  ssize_t got = -1;
  if (::poll(&entry, 1, patience_ms) == 1)
    got = ::recv(control_.get(), buffer.data(), buffer.size(), 0);
  if (got <= 0) fail();
  return {buffer.data(), static_cast<std::size_t>(got)};
}

std::string FuseDisk::ask(const std::string& request) {
  const std::lock_guard lock(mutex_);
  if (!control_) fail();
  ::send(control_.get(), request.data(), request.size(), MSG_NOSIGNAL);
  std::string answer = receive();
  if (!answer.starts_with("ok")) throw HarnessError("a disk responded '" + answer + "'");
  return answer;
}

std::shared_ptr<const Process> FuseDisk::spawn(SpawnOptions options) {
  ask("evict");
  std::unique_lock lock(mutex_);
  const Fd control(::fcntl(control_.get(), F_DUPFD_CLOEXEC, 3));
  lock.unlock();
  options.sync_calls_to = control.get();
  return std::make_shared<const Process>(options);
}

std::string FuseDisk::next_fsync() {
  pollfd entry{.fd = bell_.get(), .events = POLLIN, .revents = 0};
  if (::poll(&entry, 1, bell_poll_ms) != 1) return {};
  std::array<char, 8192> buffer{};
  const ssize_t got = ::recv(bell_.get(), buffer.data(), buffer.size(), 0);
  if (got <= 0) throw EnvironmentError("the disk at " + mountpoint_.string() + " is gone");
  return {buffer.data(), static_cast<std::size_t>(got)};
}

void FuseDisk::resume_fsync(const std::string& number) {
  ::send(bell_.get(), number.data(), number.size(), MSG_NOSIGNAL);
}

}  // namespace clew
