#include "harness/node/disk/crash_sampler.h"

#include <algorithm>
#include <iomanip>
#include <iterator>
#include <sstream>

namespace clew {
namespace {

constexpr std::size_t most_samples = 32, longest_moment = 300;
constexpr std::uintmax_t reserved_bytes = 128U << 20U;
// Some damage lasts, and shows at any later moment.
constexpr Nanos longest_gap = std::chrono::milliseconds(500);

std::string fsync_of(const std::string& path) {
  return "an fsync of " + (path.empty() ? "the data folder or a removed file" : path);
}

}  // namespace

void CrashSampler::before_fsync(int fd, const std::string& path) {
  const off_t sectors = on_ ? disk_.unsynced_sector_writes(fd) : 0;
  if (sectors < 2) return;  // Nothing can tear.
  const std::lock_guard lock(mutex_);
  const bool is_long = sectors > 4;
  offer("during " + fsync_of(path), is_long ? 0.8 : 0.5,
        points_.see_fsync(is_long ? "long tear" : "short tear", path, Clock::now()));
}

void CrashSampler::after_fsync(const std::string& path) {
  if (!on_) return;
  const std::lock_guard lock(mutex_);
  offer("after " + fsync_of(path), 0, points_.see_fsync("after", path, Clock::now()));
}

void CrashSampler::after_landmark(const std::string& operation, bool major) {
  if (!on_) return;
  const std::lock_guard lock(mutex_);
  offer("after " + operation, 1, points_.see_landmark(operation, major, Clock::now()));
}

void CrashSampler::make_room() {
  std::error_code ignored;
  if (!on_ || std::filesystem::space(disk_.real(""), ignored).available >= reserved_bytes) return;
  const std::lock_guard lock(mutex_);
  samples_.clear();
  chosen_ = {};
  trouble_ = "a node's disk is nearly full";
}

void CrashSampler::offer(const std::string& moment, double kept,
                         CrashPoints::Features features) try {
  const Deadline now = Clock::now();
  if (now < last_sample_ + longest_gap && !rng_.chance(2.0 / points_.times_seen(features))) return;
  last_sample_ = now;
  if (samples_.size() == most_samples) {
    sort_by_worth();
    if (points_.worth(features) <= points_.worth(samples_.back().features)) return;
    samples_.pop_back();
  }
  samples_.push_back({disk_.take_image(), std::move(features), moment.substr(0, longest_moment),
                      now, kept, rng_.next(), disk_.counts().synced_files});
} catch (const std::exception& e) { trouble_ = e.what(); }

void CrashSampler::sort_by_worth() {
  std::ranges::sort(samples_, std::greater(),
                    [this](const Sample& it) { return points_.worth(it.features); });
}

std::string CrashSampler::choose() {
  if (samples_.empty()) return "ok";
  sort_by_worth();
  chosen_ = std::move(samples_.front());
  samples_.erase(samples_.begin());
  std::ostringstream out;
  out << "ok " << Nanos(chosen_.at.time_since_epoch()).count() << ' ' << chosen_.kept << ' '
      << chosen_.synced_files << ' ' << std::quoted(chosen_.moment);
  for (const std::uint16_t feature : chosen_.features) out << ' ' << feature;
  return out.str();
}

std::string CrashSampler::state_of_writing() try {
  if (!writing_.valid()) return trouble_;
  if (writing_.wait_for(Nanos{0}) != std::future_status::ready) return "busy";
  writing_.get();
  return "done";
} catch (const std::exception& e) { return e.what(); }

std::string CrashSampler::respond(std::istream& request) {
  const std::lock_guard lock(mutex_);
  std::string verb, folder;
  request >> verb;
  if (verb == "choose") return choose();
  if (verb == "written") return "ok " + state_of_writing();
  if (verb == "best") {
    sort_by_worth();
    std::ostringstream out;
    out << "ok " << (samples_.empty() ? 0 : points_.worth(samples_[0].features)) << ' ' << trouble_;
    return out.str();
  }
  if (std::uint64_t seed = 0; verb == "sample" && request >> seed) {
    rng_ = Rng(seed);
    on_ = true;
  } else if (verb == "stop") {
    on_ = false;
    samples_.clear();
    chosen_ = {};
  } else if (verb == "tested") {
    points_.count_as_tested(
        CrashPoints::Features(std::istream_iterator<std::uint16_t>(request), {}));
  } else if (verb == "write" && !writing_.valid() && request >> std::quoted(folder)) {
    if (!chosen_.image) return "ok";
    // On a thread of its own: the next request may be a power loss.
    writing_ = std::async(std::launch::async, [this, sample = chosen_, folder] {
      disk_.write_image(*sample.image, sample.kept, sample.seed, folder);
    });
  } else {
    return "not understood: " + verb;
  }
  return "ok";
}

}  // namespace clew
