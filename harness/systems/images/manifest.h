#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "harness/systems/images/image.h"
#include "harness/value.h"

// The JSON documents of the OCI image specification, and Docker's older twins of them. All of this
// throws EnvironmentError, without the image's name.
namespace clew {

struct Descriptor {
  std::string digest{};  // Checked to be "sha256:" and 64 digits.
  std::uint64_t size = 0;
};

struct Manifest {
  Descriptor config{};
  std::vector<Descriptor> layers{};
};

bool is_digest(std::string_view text);
std::string digest_of(std::string_view bytes);
inline std::string digits_of(const std::string& digest) {
  return digest.substr(digest.find(':') + 1);
}

// `blobs` has each file under the digits of its digest. This checks that digest.
std::string read_blob(const std::filesystem::path& blobs, const Descriptor& blob);

// The entry of an OCI layout with that tag. Without a tag it must have only one.
Descriptor tagged_in_layout(const std::filesystem::path& layout, const std::string& tag);

// Of an index, that for this machine.
Manifest read_manifest(const std::filesystem::path& blobs, std::string text);

// Fills in the image's settings. Returns the digests of its layers without compression. An image
// for another kind of machine is refused.
std::vector<std::string> read_image_config(const std::string& text, Image& image);

}  // namespace clew
