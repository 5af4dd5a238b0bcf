#include "harness/run/bounded_stream.h"

#include <algorithm>
#include <array>
#include <mutex>
#include <string>
#include <unordered_set>
#include <vector>

#include "harness/records/key_kinds.h"

namespace clew {
namespace {

// A Bloom filter. A new key that it takes for a dropped one is not checked during the run; a
// dropped key is never taken for a new one, whose initial state would accuse a correct system.
class DroppedKeys {
 public:
  bool empty() const { return bits_.empty(); }
  void insert(const std::string& key) {
    bits_.resize(size);
    for (const std::size_t place : places_of(key)) bits_[place] = true;
  }
  bool may_contain(const std::string& key) const {
    return !empty() &&
           std::ranges::all_of(places_of(key), [this](std::size_t at) { return bits_[at]; });
  }

 private:
  static constexpr std::size_t size = std::size_t{1} << 26;
  static std::array<std::size_t, 2> places_of(const std::string& key) {
    const std::uint64_t hash = std::hash<std::string>()(key);
    return {hash % size, hash / size % size};
  }

  std::vector<bool> bits_;
};

class BoundedStream final : public Stream {
 public:
  BoundedStream(std::function<std::unique_ptr<Stream>()> make, std::size_t keys)
      : make_(std::move(make)), keys_(keys) {
    generations_.push_back({.stream = make_()});
  }

  void feed(const Op& op) override {
    Stream* stream = op.process < 0 ? nullptr : stream_of(op.key);
    if (stream == nullptr) return;
    stream->feed(op);
    if (!violation_) violation_ = stream->violation();
  }
  void finish() override {
    for (const Generation& each : generations_) {
      each.stream->finish();
      if (!violation_) violation_ = each.stream->violation();
    }
  }
  void stop() override {
    const std::lock_guard lock(mutex_);
    stopped_ = true;
    for (const Generation& each : generations_) each.stream->stop();
  }
  Outcome outcome() const override {
    Outcome worst = violation_         ? Outcome::invalid
                    : dropped_.empty() ? Outcome::valid
                                       : Outcome::unknown;
    for (const Generation& each : generations_) worst = std::max(worst, each.stream->outcome());
    return worst;
  }
  const std::optional<Violation>& violation() const override { return violation_; }
  std::uint64_t judged() const override {
    std::uint64_t sum = judged_by_dropped_;
    for (const Generation& each : generations_) sum += each.stream->judged();
    return sum;
  }
  std::size_t bytes() const override {
    std::size_t sum = 0;
    for (const Generation& each : generations_) sum += each.stream->bytes();
    return sum;
  }

 private:
  struct Generation {
    std::unique_ptr<Stream> stream{};
    std::unordered_set<std::string> keys{};
    std::size_t weight = 0;
  };

  // The streams remember most operations on a directory, and next to nothing of a register.
  static std::size_t weight_of(const std::string& key) {
    return kind_of_key(key) == KeyKind::directory ? 16 : 1;
  }

  Stream* stream_of(const std::string& key) {
    for (const Generation& each : generations_)
      if (each.keys.contains(key)) return each.stream.get();
    if (dropped_.may_contain(key)) return nullptr;
    if (generations_.back().weight >= keys_) start_generation();
    generations_.back().keys.insert(key);
    generations_.back().weight += weight_of(key);
    return generations_.back().stream.get();
  }

  // The first generation has the keys that are used throughout a run.
  void start_generation() {
    const std::lock_guard lock(mutex_);
    if (generations_.size() == 3) {
      for (const std::string& key : generations_[1].keys) dropped_.insert(key);
      judged_by_dropped_ += generations_[1].stream->judged();
      generations_.erase(generations_.begin() + 1);
    }
    generations_.push_back({.stream = make_()});
    if (stopped_) generations_.back().stream->stop();
  }

  const std::function<std::unique_ptr<Stream>()> make_;
  const std::size_t keys_;
  std::mutex mutex_;  // Guards `stopped_` and changes of `generations_` against stop().
  bool stopped_ = false;
  std::vector<Generation> generations_;
  DroppedKeys dropped_;
  std::uint64_t judged_by_dropped_ = 0;
  std::optional<Violation> violation_;
};

}  // namespace

std::unique_ptr<Stream> with_bounded_keys(std::function<std::unique_ptr<Stream>()> make,
                                          std::size_t keys) {
  return std::make_unique<BoundedStream>(std::move(make), keys);
}

}  // namespace clew
