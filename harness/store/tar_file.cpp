#include "harness/store/tar_file.h"

#include <archive.h>
#include <archive_entry.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <zlib.h>

#include <algorithm>
#include <cerrno>
#include <exception>
#include <memory>
#include <new>

#include "harness/error.h"

namespace clew {
namespace {

constexpr std::size_t tar_buffer_size = std::size_t{256} << 10U;

std::string archive_problem(archive* tar) {
  const char* text = archive_error_string(tar);
  return text == nullptr ? "unknown error" : text;
}

class TarWriter {
 public:
  explicit TarWriter(const std::function<void(std::string_view)>& sink) : sink_(sink) {
    if (!tar_) throw std::bad_alloc();
    need(archive_write_add_filter_gzip(tar_.get()));
    need(archive_write_set_format_gnutar(tar_.get()));  // Its names are bytes, in any locale.
    need(archive_write_set_bytes_in_last_block(tar_.get(), 1));
    need(archive_write_open(tar_.get(), this, nullptr, on_bytes, nullptr));
  }

  void add(const std::filesystem::path& source, const std::filesystem::path& name) {
    const Fd file(::open(source.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
    struct stat status {};
    if (!file || ::fstat(file.get(), &status) != 0)
      throw EnvironmentError(errno_text("open(" + source.string() + ")", errno));
    const bool is_folder = S_ISDIR(status.st_mode);
    const std::unique_ptr<archive_entry, decltype(&archive_entry_free)> entry(archive_entry_new(),
                                                                              archive_entry_free);
    archive_entry_set_pathname(entry.get(), name.c_str());
    archive_entry_set_filetype(entry.get(), is_folder ? AE_IFDIR : AE_IFREG);
    archive_entry_set_size(entry.get(), is_folder ? 0 : status.st_size);
    archive_entry_set_perm(entry.get(), status.st_mode & 0777U);
    archive_entry_set_mtime(entry.get(), status.st_mtime, 0);
    need(archive_write_header(tar_.get(), entry.get()));
    for (off_t rest = is_folder ? 0 : status.st_size; rest > 0;) {
      const ssize_t got = ::read(file.get(), buffer_.data(), buffer_.size());
      if (got < 0) throw EnvironmentError(errno_text("read(" + source.string() + ")", errno));
      if (got == 0 || got > rest) throw EnvironmentError(source.string() + " is being changed");
      need(archive_write_data(tar_.get(), buffer_.data(), static_cast<std::size_t>(got)));
      rest -= got;
    }
  }

  void finish() { need(archive_write_close(tar_.get())); }

 private:
  static la_ssize_t on_bytes(archive* /*tar*/, void* self, const void* bytes, std::size_t size) {
    auto& writer = *static_cast<TarWriter*>(self);
    try {
      if (!writer.failure_) writer.sink_({static_cast<const char*>(bytes), size});
    } catch (...) { writer.failure_ = std::current_exception(); }
    return static_cast<la_ssize_t>(size);
  }

  void need(la_ssize_t result) const {
    if (failure_) std::rethrow_exception(failure_);
    if (result < ARCHIVE_OK) throw EnvironmentError("tar: " + archive_problem(tar_.get()));
  }

  const std::function<void(std::string_view)>& sink_;
  std::exception_ptr failure_{};  // An exception must not pass through libarchive.
  std::vector<char> buffer_ = std::vector<char>(tar_buffer_size);
  std::unique_ptr<archive, decltype(&archive_write_free)> tar_{archive_write_new(),
                                                               archive_write_free};
};

// zlib decompresses, because libarchive's own gzip filter ignores the checksum.
class TarReader {
 public:
  TarReader(const Fd& file, std::string name) : name_(std::move(name)) {
    Fd copy(::fcntl(file.get(), F_DUPFD_CLOEXEC, 0));
    if (!copy) throw EnvironmentError(errno_text("dup(" + name_ + ")", errno));
    gzip_.reset(gzdopen(copy.get(), "rb"));
    if (!gzip_ || !tar_) throw std::bad_alloc();
    copy.release();
    gzbuffer(gzip_.get(), tar_buffer_size);
    if (gzdirect(gzip_.get()) != 0) damaged("not in gzip format");
    need(archive_read_support_format_tar(tar_.get()));
    need(archive_read_open(tar_.get(), this, nullptr, on_hunger, nullptr));
  }

  // False at the end.
  bool next_entry(TarEntry& out) {
    archive_entry* entry = nullptr;
    const int result = archive_read_next_header(tar_.get(), &entry);
    if (result == ARCHIVE_EOF) {
      la_ssize_t got = 0;
      do got = inflate_more();
      while (got > 0);
      need(got);
      return false;
    }
    need(result);
    const char* name = archive_entry_pathname(entry);
    const auto type = archive_entry_filetype(entry);
    out = {.path = name == nullptr ? "" : name,
           .is_folder = type == AE_IFDIR,
           .size = static_cast<std::uint64_t>(archive_entry_size(entry)),
           .permissions = archive_entry_perm(entry) & 0777U,
           .modified = archive_entry_mtime(entry)};
    if (!out.path.has_filename()) out.path = out.path.parent_path();
    const bool leads_out = std::any_of(out.path.begin(), out.path.end(), [](const auto& part) {
      return part == ".." || part == ".";
    });
    if (out.path.empty() || out.path.is_absolute() || leads_out ||
        (type != AE_IFREG && type != AE_IFDIR) || archive_entry_hardlink(entry) != nullptr)
      damaged("it has a link, or a path outside the run");
    return true;
  }

  std::string_view next_bytes() {
    const la_ssize_t got = archive_read_data(tar_.get(), content_.data(), content_.size());
    need(got);
    return {content_.data(), static_cast<std::size_t>(got)};
  }

 private:
  static la_ssize_t on_hunger(archive* /*tar*/, void* self, const void** bytes) {
    auto& reader = *static_cast<TarReader*>(self);
    *bytes = reader.inflated_.data();
    return reader.inflate_more();
  }

  la_ssize_t inflate_more() {
    const int got = gzread(gzip_.get(), inflated_.data(), tar_buffer_size);
    int code = Z_OK;
    gzerror(gzip_.get(), &code);
    if (code == Z_OK) return got;
    archive_set_error(tar_.get(), EIO, "%s",
                      code == Z_BUF_ERROR ? "it ends too early" : zError(code));
    return ARCHIVE_FATAL;
  }

  void need(la_ssize_t result) const {
    if (result < ARCHIVE_OK) damaged(archive_problem(tar_.get()));
  }
  [[noreturn]] void damaged(const std::string& how) const {
    throw UsageError(name_ + " is damaged (" + how + "); restore it from a copy");
  }

  std::string name_;
  std::vector<char> inflated_ = std::vector<char>(tar_buffer_size);
  std::vector<char> content_ = std::vector<char>(tar_buffer_size);
  std::unique_ptr<gzFile_s, decltype(&gzclose)> gzip_{nullptr, gzclose};
  std::unique_ptr<archive, decltype(&archive_read_free)> tar_{archive_read_new(),
                                                              archive_read_free};
};

}  // namespace

void write_tar(const std::filesystem::path& folder, const std::vector<std::filesystem::path>& paths,
               const std::function<void(std::string_view)>& sink) {
  TarWriter writer(sink);
  for (const std::filesystem::path& path : paths) writer.add(folder / path, path);
  writer.finish();
}

void read_tar(const Fd& archive, const std::string& name,
              const std::function<void(const TarEntry&, const NextBytes&)>& visit) {
  TarReader reader(archive, name);
  const NextBytes next = [&reader] { return reader.next_bytes(); };
  for (TarEntry entry; reader.next_entry(entry);) visit(entry, next);
}

}  // namespace clew
