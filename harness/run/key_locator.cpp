#include "harness/run/key_locator.h"

#include <algorithm>
#include <utility>

#include "harness/roles.h"
#include "harness/util/polling.h"

namespace clew {
namespace {

constexpr Nanos lookup_timeout = std::chrono::milliseconds(500);
constexpr Nanos lookup_pause = std::chrono::milliseconds(50);  // After a failure, or a spare key.
// A key may move between groups that both stay. That matters most if it then fails.
constexpr Nanos lookup_lifetime = std::chrono::seconds(60),
                lasting_failure = std::chrono::seconds(2);
constexpr std::size_t most_located_keys = 500'000, longest_key_queue = 1024, most_spare_keys = 4;
// If keys are hashed, so many tries miss a group about once in 100,000 times.
constexpr std::size_t tries_per_group = 12;

}  // namespace

KeyLocator::KeyLocator(Cluster& cluster, System& system, std::function<Nanos()> now,
                       std::function<void(const KeyGroup&)> on_found)
    : cluster_(cluster),
      system_(dynamic_cast<HasPrimary&>(system)),
      nodes_(leading_nodes(system, cluster)),
      now_(std::move(now)),
      on_found_(std::move(on_found)) {}

void KeyLocator::find_spare_keys(const std::vector<std::string>& groups,
                                 const std::stop_token& stop) {
  constexpr Nanos longest_search = std::chrono::seconds(20);
  const Deadline deadline = Clock::now() + longest_search;
  see_new_groups(groups);
  while (!stop.stop_requested() && Clock::now() < deadline && try_next_key()) {}
}

void KeyLocator::start() {
  thread_ = std::jthread([this](const std::stop_token& stop) { work(stop); });
}

std::string KeyLocator::see(const Op& completion, bool has_failed) {
  const Nanos now = completion.time;
  const std::lock_guard lock(mutex_);
  if (keys_.size() >= most_located_keys && !keys_.contains(completion.key)) return {};
  Key& key = keys_[completion.key];
  key.failing_since = has_failed ? std::min(key.failing_since, now) : Nanos::max();
  const bool is_suspect =
      has_failed && std::max(key.failing_since, key.asked) < now - lasting_failure;
  if ((key.layout != layout_ || key.asked < now - lookup_lifetime || is_suspect) &&
      !key.is_queued && queue_.size() < longest_key_queue) {
    key.is_queued = true;
    queue_.push_back(completion.key);
    has_work_.notify_one();
  }
  return key.group;
}

std::string KeyLocator::group_of(const std::string& key) const {
  const std::lock_guard lock(mutex_);
  const auto found = keys_.find(key);
  return found == keys_.end() ? "" : found->second.group;
}

std::optional<std::string> KeyLocator::take_spare_key(const std::string& group) {
  const std::lock_guard lock(mutex_);
  std::deque<std::string>& spare = spare_[group];
  if (spare.empty()) return std::nullopt;
  std::string name = std::move(spare.front());
  spare.pop_front();
  if (spare.empty()) want_spare_keys({group});
  Key& key = keys_[name] = {.asked = now_(), .layout = layout_};
  set_group(name, key, group);
  return name;
}

void KeyLocator::see_new_groups(const std::vector<std::string>& groups) {
  const std::lock_guard lock(mutex_);
  ++layout_;
  lacking_.clear();
  spare_.clear();
  for (const std::string& group : groups) spare_.try_emplace(group);
  want_spare_keys(groups);
}

void KeyLocator::want_spare_keys(const std::vector<std::string>& groups) {
  lacking_.insert(groups.begin(), groups.end());
  tries_left_ = tries_per_group * (spare_.size() + 2);
  has_work_.notify_one();
}

void KeyLocator::work(const std::stop_token& stop) {
  std::unique_lock lock(mutex_);
  const auto has_queue = [this] { return !queue_.empty(); };
  while (has_work_.wait(lock, stop, [&] { return has_queue() || !lacking_.empty(); }) &&
         !stop.stop_requested()) {
    const std::string key = has_queue() ? queue_.front() : "";
    if (has_queue()) queue_.pop_front();
    lock.unlock();
    if (key.empty())
      try_next_key();
    else
      locate(key);
    lock.lock();
    if (key.empty()) has_work_.wait_for(lock, stop, routine(lookup_pause), has_queue);
  }
}

void KeyLocator::locate(const std::string& name) {
  std::unique_lock lock(mutex_);
  const int layout = layout_;
  lock.unlock();
  const std::optional<std::string> group = ask(name);
  lock.lock();
  Key& key = keys_.at(name);
  key.is_queued = false;
  // To blame a group for a key that has left it would be a false alarm.
  if (group || key.layout != layout) set_group(name, key, group.value_or(""));
  if (!group) return;
  key.asked = now_();
  key.layout = layout;
}

// False if no group lacks a spare key.
bool KeyLocator::try_next_key() {
  std::unique_lock lock(mutex_);
  if (tries_left_ == 0) lacking_.clear();
  if (lacking_.empty()) return false;
  const int layout = layout_;
  lock.unlock();
  const std::string key = group_key_prefix + std::to_string(tried_keys_++);
  const std::optional<std::string> group = ask(key);
  lock.lock();
  if (layout != layout_) return true;
  --tries_left_;
  if (!group || group->empty()) return true;
  if (spare_[*group].size() < most_spare_keys) spare_[*group].push_back(key);
  lacking_.erase(*group);
  return true;
}

// It stays with a node for as long as that responds.
std::optional<std::string> KeyLocator::ask(const std::string& key) {
  std::optional<std::string> group;
  for (std::size_t tries = 0; tries < nodes_.size() && !group; ++tries) try {
      const Node& node = nodes_[via_ % nodes_.size()];
      if (cluster_.status(node).life == Life::running)
        group = system_.group_of(cluster_, node, key, Clock::now() + lookup_timeout);
      if (!group) ++via_;
    } catch (const std::exception&) { ++via_; }
  if (!group) std::this_thread::sleep_for(routine(lookup_pause));
  return group;
}

void KeyLocator::set_group(const std::string& name, Key& key, const std::string& group) {
  if (std::exchange(key.group, group) != group) on_found_({now_(), name, group});
}

}  // namespace clew
