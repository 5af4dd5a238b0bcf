#include "harness/node/disk/unlinked_files.h"

#define FUSE_USE_VERSION 35
#include <fuse3/fuse_lowlevel.h>
#include <linux/fuse.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <cstring>
#include <map>
#include <mutex>
#include <optional>

#include "harness/error.h"

namespace clew {

#if FUSE_VERSION >= FUSE_MAKE_VERSION(3, 14)
namespace {

std::mutex open_nodes_mutex;
std::map<std::uint64_t, std::uint64_t> open_nodes;  // By file handle.
thread_local fuse_in_header current_request;        // The thread that reads one responds to it.

template <class Part>
Part part_of(const void* message, std::size_t offset = 0) {
  Part part{};
  std::memcpy(&part, static_cast<const char*>(message) + offset, sizeof part);
  return part;
}

std::optional<fuse_attr> attributes_if_open(std::uint64_t node) {
  const std::lock_guard lock(open_nodes_mutex);
  const auto open =
      std::ranges::find_if(open_nodes, [node](const auto& each) { return each.second == node; });
  struct stat file {};
  if (open == open_nodes.end() || ::fstat(static_cast<int>(open->first), &file) != 0)
    return std::nullopt;
  fuse_attr attributes{};  // With no links, though the undo log may keep one.
  attributes.ino = file.st_ino;
  attributes.size = static_cast<std::uint64_t>(file.st_size);
  attributes.blocks = static_cast<std::uint64_t>(file.st_blocks);
  attributes.blksize = static_cast<std::uint32_t>(file.st_blksize);
  attributes.atime = static_cast<std::uint64_t>(file.st_atim.tv_sec);
  attributes.mtime = static_cast<std::uint64_t>(file.st_mtim.tv_sec);
  attributes.ctime = static_cast<std::uint64_t>(file.st_ctim.tv_sec);
  attributes.atimensec = static_cast<std::uint32_t>(file.st_atim.tv_nsec);
  attributes.mtimensec = static_cast<std::uint32_t>(file.st_mtim.tv_nsec);
  attributes.ctimensec = static_cast<std::uint32_t>(file.st_ctim.tv_nsec);
  attributes.mode = file.st_mode;
  attributes.uid = file.st_uid;
  attributes.gid = file.st_gid;
  return attributes;
}

ssize_t receive_request(int device, void* buffer, std::size_t size, void* /*user*/) {
  const ssize_t got = ::read(device, buffer, size);
  if (got < static_cast<ssize_t>(sizeof current_request)) return got;
  current_request = part_of<fuse_in_header>(buffer);
  if (current_request.opcode == FUSE_RELEASE) {
    const std::lock_guard lock(open_nodes_mutex);
    open_nodes.erase(part_of<fuse_release_in>(buffer, sizeof current_request).fh);
  }
  return got;
}

ssize_t send_attributes(int device, const fuse_attr& attributes) {
  struct {
    fuse_out_header header;
    fuse_attr_out body;
  } response{};
  response.header = {.len = sizeof response, .error = 0, .unique = current_request.unique};
  response.body.attr = attributes;
  return ::write(device, &response, sizeof response);
}

ssize_t send_opened(int device, const iovec* parts, int count) {
  const bool created = current_request.opcode == FUSE_CREATE;
  const void* body = parts[1].iov_base;
  const auto opened = part_of<fuse_open_out>(body, created ? sizeof(fuse_entry_out) : 0);
  const std::lock_guard lock(open_nodes_mutex);  // The release may come at once.
  const ssize_t sent = ::writev(device, parts, count);
  if (sent >= 0)
    open_nodes[opened.fh] = created ? part_of<fuse_entry_out>(body).nodeid : current_request.nodeid;
  return sent;
}

ssize_t send_response(int device, iovec* parts, int count, void* /*user*/) {
  const auto header = part_of<fuse_out_header>(parts[0].iov_base);
  const std::uint32_t opcode = header.unique == current_request.unique ? current_request.opcode : 0;
  if (header.error == 0 && (opcode == FUSE_OPEN || opcode == FUSE_CREATE))
    return send_opened(device, parts, count);
  if (header.error == -ESTALE && opcode == FUSE_GETATTR)
    if (const auto attributes = attributes_if_open(current_request.nodeid))
      return send_attributes(device, *attributes);
  return ::writev(device, parts, count);
}

}  // namespace

void serve_fstat_of_unlinked_files(fuse_session* mounted) {
  fuse_custom_io io{};
  io.read = receive_request;
  io.writev = send_response;
  if (fuse_session_custom_io(mounted, &io, fuse_session_fd(mounted)) != 0)
    throw EnvironmentError("libfuse does not let its responses be corrected");
}
#else
void serve_fstat_of_unlinked_files(fuse_session* /*mounted*/) {}
#endif

}  // namespace clew
