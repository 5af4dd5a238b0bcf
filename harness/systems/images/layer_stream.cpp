#include "harness/systems/images/layer_stream.h"

#include <archive.h>
#include <fcntl.h>
#include <openssl/evp.h>
#include <sys/stat.h>

#include <new>

#include "harness/error.h"
#include "harness/util/text.h"

namespace clew {
namespace {

constexpr std::size_t layer_piece_bytes = std::size_t{256} << 10U;

[[noreturn]] void refuse_compression(archive* reader) {
  const char* why = archive_error_string(reader);
  throw EnvironmentError(std::string("cannot be decompressed: ") + (why == nullptr ? "" : why));
}

}  // namespace

LayerStream::Hash LayerStream::new_hash() {
  Hash hash(EVP_MD_CTX_new(), EVP_MD_CTX_free);
  if (!hash || EVP_DigestInit_ex(hash.get(), EVP_sha256(), nullptr) != 1) throw std::bad_alloc();
  return hash;
}

std::string LayerStream::digest_in(const Hash& hash) {
  std::string sum(32, '\0');
  EVP_DigestFinal_ex(hash.get(), reinterpret_cast<unsigned char*>(sum.data()), nullptr);
  return "sha256:" + to_hex(sum);
}

LayerStream::LayerStream(const std::filesystem::path& file, const Descriptor& layer)
    : file_(::open(file.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC)),
      reader_(archive_read_new(), archive_read_free),
      buffer_(layer_piece_bytes) {
  const std::string again = "; build or copy the image again";
  struct stat status {};
  if (!file_ || ::fstat(file_.get(), &status) != 0)
    throw EnvironmentError(errno_text("cannot be read: " + file.string(), errno));
  if (static_cast<std::uint64_t>(status.st_size) != layer.size || !S_ISREG(status.st_mode))
    throw EnvironmentError("has " + std::to_string(status.st_size) + " bytes in place of " +
                           std::to_string(layer.size) + again);
  const Hash whole = new_hash();
  for (ssize_t got = 0; (got = ::read(file_.get(), buffer_.data(), buffer_.size())) > 0;)
    EVP_DigestUpdate(whole.get(), buffer_.data(), static_cast<std::size_t>(got));
  if (const std::string found = digest_in(whole); found != layer.digest)
    throw EnvironmentError("has the digest " + found + " in place of " + layer.digest + again);

  ::lseek(file_.get(), 0, SEEK_SET);
  if (!reader_) throw std::bad_alloc();
  archive_read_support_filter_gzip(reader_.get());
  archive_read_support_filter_zstd(reader_.get());
  archive_read_support_format_raw(reader_.get());
  archive_read_support_format_empty(reader_.get());
  if (archive_read_open_fd(reader_.get(), file_.get(), layer_piece_bytes) != ARCHIVE_OK)
    refuse_compression(reader_.get());
  archive_entry* entry = nullptr;
  const int code = archive_read_next_header(reader_.get(), &entry);
  is_empty_ = code == ARCHIVE_EOF;
  if (code != ARCHIVE_OK && !is_empty_) refuse_compression(reader_.get());
}

std::string_view LayerStream::next() {
  if (is_empty_) return {};
  const la_ssize_t got = archive_read_data(reader_.get(), buffer_.data(), buffer_.size());
  if (got < 0) refuse_compression(reader_.get());
  is_empty_ = got == 0;
  EVP_DigestUpdate(hash_.get(), buffer_.data(), static_cast<std::size_t>(got));
  return {buffer_.data(), static_cast<std::size_t>(got)};
}

std::string LayerStream::digest() { return digest_in(hash_); }

}  // namespace clew
