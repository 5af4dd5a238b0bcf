#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "harness/clock.h"

namespace clew {

// "snap/00a1-00f3.snap" is "snap/#.snap".
std::string without_numbers(std::string_view path);

// Tells which of the many moments at which a server could crash are unlike those that were tested.
// The features of an fsync pair it with each recent landmark, such as a rename:
// "the second fsync of db since a file was renamed to db".
class CrashPoints {
 public:
  using Features = std::vector<std::uint16_t>;

  // A `major` one, such as a rename or an error, counts for more.
  Features see_landmark(const std::string& operation, bool major, Deadline now);
  Features see_fsync(const std::string& phase, const std::string& path, Deadline now);
  void count_as_tested(const Features& features);

  std::uint32_t times_seen(const Features& features) const;  // Of the rarest one.
  double worth(const Features& features) const;

 private:
  struct Landmark {
    Deadline at{};
    bool major = false;
    std::map<std::string, int> since{};  // How often each operation has followed.
  };
  struct Feature {
    std::uint32_t seen = 0, tested = 0;
    int weight = 0;
  };

  std::uint16_t see_feature(const std::string& text, int weight);

  std::map<std::string, Landmark> landmarks_{};
  std::vector<Feature> features_ = std::vector<Feature>(UINT16_MAX + 1);  // By hash.
};

}  // namespace clew
