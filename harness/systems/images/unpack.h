#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "harness/systems/images/layer_stream.h"

namespace clew {

// What all layers of an image may have together. Beyond it, these throw EnvironmentError.
class UnpackLimit {
 public:
  UnpackLimit();  // Throws UsageError for a bad CLEW_IMAGE_LIMIT_MB.

  void need_room_for(std::uint64_t bytes) const;
  void add_bytes(std::uint64_t bytes);
  void add_entry();

 private:
  std::uint64_t megabytes_ = 16'000, bytes_ = 0, entries_ = 0;
};

// Applies one layer to the folder `root`, as the OCI specification says, and writes nowhere else.
// All files are ours, and we may read and write them. Devices, pipes, set-user-id bits and extended
// attributes are left out. Throws EnvironmentError and filesystem_error.
void unpack_layer(LayerStream& layer, const std::filesystem::path& root, UnpackLimit& limit);

}  // namespace clew
