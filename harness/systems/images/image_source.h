#pragma once

#include <filesystem>
#include <string>

#include "harness/clock.h"
#include "harness/systems/images/manifest.h"
#include "harness/systems/images/unpack.h"

namespace clew {

// Where an image comes from. An OCI layout is read in place, and skopeo fetches all others. All of
// it throws EnvironmentError, without the image's name.
class ImageSource {
 public:
  // `notes` is a folder in which it remembers the digests of archives.
  ImageSource(const std::string& name, std::filesystem::path notes);

  std::string digest();  // What the name means now.

  struct Parts {
    Manifest manifest{};
    std::filesystem::path blobs{};  // See read_blob().
  };
  // Those of digest(), which it may copy into the folder `scratch`.
  Parts fetch(const std::filesystem::path& scratch, const UnpackLimit& limit, Deadline deadline);

 private:
  const std::string& top_document();
  void look_in_local_engines();

  std::string transport_{}, rest_{};  // "docker:" and "//host/name:tag"
  std::string stamp_{};               // Changes whenever the image does; empty: there is none.
  std::filesystem::path notes_;
  std::string top_{};  // Its manifest or index, once that was read.
};

// "oci:" of "oci:images:v1"; empty if skopeo has no such transport.
std::string_view transport_of(std::string_view name);
bool has_path(std::string_view transport);  // It follows, up to the next colon.

}  // namespace clew
