#include "harness/node/disk/sync_calls.h"

#include <poll.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstddef>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iomanip>
#include <sstream>
#include <thread>

#include "harness/node/descriptor_message.h"

namespace clew {
namespace {

// SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV of Linux 5.19: like a real sync, only a kill interrupts
// it.
constexpr unsigned long wait_killable = 1UL << 5U;

// As /proc/PID/mountinfo writes it.
std::string escaped_mount_path(const std::string& path) {
  std::ostringstream text;
  for (const char letter : path)
    if (std::string_view(" \t\n\\").find(letter) == std::string_view::npos) {
      text << letter;
    } else {
      text << '\\' << std::oct << std::setw(3) << std::setfill('0') << int{letter};
    }
  return text.str();
}

// A container has parts of the disk mounted at other paths.
bool is_on_device_of(const std::string& descriptor_info, const std::string& mountpoint) {
  std::ifstream info(descriptor_info), mounts("/proc/self/mountinfo");
  std::string mount, its_device, our_device;
  for (std::string word; info >> word;)
    if (word == "mnt_id:") info >> mount;
  const std::string ours = escaped_mount_path(mountpoint);
  for (std::string id, parent, device, root, path, rest;
       mounts >> id >> parent >> device >> root >> path && std::getline(mounts, rest);) {
    if (id == mount) its_device = device;
    if (path == ours) our_device = device;
  }
  return !its_device.empty() && its_device == our_device;
}

// By /proc alone: a process that waits for its own mount can never exit.
bool concerns_mount(const seccomp_notif& call, const std::string& mountpoint) {
  if (call.data.nr == SYS_sync) return true;
  const std::string process = "/proc/" + std::to_string(call.pid),
                    fd = std::to_string(static_cast<int>(call.data.args[0]));
  std::error_code closed;
  const std::string file = std::filesystem::read_symlink(process + "/fd/" + fd, closed);
  return (file + "/").starts_with(mountpoint + "/") ||
         is_on_device_of(process + "/fdinfo/" + fd, mountpoint);
}

}  // namespace

bool hand_over_sync_calls(int socket) {
  std::array<sock_filter, 7> steps{{
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, arch)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, own_audit_arch, 0, 3),
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_syncfs, 2, 0),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_sync, 1, 0),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF),
  }};
  return hand_over_calls(steps, socket);
}

// A filter binds only the thread that installs it.
bool can_hand_over_sync_calls() {
  bool can = false;
  std::thread([&] {
    can = ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 && hand_over_sync_calls(-1);
  }).join();
  return can;
}

bool hand_over_calls(std::span<const sock_filter> filter, int socket) {
  const sock_fprog program{static_cast<unsigned short>(filter.size()),
                           const_cast<sock_filter*>(filter.data())};
  const auto install = [&](unsigned long more) {
    // The filter is no sandbox, so the server need not be slowed down like one.
    const unsigned long flags = SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_SPEC_ALLOW;
    return static_cast<int>(
        ::syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags | more, &program));
  };
  int listener = install(wait_killable);
  if (listener < 0) listener = install(0);
  if (listener < 0) return false;
  std::array<char, 1> word{'s'};
  DescriptorMessage message(word);
  message.attach(listener);
  ::sendmsg(socket, &message.header, MSG_NOSIGNAL);
  ::close(listener);
  return true;
}

bool forward_sync_call(int socket, const Fd& listener, seccomp_notif call) {
  DescriptorMessage message({reinterpret_cast<char*>(&call), sizeof call});
  message.attach(listener.get());
  return ::sendmsg(socket, &message.header, MSG_NOSIGNAL) > 0;
}

ssize_t receive_with_listener(int socket, std::span<char> buffer, Fd& listener) {
  DescriptorMessage message(buffer);
  const ssize_t got = ::recvmsg(socket, &message.header, MSG_CMSG_CLOEXEC);
  if (Fd attached = got > 0 ? message.take() : Fd()) listener = std::move(attached);
  return got;
}

void serve_sync_calls(const Fd& listener, const std::string& mountpoint, const SaveAll& save) {
  while (true) {
    pollfd waiting{.fd = listener.get(), .events = POLLIN, .revents = 0};
    if (::poll(&waiting, 1, -1) < 0 && errno == EINTR) continue;
    if ((waiting.revents & POLLIN) == 0) return;
    seccomp_notif call{};
    if (::ioctl(listener.get(), SECCOMP_IOCTL_NOTIF_RECV, &call) != 0) {
      if (errno == ENOENT || errno == EINTR) continue;  // The caller was interrupted.
      return;
    }
    serve_sync_call(listener, call, mountpoint, save);
  }
}

void serve_sync_call(const Fd& listener, const seccomp_notif& call, const std::string& mountpoint,
                     const SaveAll& save) {
  if (concerns_mount(call, mountpoint))
    save([&] { return ::ioctl(listener.get(), SECCOMP_IOCTL_NOTIF_ID_VALID, &call.id) != 0; });
  seccomp_notif_resp response{
      .id = call.id, .val = 0, .error = 0, .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE};
  ::ioctl(listener.get(), SECCOMP_IOCTL_NOTIF_SEND, &response);
}

}  // namespace clew
