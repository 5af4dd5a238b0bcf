#include "harness/sim/kernel/node_disk.h"

#include "harness/error.h"
#include "harness/sim/containers.h"
#include "harness/sim/file_view.h"
#include "harness/sim/intercept/memory_map.h"
#include "harness/sim/kernel/kernel.h"
#include "harness/sim/plain_view.h"
#include "harness/util/check.h"

namespace clew::sim {
namespace {

namespace fs = std::filesystem;

constexpr Nanos longest_announcement = std::chrono::seconds(2);
constexpr Nanos flush_check_interval = std::chrono::milliseconds(100);

}  // namespace

Nanos fsync_time(Kernel& kernel, int node) {
  const std::int64_t least = kernel.world.fsync_latency.count();
  return Nanos(kernel.node(node).rng.between(least, 2 * least));
}

NodeDisk::NodeDisk(Kernel& kernel, int node)
    : kernel_(kernel),
      node_(node),
      folder_(node_folder(node) / "data"),
      model_(disk_folder(node), [&timers = kernel.timers] { return Deadline(timers.now()); }),
      flusher_(kernel.timers, [this] { flush_if_due(); }) {
  struct stat found {};
  if (!status_of(folder_, found)) throw EnvironmentError(errno_text("stat()", errno));
  device_ = found.st_dev;
  flusher_.start(kernel.timers.now(), flush_check_interval);
}

std::optional<std::string> NodeDisk::relative(const std::string& path, bool follows_link) const {
  const fs::path whole = path.substr(0, path.find_last_not_of('/') + 1);
  std::error_code error;
  fs::path real = follows_link ? fs::canonical(whole, error) : fs::path();
  if (real.empty()) real = fs::canonical(whole.parent_path(), error) / whole.filename();
  real = path_behind_mounts(real);
  const std::string prefix = folder_.string() + "/";
  if (error || !real.string().starts_with(prefix)) return std::nullopt;
  return real.string().substr(prefix.size());
}

std::string NodeDisk::path_of(int fd) const {
  return relative("/proc/self/fd/" + std::to_string(fd), true).value_or("");
}

bool NodeDisk::holds(Call& call, const char* operation, const std::string& path) {
  if (!call.is_held) {
    if (only_fsyncs_ || call.process.is_harness) return false;
    call.deadline = kernel_.timers.now() + longest_announcement;
    held_.insert(call.thread.id);
    announcements_.push_back({call.thread.id, path, operation});
    bell_->add(1);
  }
  call.is_held = held_.contains(call.thread.id) && kernel_.timers.now() < call.deadline;
  if (call.is_held) {
    call.wake_on(waiters_);
  } else {
    call.deadline = forever;
  }
  return call.is_held;
}

bool NodeDisk::holds(Call& call, const char* operation, int fd) {
  return holds(call, operation, only_fsyncs_ || call.is_held ? "" : path_of(fd));
}

Answer NodeDisk::sync(Call& call, int fd, bool data_only, FileRange range) {
  CLEW_CHECK(call.process.node == node_);
  if (const auto result = try_sync(call.thread.id, fd, data_only, range, call.deadline))
    return *result;
  call.wake_on(waiters_);
  return Answer::Kind::wait;
}

std::optional<int> NodeDisk::try_sync(Tid request, int fd, bool data_only, FileRange range,
                                      Nanos& next_try) {
  const auto [it, is_new] = fsyncs_.try_emplace(request);
  if (is_new) it->second = begin_fsync(request, fd);
  next_try = end_of(it->second);
  if (kernel_.timers.now() < next_try) return std::nullopt;
  const std::string path = std::move(fsyncs_.extract(it).mapped().path);
  return fd < 0 ? model_.sync_all({}) : model_.sync(fd, {}, data_only, path, range);
}

void NodeDisk::watch_map(int fd) {
  has_maps_ = true;
  model_.watch_map(fd);
  note_errors_in_maps();
}

void NodeDisk::forget_unmapped_files() {
  if (!model_.watches_maps()) return;
  std::set<ino_t> mapped;
  for (const Process* process : kernel_.processes.all_that(
           [&](const Process& it) { return it.node == node_ && !it.threads.empty(); }))
    for (const Mapping& mapping : memory_map(process->threads.front()->id))
      if (mapping.is_shared && device_of(mapping.device, mapping.path) == device_)
        mapped.insert(mapping.inode);
  model_.watch_only(mapped);
}

// Loads and stores never fail here. On Linux they would raise SIGBUS, or the next msync would fail.
void NodeDisk::note_errors_in_maps() {
  if (has_maps_ && (rules_.read_error > 0 || rules_.rotten_read > 0 ||
                    (model_.watches_maps() && (rules_.write_error > 0 || rules_.full))))
    kernel_.unmodelled.note(node_, "disk errors in a memory map");
}

NodeDisk::Fsync NodeDisk::begin_fsync(Tid owner, int fd) {
  Fsync fsync;
  if (fd >= 0 && (bell_ || !rules_.slow_files.empty())) fsync.path = path_of(fd);
  if (bell_) {
    fsync.announced_until = kernel_.timers.now() + longest_announcement;
    announcements_.push_back({owner, fsync.path});
    bell_->add(1);
  }
  return fsync;
}

Nanos NodeDisk::end_of(Fsync& fsync) {
  const Nanos now = kernel_.timers.now();
  if (now < fsync.announced_until) return fsync.announced_until;
  if (!fsync.end) {
    const bool is_slow =
        rules_.slow_fsync > Nanos{0} && fsync.path.find(rules_.slow_files) != std::string::npos;
    fsync.end = now + fsync_time(kernel_, node_) + rules_.slow_fsync * is_slow;
    slowed_ += is_slow ? 1 : 0;
    hung_ += rules_.hanging_fsync ? 1 : 0;
  }
  return rules_.hanging_fsync ? forever : std::max(*fsync.end, held_until_);
}

void NodeDisk::flush_if_due() {
  const Nanos now = kernel_.timers.now();
  if (rules_.flush_every == Nanos{0} || now < flushed_ + rules_.flush_every || now < held_until_ ||
      rules_.hanging_fsync)
    return;
  flushed_ = now;
  forget_unmapped_files();
  model_.flush();
}

void NodeDisk::set(const DiskRules& rules) {
  DiskRules without_waits = rules_ = rules;
  without_waits.slow_fsync = {};
  without_waits.hanging_fsync = false;
  model_.set(without_waits);
  note_errors_in_maps();
  waiters_.wake_all();
}

DiskCounts NodeDisk::counts() {
  std::erase_if(fsyncs_,
                [&](const auto& it) { return it.first > 0 && !kernel_.scheduler.find(it.first); });
  model_.find_mapped_writes();
  DiskCounts counts = model_.counts();
  counts.slowed = slowed_;
  counts.hung = hung_;
  counts.waiting_fsyncs = fsyncs_.size();
  return counts;
}

void NodeDisk::hold_fsyncs(Nanos at_most) {
  held_until_ = kernel_.timers.now() + at_most;
  waiters_.wake_all();
}

DiskCounts NodeDisk::lose(double kept, std::uint64_t seed) {
  DiskCounts lost = model_.lose(kept, seed);
  hold_fsyncs({});
  return lost;
}

void NodeDisk::announce_to(std::shared_ptr<EventCounter> bell, bool only_fsyncs) {
  only_fsyncs_ = only_fsyncs || !bell;
  held_.clear();
  bell_ = std::move(bell);
  announcements_.clear();
  for (auto& [thread, fsync] : fsyncs_) fsync.announced_until = {};
  waiters_.wake_all();
}

std::optional<NodeDisk::Announcement> NodeDisk::take_announcement() {
  if (announcements_.empty()) return std::nullopt;
  Announcement first = std::move(announcements_.front());
  announcements_.erase(announcements_.begin());
  return first;
}

void NodeDisk::resume(Tid thread) {
  held_.erase(thread);
  if (const auto fsync = fsyncs_.find(thread); fsync != fsyncs_.end())
    fsync->second.announced_until = {};
  waiters_.wake_all();
}

}  // namespace clew::sim
