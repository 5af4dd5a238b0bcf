#pragma once

#include <filesystem>
#include <string>
#include <utility>
#include <vector>

#include "harness/clock.h"

namespace clew {

// Brings finished runs elsewhere by a command of the user's. What it refuses three times is left
// where it is, and tried once more with each later run.
class Publisher {
 public:
  // An empty command publishes nothing. `limit`: one try is killed after this long.
  Publisher(std::string command, Nanos limit) : command_(std::move(command)), limit_(limit) {}

  // `folder` lies in a store: of a run, or of a batch.
  void publish(const std::filesystem::path& folder);
  const std::vector<std::string>& left() const { return left_; }

 private:
  std::string attempt(const std::string& folder) const;  // "": it is done.

  std::string command_;
  Nanos limit_;
  std::vector<std::string> left_{};
};

}  // namespace clew
