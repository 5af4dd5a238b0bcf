#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "harness/container.h"
#include "harness/systems/fetch/fetched.h"

namespace clew {

// A container image, unpacked in the cache.
struct Image {
  std::string name{};    // As it was asked for, with an absolute path.
  std::string digest{};  // Of its manifest or index, as a registry shows it: "sha256:...".
  std::string id{};      // Of its configuration, which more kinds of copies keep.
  std::filesystem::path files{};

  // From its configuration.
  std::vector<std::string> entrypoint{}, command{}, env{}, volumes{};
  std::string user{}, working_folder{}, stop_signal{};
  std::string version{};  // Its label, or else its tag, or the start of its digest.
};

// Whether it begins with one of skopeo's transports, such as "oci:", or with "sha256:".
bool is_image_name(std::string_view name);

// The same name, with a path in it made absolute.
std::string image_name_from(const std::filesystem::path& folder, const std::string& name);

// Fetches and unpacks it, unless the cache has that digest. A name means one digest for the life of
// this process and of its children. Call it before there are threads. Throws UsageError and
// EnvironmentError.
const Image& load_image(const std::string& name, const std::filesystem::path& cache,
                        const Tell& tell);
const Image& loaded_image(const std::string& name);  // After load_image(), from any thread.

// With its variables, working folder and volumes. `user` is NAME or UID, perhaps with :GROUP;
// empty: the image's. Throws UsageError if the image does not know it.
Container container_of(const Image& image, const std::string& user = "");

// Optional interface of a System whose TOML file names images.
class HasImages {
 public:
  virtual ~HasImages() = default;
  virtual bool uses_images() const = 0;
  virtual void tell_of_images(Tell tell) = 0;            // How far prepare() is.
  virtual std::vector<const Image*> images() const = 0;  // After prepare().
};

}  // namespace clew
