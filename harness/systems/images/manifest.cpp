#include "harness/systems/images/manifest.h"

#include <algorithm>

#include "harness/error.h"
#include "harness/io/regular_file.h"
#include "harness/io/sha256.h"
#include "harness/util/excerpt.h"
#include "harness/util/text.h"

namespace clew {
namespace {

#if defined(__aarch64__)
constexpr std::string_view own_platform = "linux/arm64";
#else
constexpr std::string_view own_platform = "linux/amd64";
#endif
constexpr std::size_t largest_document = 4U << 20U, most_layers = 256;

Value image_document(const std::string& text, const std::string& what) {
  try {
    if (Value document = parse_json(text); document.is_object()) return document;
  } catch (const UsageError&) {}  // The same message fits.
  throw EnvironmentError("its " + what + " is no JSON object");
}

std::string read_document_file(const std::filesystem::path& file) try {
  return read_regular_file(std::filesystem::weakly_canonical(file), largest_document);
} catch (const std::runtime_error& e) { throw EnvironmentError(e.what()); }

const Value& part_of(const Value& object, std::string_view name) {
  static const Value missing;
  const Value* found = object.find(name);
  return found == nullptr ? missing : *found;
}

std::string text_part(const Value& object, std::string_view name) {
  const Value& found = part_of(object, name);
  return found.is_text() ? found.as_text() : "";
}

Value::List list_part(const Value& object, std::string_view name) {
  const Value& found = part_of(object, name);
  if (!found.is_list() && !found.is_nil())
    throw EnvironmentError("its " + std::string(name) + " is not a list");
  return found.is_list() ? found.as_list() : Value::List{};
}

std::vector<std::string> texts_part(const Value& object, std::string_view name) {
  std::vector<std::string> texts;
  for (const Value& each : list_part(object, name)) {
    if (!each.is_text()) throw EnvironmentError("its " + std::string(name) + " is not all text");
    texts.push_back(each.as_text());
  }
  return texts;
}

Descriptor descriptor_in(const Value& entry) {
  const Value& size = part_of(entry, "size");
  const std::string digest = text_part(entry, "digest");
  if (!is_digest(digest) || !size.is_int() || size.as_int() < 0)
    throw EnvironmentError("it names a part without a size and a sha256 digest: " +
                           excerpt(to_json(entry)));
  return {digest, static_cast<std::uint64_t>(size.as_int())};
}

std::string platform_in(const Value& object) {
  return text_part(object, "os") + "/" + text_part(object, "architecture");
}

[[noreturn]] void refuse_platforms(const std::vector<std::string>& platforms) {
  throw EnvironmentError("it is for " + excerpt(join(platforms, ", ")) + ", and this machine is " +
                         std::string(own_platform) + "; build it for that");
}

// The specification says to take the first that fits.
Descriptor for_this_machine(const Value::List& entries) {
  std::vector<std::string> others;
  for (const Value& entry : entries) {
    const Value* platform = entry.find("platform");
    if (platform == nullptr || platform_in(*platform) == own_platform) return descriptor_in(entry);
    others.push_back(platform_in(*platform));
  }
  if (others.empty()) throw EnvironmentError("its index is empty");
  refuse_platforms(others);
}

}  // namespace

bool is_digest(std::string_view text) {
  constexpr std::string_view algorithm = "sha256:";
  return text.starts_with(algorithm) && text.size() == algorithm.size() + 64 &&
         text.find_first_not_of("0123456789abcdef", algorithm.size()) == std::string_view::npos;
}

std::string digest_of(std::string_view bytes) { return "sha256:" + to_hex(sha256(bytes)); }

std::string read_blob(const std::filesystem::path& blobs, const Descriptor& blob) {
  std::string text = read_document_file(blobs / digits_of(blob.digest));
  if (const std::string found = digest_of(text); found != blob.digest)
    throw EnvironmentError("its part " + blob.digest + " has the digest " + found +
                           "; build or copy the image again");
  return text;
}

Descriptor tagged_in_layout(const std::filesystem::path& layout, const std::string& tag) {
  if (std::error_code error; !std::filesystem::exists(layout / "index.json", error))
    throw EnvironmentError(layout.string() + " is no OCI layout: it has no index.json");
  const Value::List entries =
      list_part(image_document(read_document_file(layout / "index.json"), "index"), "manifests");
  Value::List fitting;
  std::vector<std::string> tags;
  for (const Value& entry : entries) {
    tags.push_back(text_part(part_of(entry, "annotations"), "org.opencontainers.image.ref.name"));
    if (tags.back() == tag || (tag.empty() && entries.size() == 1)) fitting.push_back(entry);
  }
  if (!fitting.empty()) return for_this_machine(fitting);
  throw EnvironmentError(
      (tag.empty() ? "it needs a tag" : "there is no such tag") +
      (tags.empty() ? ", and it has none" : "; known: " + excerpt(join(tags, ", "))));
}

Manifest read_manifest(const std::filesystem::path& blobs, std::string text) {
  constexpr int most_indexes = 4;
  Value document = image_document(text, "manifest");
  for (int depth = 0; depth < most_indexes && document.find("manifests") != nullptr; ++depth) {
    text = read_blob(blobs, for_this_machine(list_part(document, "manifests")));
    document = image_document(text, "manifest");
  }
  if (document.find("config") == nullptr)
    throw EnvironmentError("its manifest is not of schema 2; push it again with a current tool");
  Manifest manifest{.config = descriptor_in(part_of(document, "config"))};
  for (const Value& layer : list_part(document, "layers"))
    manifest.layers.push_back(descriptor_in(layer));
  if (manifest.layers.size() > most_layers)
    throw EnvironmentError("it has more than " + std::to_string(most_layers) + " layers");
  return manifest;
}

std::vector<std::string> read_image_config(const std::string& text, Image& image) {
  const Value document = image_document(text, "configuration");
  if (document.find("rootfs") == nullptr) throw EnvironmentError("it is no container image");
  if (platform_in(document) != own_platform) refuse_platforms({platform_in(document)});
  const Value& config = part_of(document, "config");
  image.id = digest_of(text);
  image.entrypoint = texts_part(config, "Entrypoint");
  image.command = texts_part(config, "Cmd");
  image.env = texts_part(config, "Env");
  image.user = text_part(config, "User");
  image.working_folder = text_part(config, "WorkingDir");
  image.stop_signal = text_part(config, "StopSignal");
  image.version = text_part(part_of(config, "Labels"), "org.opencontainers.image.version");
  if (const Value& volumes = part_of(config, "Volumes"); volumes.is_object())
    for (const auto& [path, nothing] : volumes.as_object()) image.volumes.push_back(path);
  return texts_part(part_of(document, "rootfs"), "diff_ids");
}

}  // namespace clew
