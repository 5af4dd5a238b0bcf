// The cache of images: images/DIGITS has config.json, and the files in root.

#include "harness/systems/images/image.h"

#include <fcntl.h>
#include <unistd.h>

#include <cstdlib>
#include <map>

#include "harness/error.h"
#include "harness/io/atomic_file.h"
#include "harness/node/container/container_roots.h"
#include "harness/systems/images/image_source.h"
#include "harness/util/excerpt.h"
#include "harness/util/text.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

constexpr Nanos image_patience = std::chrono::hours(1);
// A line "DIGEST NAME" for each image. So all runs of a search test the same, and ask no registry.
constexpr const char* pins_variable = "CLEW_PINNED_IMAGES";

std::map<std::string, Image>& loaded_images() {
  static std::map<std::string, Image> all;
  return all;
}

std::string pinned_images() {
  const char* pins = std::getenv(pins_variable);
  return pins == nullptr ? "" : pins;
}

std::string pinned_digest(const std::string& name) {
  if (is_digest(name)) return name;
  for (const std::string& line : split_by(pinned_images(), "\n"))
    if (const std::string digest = line.substr(0, line.find(' '));
        is_digest(digest) && line == digest + " " + name)
      return digest;
  return {};
}

void unpack_layers(const ImageSource::Parts& parts, const std::vector<std::string>& contents,
                   const fs::path& root, UnpackLimit limit, const Tell& tell) {
  const std::vector<Descriptor>& layers = parts.manifest.layers;
  if (contents.size() != layers.size())
    throw EnvironmentError("its manifest and its configuration list other layers");
  for (std::size_t i = 0; i < layers.size(); ++i) {
    const std::string which =
        "layer " + std::to_string(i + 1) + " of " + std::to_string(layers.size());
    if (tell && layers[i].size >= 1'000'000)
      tell("unpacking " + which + ", " + std::to_string(layers[i].size / 1'000'000) + " MB");
    try {
      LayerStream stream(parts.blobs / digits_of(layers[i].digest), layers[i]);
      unpack_layer(stream, root, limit);
      if (stream.digest() != contents[i])
        throw EnvironmentError("is not the one that the image's configuration lists");
    } catch (const EnvironmentError& e) {
      throw EnvironmentError(which + " " + e.what());
    } catch (const fs::filesystem_error& e) {
      const fs::path file = e.path2().empty() ? e.path1() : e.path2();
      throw EnvironmentError(which + " cannot make " +
                             excerpt(replace_all(file, root.native(), "")) + ": " +
                             e.code().message());
    }
  }
}

fs::path fill_image_folder(ImageSource& source, const std::string& digest, const fs::path& aside,
                           Deadline deadline, const Tell& tell) try {
  const UnpackLimit limit;
  fs::path folder = aside / "image";
  fs::remove_all(aside);
  fs::create_directories(folder / "root");
  fs::create_directory(folder / image_mount_folder);
  // An image has folders that all may write.
  for (const fs::path& ours : {aside, folder}) fs::permissions(ours, fs::perms::owner_all);
  const ImageSource::Parts parts = source.fetch(aside / "copy", limit, deadline);
  if (source.digest() != digest) throw EnvironmentError("it has changed since this command began");
  const std::string config = read_blob(parts.blobs, parts.manifest.config);
  Image settings;
  unpack_layers(parts, read_image_config(config, settings), folder / "root", limit, tell);
  write_file_atomically(folder / "config.json", config);
  fs::remove_all(aside / "copy");
  // Much quicker than an fsync of each file, which then has nothing left to do.
  ::syncfs(Fd(::open(folder.c_str(), O_RDONLY | O_CLOEXEC)).get());
  return folder;
} catch (...) {
  std::error_code ignored;
  fs::remove_all(aside, ignored);
  throw;
}

std::string tag_in(const std::string& name) {
  const std::string rest = name.substr(transport_of(name).size());
  const std::size_t colon = rest.find(':', rest.rfind('/') + 1);
  return colon == std::string::npos || name.find("sha256:") != std::string::npos
             ? ""
             : rest.substr(colon + 1);
}

Image unpacked_image(const std::string& name, const fs::path& images, const Tell& tell) {
  Image image{.name = name, .digest = pinned_digest(name)};
  const auto folder = [&] { return images / digits_of(image.digest); };
  if (std::error_code error; image.digest.empty() || !fs::exists(folder(), error)) {
    if (is_digest(name)) throw EnvironmentError("the cache has no image with that digest");
    ImageSource source(name, images / "notes");
    if (image.digest.empty()) image.digest = source.digest();
    fetched(images, {.name = digits_of(image.digest),
                     .what = "the image " + name,
                     .patience = image_patience,
                     .tell = tell,
                     .fill = [&](const fs::path& aside, Deadline deadline) {
                       if (tell) tell("fetching the image " + name + ", " + image.digest);
                       return fill_image_folder(source, image.digest, aside, deadline, tell);
                     }});
  }
  std::error_code error;
  image.files = fs::canonical(folder() / "root", error);
  if (error || !fs::exists(folder() / "config.json", error))
    throw EnvironmentError("its copy in the cache is damaged; remove " + folder().string());
  read_image_config(read_file(folder() / "config.json"), image);
  // A label may be that of the base image, so a tag that looks like a version comes first.
  if (const std::string tag = tag_in(name);
      image.version.empty() || tag.find_first_of("0123456789") != std::string::npos)
    image.version = tag;
  if (image.version.empty()) image.version = digits_of(image.digest).substr(0, 12);
  return image;
}

}  // namespace

bool is_image_name(std::string_view name) {
  return !transport_of(name).empty() || name.starts_with("sha256:");
}

std::string image_name_from(const fs::path& folder, const std::string& name) {
  const std::string transport(transport_of(name));
  if (!has_path(transport)) return name;
  const std::size_t end = std::min(name.find(':', transport.size()), name.size());
  const fs::path path = folder / name.substr(transport.size(), end - transport.size());
  std::error_code error;
  const fs::path whole = fs::absolute(path.empty() ? "." : path, error);
  const fs::path real = fs::weakly_canonical(whole.parent_path(), error) / whole.filename();
  return transport + (error ? whole : real).native() + name.substr(end);
}

const Image& load_image(const std::string& name, const fs::path& cache, const Tell& tell) try {
  if (loaded_images().contains(name)) return loaded_image(name);
  if (name.empty() || name.find('\n') != std::string::npos ||
      (name.starts_with("sha256:") && !is_digest(name)))
    throw UsageError("'" + excerpt(name) +
                     "' is no name of an image; write one such as oci:FOLDER:TAG");
  const Image& image =
      loaded_images().emplace(name, unpacked_image(name, cache / "images", tell)).first->second;
  if (pinned_digest(name).empty())
    ::setenv(pins_variable, (pinned_images() + image.digest + " " + name + "\n").c_str(), 1);
  return image;
} catch (const EnvironmentError& e) {
  const std::string why = e.what();
  const bool is_full = ascii_lower(why).find("no space left") != std::string::npos &&
                       why.find("CLEW_CACHE") == std::string::npos;
  throw EnvironmentError("cannot use the image " + name + ": " + why +
                         (is_full ? "; make room, or name another cache by CLEW_CACHE" : ""));
}

const Image& loaded_image(const std::string& name) {
  const auto found = loaded_images().find(name);
  if (found == loaded_images().end()) throw HarnessError("the image " + name + " was not loaded");
  return found->second;
}

}  // namespace clew
