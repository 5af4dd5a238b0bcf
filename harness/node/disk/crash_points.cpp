#include "harness/node/disk/crash_points.h"

#include <algorithm>
#include <cmath>

namespace clew {
namespace {

constexpr Nanos landmark_life = std::chrono::seconds(2);
constexpr std::size_t most_landmarks = 32;
// A B-tree commits with two fsyncs.
constexpr int counted_fsyncs = 2, counted_fsyncs_of_same_file = 4;
constexpr int major_weight = 3, same_file_weight = 3, fsync_weight = 30;

}  // namespace

std::string without_numbers(std::string_view path) {
  std::string shape;
  while (!path.empty()) {
    const auto run =
        path.substr(0, std::max<std::size_t>(path.find_first_not_of("0123456789abcdefABCDEF-"), 1));
    shape += run.find_first_of("0123456789") == std::string_view::npos ? run : "#";
    path.remove_prefix(run.size());
  }
  return shape;
}

std::uint16_t CrashPoints::see_feature(const std::string& text, int weight) {
  const auto hash = static_cast<std::uint16_t>(std::hash<std::string>{}(text));
  ++features_[hash].seen;
  features_[hash].weight = weight;
  return hash;
}

CrashPoints::Features CrashPoints::see_landmark(const std::string& operation, bool major,
                                                Deadline now) {
  const std::string shape = without_numbers(operation);
  landmarks_[shape] = {now, major};
  if (landmarks_.size() > most_landmarks)
    landmarks_.erase(
        std::ranges::min_element(landmarks_, {}, [](const auto& it) { return it.second.at; }));
  return {see_feature(shape, same_file_weight * (major ? major_weight : 1))};
}

CrashPoints::Features CrashPoints::see_fsync(const std::string& phase, const std::string& path,
                                             Deadline now) {
  std::erase_if(landmarks_, [&](const auto& it) { return it.second.at + landmark_life < now; });
  const std::string file = " " + without_numbers(path), shape = phase + file;
  Features features{see_feature(shape, fsync_weight)};
  for (auto& [name, landmark] : landmarks_) {
    const bool same_file = name.ends_with(file);
    const int repeat = ++landmark.since[shape];
    if (repeat > (same_file ? counted_fsyncs_of_same_file : counted_fsyncs)) continue;
    const int weight = (landmark.major ? major_weight : 1) * (same_file ? same_file_weight : 1);
    features.push_back(see_feature(std::to_string(repeat).append(shape).append(name), weight));
  }
  return features;
}

void CrashPoints::count_as_tested(const Features& features) {
  for (const std::uint16_t hash : features) ++features_[hash].tested;
}

std::uint32_t CrashPoints::times_seen(const Features& features) const {
  std::uint32_t fewest = UINT32_MAX;
  for (const std::uint16_t hash : features) fewest = std::min(fewest, features_[hash].seen);
  return fewest;
}

// Not the sum: a server's start has a dozen landmarks, which always come together.
double CrashPoints::worth(const Features& features) const {
  double most = 0;
  for (const std::uint16_t hash : features) {
    const Feature& it = features_[hash];
    most = std::max(most, it.weight / (std::pow(1.0 + it.tested, 2) * std::log2(8.0 + it.seen)));
  }
  return most;
}

}  // namespace clew
