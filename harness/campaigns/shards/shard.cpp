#include "harness/campaigns/shards/shard.h"

#include <fcntl.h>
#include <sys/file.h>

#include <algorithm>
#include <cerrno>
#include <charconv>

#include "harness/campaigns/shards/scheduler.h"
#include "harness/error.h"

namespace clew {

ShardNumber parse_shard(const std::string& text) {
  ShardNumber shard;
  if (text.empty()) return shard;
  const std::size_t slash = std::min(text.find('/'), text.size());
  const auto number = [&](std::size_t from, std::size_t to, std::size_t& out) {
    const auto [end, error] = std::from_chars(text.data() + from, text.data() + to, out);
    return error == std::errc{} && end == text.data() + to && from < to;
  };
  if (slash == text.size() || !number(0, slash, shard.index) ||
      !number(slash + 1, text.size(), shard.count) || shard.index < 1 || shard.index > shard.count)
    throw UsageError("--shard: '" + text + "' is not a shard; write 2/5 for the second of five");
  return shard;
}

void ShardOptions::declare(OptionSet& options) {
  options.add(
      "--shard", &shard, "I/N",
      "run shard I of N, such as 2/5. auto takes both numbers from the scheduler, and "
      "auto/5 only I. Each shard has the whole of any --budget, and clew collect merges them");
  options.add(
      "--batch", &batch, "NAME",
      "the name that all shards share. Tests, a matrix or a certification that are started again "
      "under their name resume; default: with --shard auto, the scheduler's job ID");
}

void ShardOptions::resolve() {
  constexpr const char* letters =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.";
  if (batch.empty() && shard.starts_with("auto")) batch = batch_here();
  if (batch.find_first_not_of(letters) != std::string::npos || batch.starts_with('.'))
    throw UsageError("--batch: '" + batch + "' must be made of letters, digits, '-', '_' and '.'");
  if (!shard.empty()) shard = parse_shard(shard_here(shard)).text();
}

void ShardOptions::need_batch() const {
  if (batch.empty() && parse_shard(shard).count > 1)
    throw UsageError("--shard: add --batch NAME, with one name for all shards");
}

EnvironmentError cannot_make_in_store(const std::filesystem::path& folder,
                                      const std::error_code& error) {
  return EnvironmentError("cannot make the folder " + folder.string() + ": " + error.message() +
                          "; choose another one with --store DIR");
}

Fd lock_shard(const std::filesystem::path& folder) {
  std::error_code error;
  std::filesystem::create_directories(folder, error);
  if (error) throw cannot_make_in_store(folder, error);
  Fd lock(::open((folder / "lock").c_str(), O_CREAT | O_RDWR | O_NOFOLLOW | O_CLOEXEC, 0644));
  if (!lock) throw EnvironmentError(errno_text("open(" + folder.string() + "/lock)", errno));
  if (::flock(lock.get(), LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK)
    throw EnvironmentError("another clew is running this shard, in " + folder.string() +
                           "; give each job a --shard of its own");
  return lock;
}

}  // namespace clew
