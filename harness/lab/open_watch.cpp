#include "harness/lab/open_watch.h"

#include <poll.h>
#include <sys/inotify.h>

namespace clew {

OpenWatch::OpenWatch(const std::filesystem::path& folder) : events_(::inotify_init1(IN_CLOEXEC)) {
  for (const auto& entry : std::filesystem::recursive_directory_iterator(folder)) {
    if (!entry.is_regular_file()) continue;
    has_files_ = true;
    ::inotify_add_watch(events_.get(), entry.path().c_str(), IN_OPEN | IN_ONESHOT);
  }
}

bool OpenWatch::all_unopened() const {
  pollfd waiting{.fd = events_.get(), .events = POLLIN, .revents = 0};
  return has_files_ && ::poll(&waiting, 1, 0) != 1;
}

}  // namespace clew
