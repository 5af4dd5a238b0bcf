#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "harness/systems/images/manifest.h"
#include "harness/util/fd.h"

struct archive;
struct evp_md_ctx_st;

namespace clew {

using ArchiveReader = std::unique_ptr<archive, int (*)(archive*)>;

// The bytes of a layer without their compression. All of it throws EnvironmentError.
class LayerStream {
 public:
  // Checks the file's size and digest first.
  LayerStream(const std::filesystem::path& file, const Descriptor& layer);

  std::string_view next();  // Empty at the end.
  std::string digest();     // Of all that next() has returned. Once.

 private:
  using Hash = std::unique_ptr<evp_md_ctx_st, void (*)(evp_md_ctx_st*)>;
  static Hash new_hash();
  static std::string digest_in(const Hash& hash);

  Fd file_;
  Hash hash_ = new_hash();
  ArchiveReader reader_;
  bool is_empty_ = false;
  std::vector<char> buffer_;
};

}  // namespace clew
