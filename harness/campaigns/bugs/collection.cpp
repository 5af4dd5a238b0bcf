#include "harness/campaigns/bugs/collection.h"

#include <string_view>

#include "harness/error.h"
#include "harness/io/atomic_file.h"
#include "harness/util/nearest.h"

namespace clew {
namespace {

struct EmbeddedFile {
  std::string_view name, text;
};

const std::vector<EmbeddedFile>& bug_files() {
  static const std::vector<EmbeddedFile> files{
#include "bug_files.inc"
  };
  return files;
}

const std::vector<EmbeddedFile>& description_files() {
  static const std::vector<EmbeddedFile> files{
#include "description_files.inc"
  };
  return files;
}

std::filesystem::path unpack(const EmbeddedFile& file, const std::filesystem::path& folder) {
  std::error_code ignored;  // The write reports it.
  std::filesystem::create_directories(folder, ignored);
  write_file_atomically(folder / file.name, file.text);
  return folder / file.name;
}

const EmbeddedFile& bug_file_named(const std::string& name) {
  std::vector<std::string> known;
  for (const EmbeddedFile& file : bug_files()) {
    known.push_back(std::filesystem::path(file.name).stem().string());
    if (known.back() == name) return file;
  }
  const std::string guess = nearest(name, known);
  throw UsageError("unknown bug '" + name + "'; " +
                   (guess.empty() ? "" : "did you mean '" + guess + "'? ") +
                   "clew list bugs lists all");
}

}  // namespace

std::vector<PublishedBug> published_bugs() {
  std::vector<PublishedBug> bugs;
  for (const EmbeddedFile& file : bug_files())
    bugs.push_back(parse_bug(std::string(file.text), file.name));
  return bugs;
}

std::string published_bug_text(const std::string& name) {
  return std::string(bug_file_named(name).text);
}

std::filesystem::path unpack_bug(const std::string& name, const std::filesystem::path& folder) {
  const EmbeddedFile& file = bug_file_named(name);
  for (const EmbeddedFile& description : description_files()) unpack(description, folder);
  return unpack(file, folder);
}

}  // namespace clew
