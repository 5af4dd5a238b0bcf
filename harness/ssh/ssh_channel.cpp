#include "harness/ssh/ssh_channel.h"

#include <libssh/libssh.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <mutex>
#include <string_view>
#include <thread>

#include "harness/error.h"
#include "harness/io/atomic_file.h"
#include "harness/io/sha256.h"
#include "harness/ssh/agent/calls.h"
#include "harness/ssh/ssh_login.h"
#include "harness/util/text.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

constexpr auto ending_patience = std::chrono::seconds(10);
constexpr auto last_words_patience = std::chrono::seconds(3);
constexpr std::size_t most_chatter = std::size_t{1} << 16;  // Of login scripts, before the agent.
constexpr const char* ready_words = "clew-ready ";

// Both words and numbers are of the shell script below.
enum Exit : std::uint8_t { no_folder = 81, no_room = 82, not_executed = 83, other_hash = 84 };

// Run by whatever the login shell is. The agent comes as the script's input, size and hash before
// it. Where it cannot be started nothing of it stays.
constexpr const char* bootstrap_script =
    R"sh(exec sh -c 'd=$(mktemp -d "FOLDER/clew.XXXXXXXXXX") || exit 81
trap "rm -rf $d" EXIT; trap "exit 1" HUP INT TERM
echo "clew-ready $(uname -m)"; read -r n h
head -c $n >$d/agent && [ $(wc -c <$d/agent) = $n ] || exit 82
! command -v sha256sum >/dev/null || sha256sum <$d/agent | grep -q ^$h || exit 84
chmod 700 $d/agent; $d/agent 2>/dev/null; [ $? = 254 ] || exit 83
s=; [ SUDO = no ] || [ $(id -u) = 0 ] || { sudo -n true 2>/dev/null && s="sudo -n"; }
trap - EXIT; exec $s $d/agent $d "$SSH_CONNECTION"')sh";

std::string bootstrap(const SshAccess& access) {
  std::string script = bootstrap_script;
  script.replace(script.find("FOLDER"), 6, access.folder);
  return script.replace(script.find("SUDO"), 4, access.sudo ? "yes" : "no");
}

// Beside this program, or a few folders above it, as in a build tree; that of another processor has
// its name behind it.
std::string agent_program(const std::string& machine) {
  utsname ours{};
  ::uname(&ours);
  const std::string name = machine == ours.machine ? "clew-agent" : "clew-agent-" + machine;
  std::error_code error;
  const fs::path here = fs::read_symlink("/proc/self/exe", error).parent_path();
  fs::path folder = here;
  for (int up = 0; up < 4; ++up, folder = folder.parent_path())
    if (fs::exists(folder / name)) return read_file(folder / name);
  throw EnvironmentError("its processor is " + machine + ", and there is no " +
                         (here / name).string() + " yet; docs/guides/ssh.md says how to build it");
}

// libssh writes to sockets whose other end may be gone. Of the calling thread.
void no_pipe_signals() {
  sigset_t pipe;
  sigemptyset(&pipe);
  sigaddset(&pipe, SIGPIPE);
  ::pthread_sigmask(SIG_BLOCK, &pipe, nullptr);
}

// Waits for it; -1 if there is none. libssh 0.11 deprecates the older call.
int exit_status_of(ssh_channel channel) {
#if LIBSSH_VERSION_INT >= SSH_VERSION_INT(0, 11, 0)
  std::uint32_t code = 0;
  if (ssh_channel_get_exit_state(channel, &code, nullptr, nullptr) != SSH_OK) return -1;
  return static_cast<int>(code);
#else
  return ssh_channel_get_exit_status(channel);
#endif
}

std::string last_line(std::string text) {
  while (!text.empty() && (text.back() == '\n' || text.back() == '\r')) text.pop_back();
  return text.substr(text.rfind('\n') + 1);
}

}  // namespace

struct SshChannel::State {
  std::string node;
  SshSession login;
  ssh_session session = nullptr;  // Of `login`.
  ssh_channel channel = nullptr;
  Fd ours, theirs;      // A pair: `theirs` is for the AgentLink.
  std::string chatter;  // What came and was not looked at yet.
  std::string errors;
  mutable std::mutex mutex;  // Guards the next one.
  std::string trouble;
  std::jthread pump;

  ~State() {
    if (channel != nullptr) ssh_channel_free(channel);
  }

  [[noreturn]] void fail(const std::string& why) const {
    throw EnvironmentError(node + ": " + why);
  }

  // False when nothing more will come.
  bool read_errors() {
    std::array<char, 4096> buffer;
    int got = 0;
    while ((got = ssh_channel_read_nonblocking(channel, buffer.data(), buffer.size(), 1)) > 0)
      if (errors.size() < most_chatter) errors.append(buffer.data(), static_cast<std::size_t>(got));
    return got != SSH_ERROR;
  }

  // What stands behind `words` on their line; all before that is a login script's.
  std::string await_line(std::string_view words, const SshAccess& access, Deadline deadline) {
    std::array<char, 4096> buffer;
    while (true) {
      const std::size_t at = chatter.find(words);
      const std::size_t end = at == std::string::npos ? at : chatter.find('\n', at);
      if (end != std::string::npos) {
        std::string rest = chatter.substr(at + words.size(), end - at - words.size());
        chatter.erase(0, end + 1);
        return rest;
      }
      if (chatter.size() > most_chatter) fail("its login script does not stop printing");
      if (left(deadline) == Nanos{0})
        fail("its shell started nothing in time" +
             (chatter.empty() ? "" : "; it printed: " + last_line(chatter)));
      const int got = ssh_channel_read_timeout(channel, buffer.data(), buffer.size(), 0, 100);
      if (got > 0) chatter.append(buffer.data(), static_cast<std::size_t>(got));
      if (!read_errors() || got == SSH_ERROR || (got <= 0 && ssh_channel_is_eof(channel) != 0))
        explain_end(access);
    }
  }

  // With all that was still on its way: what it complained of, and its exit code.
  [[noreturn]] void explain_end(const SshAccess& access) {
    read_to_end(Clock::now() + last_words_patience);
    const std::string said = last_line(errors.empty() ? chatter : errors);
    const std::string tail = said.empty() ? "" : ": " + said;
    switch (exit_status_of(channel)) {
      case Exit::no_folder: fail("no folder can be made in " + access.folder + tail);
      case Exit::no_room: fail("the agent could not be written to " + access.folder + tail);
      case Exit::not_executed:
        fail("programs in " + access.folder +
             " cannot be executed; name another by --remote-folder");
      case Exit::other_hash: fail("the agent arrived with another hash, and was not started");
      default: fail("its shell ended before the agent had started" + tail);
    }
  }

  void send(std::string_view bytes, const SshAccess& access) {
    while (!bytes.empty()) {
      const auto piece = static_cast<std::uint32_t>(std::min<std::size_t>(bytes.size(), 1 << 15));
      const int put = ssh_channel_write(channel, bytes.data(), piece);
      if (put <= 0) explain_end(access);
      bytes.remove_prefix(static_cast<std::size_t>(put));
    }
  }

  std::string agent_for(const std::string& machine) const try {
    return agent_program(machine);
  } catch (const EnvironmentError& e) { fail(e.what()); }

  void set_trouble(const std::string& why) {
    const std::lock_guard lock(mutex);
    if (trouble.empty()) trouble = why;
  }

  // From the node to us. -1: its output has ended; else whether there was something.
  int forward_in() {
    std::array<char, 1 << 16> buffer;
    const int got = ssh_channel_read_nonblocking(channel, buffer.data(), buffer.size(), 0);
    if (got > 0) {
      std::string_view rest(buffer.data(), static_cast<std::size_t>(got));
      while (!rest.empty()) {
        const ssize_t put = ::send(ours.get(), rest.data(), rest.size(), MSG_NOSIGNAL);
        if (put <= 0 && errno != EINTR) return 0;  // Nobody wants it any more.
        rest.remove_prefix(static_cast<std::size_t>(std::max<ssize_t>(put, 0)));
      }
      return 1;
    }
    read_errors();
    if (got == SSH_ERROR || ssh_channel_is_eof(channel) != 0 || ssh_is_connected(session) == 0) {
      const std::string said = last_line(errors);
      set_trouble(!said.empty()      ? said
                  : got == SSH_ERROR ? std::string(ssh_get_error(session))
                                     : "its agent ended");
      return -1;
    }
    return 0;
  }
  int forward_out() {
    std::array<char, 1 << 15> buffer;
    const ssize_t got = ::recv(ours.get(), buffer.data(), buffer.size(), MSG_DONTWAIT);
    if (got < 0) return errno == EAGAIN || errno == EINTR ? 0 : -1;
    if (got == 0) return -1;
    for (std::size_t sent = 0; sent < static_cast<std::size_t>(got);) {
      const int put =
          ssh_channel_write(channel, buffer.data() + sent,
                            static_cast<std::uint32_t>(static_cast<std::size_t>(got) - sent));
      if (put <= 0) {
        set_trouble(ssh_get_error(session));
        return -1;
      }
      sent += static_cast<std::size_t>(put);
    }
    return 1;
  }

  // A session belongs to one thread: this one, from now on.
  void forward() {
    no_pipe_signals();
    bool open = true;  // There may be calls, and answers.
    while (open) {
      const int in = forward_in();
      const int out = in < 0 ? -1 : forward_out();
      open = out >= 0;
      if (in > 0 || out != 0) continue;  // libssh may have read more than it gave.
      std::array<pollfd, 2> waiting{pollfd{ssh_get_fd(session), POLLIN, 0},
                                    pollfd{ours.get(), POLLIN, 0}};
      ::poll(waiting.data(), waiting.size(), 100);
    }
    ssh_channel_send_eof(channel);
    ::shutdown(ours.get(), SHUT_RDWR);
    await_end();
  }

  void read_to_end(Deadline deadline) {
    std::array<char, 4096> rest;
    while (left(deadline) > Nanos{0} && read_errors() && ssh_channel_is_eof(channel) == 0 &&
           ssh_is_connected(session) != 0)
      if (ssh_channel_read_timeout(channel, rest.data(), rest.size(), 0, 50) < 0) return;
  }

  // The agent clears away before it ends, and only then there is an exit code; libssh waits for it,
  // but no longer than for any answer.
  void await_end() {
    read_to_end(Clock::now() + ending_patience);
    if (ssh_is_connected(session) != 0) exit_status_of(channel);
  }
};

SshChannel::SshChannel(const SshNode& node, const SshAccess& access, Deadline deadline)
    : state_(std::make_unique<State>()) {
  no_pipe_signals();
  State& state = *state_;
  state.node = node.name;
  state.login = log_in(node, access, deadline);
  state.session = state.login.session.get();
  state.channel = ssh_channel_new(state.session);
  if (state.channel == nullptr || ssh_channel_open_session(state.channel) != SSH_OK)
    state.fail("its sshd opens no session (MaxSessions?): " +
               std::string(ssh_get_error(state.session)));
  if (ssh_channel_request_exec(state.channel, bootstrap(access).c_str()) != SSH_OK)
    state.fail("its sshd executes nothing: " + std::string(ssh_get_error(state.session)));
  const std::string agent = state.agent_for(state.await_line(ready_words, access, deadline));
  state.send(std::to_string(agent.size()) + " " + to_hex(sha256(agent)) + "\n" + agent, access);
  const std::string protocol = state.await_line(agent_greeting, access, deadline);
  if (protocol != std::to_string(agent_protocol))
    state.fail("its agent uses protocol " + protocol + ", not " + std::to_string(agent_protocol));
  int ends[2];
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0)
    throw HarnessError(errno_text("socketpair()", errno));
  state.ours = Fd(ends[0]);
  state.theirs = Fd(ends[1]);
  state.pump = std::jthread([&state] { state.forward(); });
}

SshChannel::~SshChannel() {
  state_->theirs.reset();
  if (state_->pump.joinable()) state_->pump.join();
}

Fd SshChannel::take_end() { return std::move(state_->theirs); }

std::string SshChannel::trouble() const {
  const std::lock_guard lock(state_->mutex);
  return state_->trouble;
}

}  // namespace clew
