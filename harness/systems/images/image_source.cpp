#include "harness/systems/images/image_source.h"

#include <sys/stat.h>

#include <array>
#include <fstream>

#include "harness/error.h"
#include "harness/io/atomic_file.h"
#include "harness/node/process.h"
#include "harness/systems/found_in_path.h"
#include "harness/util/excerpt.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

constexpr Nanos inspect_patience = std::chrono::minutes(10),
                engine_patience = std::chrono::seconds(20);

bool is_in_path(const std::string& program) {
  return ::access(found_in_path(program).c_str(), X_OK) == 0;
}

// Its last line is like: time="..." level=fatal msg="Error parsing image name \"x\": why"
std::string skopeo_complaint(std::string text) {
  constexpr std::string_view mark = "msg=\"";
  text.erase(text.find_last_not_of("\r\n") + 1);
  text.erase(0, text.rfind('\n') + 1);
  if (const std::size_t at = text.find(mark); at != std::string::npos)
    text = text.substr(at + mark.size(), text.rfind('"') - at - mark.size());
  text = replace_all(text, "\\\"", "\"");
  const bool is_cut = text.find("unexpected EOF") != std::string::npos;
  return (is_cut ? "it is cut off; skopeo says: " : "skopeo says: ") + excerpt(text, 600);
}

std::string run_skopeo(std::vector<std::string> words, Deadline deadline) {
  if (!is_in_path("skopeo"))
    throw EnvironmentError(
        "only oci: images can be read without skopeo; run: sudo apt-get install skopeo");
  words.insert(words.begin(), "skopeo");
  CommandResult result = run_command(words, deadline);
  if (result.timed_out) throw EnvironmentError("skopeo took too long");
  if (result.exit_code != 0) throw EnvironmentError(skopeo_complaint(result.err));
  return std::move(result.out);
}

// No write to a file leaves its ctime as it was.
std::string stamp_of_archive(const std::string& file) {
  struct stat status {};
  if (::stat(file.c_str(), &status) != 0) throw EnvironmentError(errno_text(file, errno));
  return std::to_string(status.st_ino) + " " + std::to_string(status.st_size) + " " +
         std::to_string(status.st_ctim.tv_sec) + "." + std::to_string(status.st_ctim.tv_nsec);
}

// skopeo takes a tag or a digest, and Docker both.
std::string without_tag_before_digest(const std::string& name) {
  const std::size_t at = name.find('@'), colon = name.find(':', name.rfind('/') + 1);
  return at != std::string::npos && colon < at ? name.substr(0, colon) + name.substr(at) : name;
}

}  // namespace

std::string_view transport_of(std::string_view name) {
  if (name.starts_with("docker://")) return "docker:";  // "docker:27" is an image of that name.
  for (const std::string_view transport :
       {"containers-storage:", "dir:", "docker-archive:", "docker-daemon:", "oci:", "oci-archive:"})
    if (name.starts_with(transport)) return transport;
  return {};
}

bool has_path(std::string_view transport) {
  return transport == "oci:" || transport == "dir:" || transport.ends_with("-archive:");
}

ImageSource::ImageSource(const std::string& name, fs::path notes)
    : transport_(transport_of(name)),
      rest_(name.substr(transport_.size())),
      notes_(std::move(notes)) {
  if (transport_.empty()) look_in_local_engines();
  if (transport_ == "docker:") rest_ = without_tag_before_digest(rest_);
  if (transport_ == "docker:" && rest_.find("@sha256:") != std::string::npos) stamp_ = "fixed";
  if (transport_.ends_with("-archive:"))
    stamp_ = stamp_of_archive(rest_.substr(0, rest_.find(':')));
}

// As Compose does, it prefers a local image to the registry's.
void ImageSource::look_in_local_engines() {
  for (const auto& [engine, transport] :
       {std::pair{"docker", "docker-daemon:"}, {"podman", "containers-storage:"}}) {
    if (!is_in_path(engine)) continue;
    const CommandResult found =
        run_command({engine, "image", "inspect", "--format", "{{.Id}}", "--", rest_},
                    Clock::now() + engine_patience);
    const std::string id = found.out.substr(0, found.out.find('\n'));
    if (found.exit_code != 0 || id.empty()) continue;
    transport_ = transport;
    rest_ = stamp_ = id;
    return;
  }
  transport_ = "docker:";
  rest_.insert(0, "//");
}

const std::string& ImageSource::top_document() {
  if (!top_.empty()) return top_;
  if (transport_ != "oci:")
    return top_ = run_skopeo({"inspect", "--raw", transport_ + rest_},
                             Clock::now() + inspect_patience);
  const std::size_t colon = rest_.find(':');
  const fs::path layout = rest_.substr(0, colon);
  return top_ = read_blob(
             layout / "blobs/sha256",
             tagged_in_layout(layout, colon == std::string::npos ? "" : rest_.substr(colon + 1)));
}

std::string ImageSource::digest() {
  if (stamp_.empty()) return digest_of(top_document());
  const fs::path note = notes_ / digits_of(digest_of(transport_ + rest_));
  std::string stamp, known;
  std::ifstream lines(note);
  if (top_.empty() && std::getline(lines, stamp) && std::getline(lines, known) && stamp == stamp_ &&
      is_digest(known))
    return known;
  known = digest_of(top_document());
  try {
    fs::create_directories(notes_);
    write_file_atomically(note, stamp_ + "\n" + known + "\n");
  } catch (const std::runtime_error&) {}  // Without the note it is only slower.
  return known;
}

ImageSource::Parts ImageSource::fetch(const fs::path& scratch, const UnpackLimit& limit,
                                      Deadline deadline) {
  const auto within_limit = [&](Manifest manifest) {
    try {
      UnpackLimit all = limit;
      for (const Descriptor& layer : manifest.layers) all.add_bytes(layer.size);
    } catch (const EnvironmentError& e) { throw EnvironmentError("it " + std::string(e.what())); }
    return manifest;
  };
  const std::string& top = top_document();
  if (transport_ == "oci:") {
    const fs::path blobs = fs::path(rest_.substr(0, rest_.find(':'))) / "blobs/sha256";
    return {within_limit(read_manifest(blobs, top)), blobs};
  }
  if (top.find("\"manifests\"") == std::string::npos) within_limit(read_manifest({}, top));
  run_skopeo({"copy", "--quiet", transport_ + rest_, "dir:" + scratch.string()}, deadline);
  const std::string copied = read_file(scratch / "manifest.json");
  Parts parts{within_limit(read_manifest(scratch, copied)), scratch};
  // An index names its manifests, and a manifest its configuration.
  if (top.find(digest_of(copied)) == std::string::npos &&
      top.find(parts.manifest.config.digest) == std::string::npos)
    throw EnvironmentError("it changed while it was fetched; try again");
  return parts;
}

}  // namespace clew
