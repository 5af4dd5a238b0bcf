#include "harness/sim/kernel/inotify.h"

#include <algorithm>
#include <array>
#include <cstring>

#include "harness/error.h"
#include "harness/sim/folders.h"
#include "harness/sim/kernel/kernel.h"
#include "harness/sim/plain_view.h"

namespace clew::sim {
namespace {

constexpr std::size_t most_queued_events = 16384;
// The supervisor opens files where the guest would not.
constexpr std::uint32_t side_effects = IN_OPEN | IN_CLOSE | IN_ACCESS | IN_ATTRIB;
constexpr std::uint32_t only_a_new_watch = 0x1000'0000;  // IN_MASK_CREATE, which glibc 2.28 lacks.

}  // namespace

Inotify::Inotify(Kernel& kernel, int node, int flags)
    : OpenFile(O_RDONLY | (flags & O_NONBLOCK)),
      kernel_(kernel),
      real_(::inotify_init1(IN_NONBLOCK | IN_CLOEXEC)) {
  if (!real_)
    throw EnvironmentError(errno_text("inotify_init1()", errno) +
                           "; raise fs.inotify.max_user_instances");
  removals_ =
      ::inotify_add_watch(real_.get(), (disk_folder(node) / "removed").c_str(), IN_MOVED_TO);
  kernel_.inotifies.push_back(this);
}

Inotify::~Inotify() { std::erase(kernel_.inotifies, this); }

int Inotify::add_watch(const std::string& path, std::uint32_t mask) {
  if (mask == 0 || ((mask & IN_MASK_ADD) != 0 && (mask & only_a_new_watch) != 0)) return -EINVAL;
  struct stat status {};
  if (!status_of(path, status, (mask & IN_DONT_FOLLOW) == 0)) return -errno;
  if ((mask & IN_ONLYDIR) != 0 && !S_ISDIR(status.st_mode)) return -ENOTDIR;
  const auto known = std::ranges::find_if(watches_, [&](const auto& it) {
    return it.second.device == status.st_dev && it.second.inode == status.st_ino;
  });
  const bool is_new = known == watches_.end();
  if (!is_new && (mask & only_a_new_watch) != 0) return -EEXIST;
  if (!is_new && (mask & IN_MASK_ADD) != 0) mask |= known->second.mask;
  Watch watch{status.st_dev, status.st_ino, -1, mask};
  if (kernel_.host_files.is_from_this_run(status)) {
    watch.real = ::inotify_add_watch(
        real_.get(), path.c_str(),
        (mask & (IN_ALL_EVENTS | IN_DONT_FOLLOW | IN_EXCL_UNLINK)) | IN_MOVED_FROM | IN_MOVE_SELF);
    if (watch.real < 0) return -errno;
  }
  const int number = is_new ? ++last_watch_ : known->first;
  watches_[number] = watch;
  return number;
}

int Inotify::remove_watch(int number) {
  const auto watch = watches_.extract(number);
  if (!watch) return -EINVAL;
  ::inotify_rm_watch(real_.get(), watch.mapped().real);
  enqueue({number, IN_IGNORED});
  return 0;
}

std::vector<Inotify::Event> Inotify::real_events() const {
  std::vector<Event> events;
  std::array<char, 4096> bytes;
  for (ssize_t got = 0; (got = ::read(real_.get(), bytes.data(), bytes.size())) > 0;)
    for (const char* at = bytes.data(); at < bytes.data() + got;) {
      const auto field = [&] {
        std::uint32_t value = 0;
        std::memcpy(&value, std::exchange(at, at + sizeof value), sizeof value);
        return value;
      };
      Event event{static_cast<int>(field()), field(), field()};
      const std::uint32_t size = field();
      event.name.assign(std::exchange(at, at + size), size);
      events.push_back(std::move(event));
    }
  return events;
}

// The disk model moves a file aside in place of removing it. Linux reports a move in this order:
// from where, to where, and to the file's own watch. A rename replaces its target without a word.
void Inotify::restore_removals(std::vector<Event>& events, bool is_renaming) const {
  for (std::size_t at = 0; at < events.size(); ++at) {
    if (events[at].watch != removals_) continue;
    if (at > 0 && events[at - 1].cookie == events[at].cookie) {
      events[at - 1].mask = is_renaming ? 0 : IN_DELETE | (events[at].mask & IN_ISDIR);
      events[at - 1].cookie = 0;
    }
    if (at + 1 < events.size() && (events[at + 1].mask & IN_MOVE_SELF) != 0)
      events[at + 1].mask = IN_DELETE_SELF;
  }
}

void Inotify::collect(Cause cause) {
  if (watches_.empty()) return;
  std::vector<Event> events = real_events();
  if (removals_ >= 0) restore_removals(events, cause == Cause::supervisor_renaming);
  for (Event& event : events) {
    if (cause != Cause::guest && (event.mask & side_effects) != 0) continue;
    if ((event.mask & IN_Q_OVERFLOW) != 0) {
      enqueue(std::move(event));
      continue;
    }
    const auto watch =
        std::ranges::find(watches_, event.watch, [](const auto& it) { return it.second.real; });
    if (watch != watches_.end()) report(watch->first, std::move(event));
  }
}

void Inotify::report(int number, Event event) {
  const std::uint32_t mask = watches_.at(number).mask;
  const bool is_wanted = (event.mask & mask & IN_ALL_EVENTS) != 0;
  const bool is_last =
      (event.mask & (IN_IGNORED | IN_DELETE_SELF)) != 0 || (is_wanted && (mask & IN_ONESHOT) != 0);
  if (event.cookie != 0) {  // The real ones count the renames of the whole host.
    if (std::exchange(real_cookie_, event.cookie) != event.cookie) ++cookie_;
    event.cookie = cookie_;
  }
  event.watch = number;
  if (is_wanted) enqueue(std::move(event));
  if (is_last) remove_watch(number);
}

void Inotify::enqueue(Event event) {
  if (events_.size() >= most_queued_events) event = {-1, IN_Q_OVERFLOW};
  if (!events_.empty() && events_.back() == event) return;
  events_.push_back(std::move(event));
  notify(EPOLLIN | EPOLLRDNORM);
}

long Inotify::readable_bytes() const {
  std::size_t size = 0;
  for (const Event& event : events_) size += sizeof(inotify_event) + event.name.size();
  return static_cast<long>(size);
}

Answer Inotify::read(Call& call, const Buffers& to) {
  if (events_.empty()) return would_block(call);
  std::string bytes;
  for (; !events_.empty(); events_.pop_front()) {
    const Event& event = events_.front();
    const std::array header{static_cast<std::uint32_t>(event.watch), event.mask, event.cookie,
                            static_cast<std::uint32_t>(event.name.size())};
    if (bytes.size() + sizeof header + event.name.size() > size_of(to)) break;
    bytes.append(reinterpret_cast<const char*>(header.data()), sizeof header).append(event.name);
  }
  call.scatter(to, 0, bytes);
  return bytes.empty() ? Answer(-EINVAL) : bytes.size();
}

}  // namespace clew::sim
