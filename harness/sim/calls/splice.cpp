// splice, as a read and a write through the supervisor's memory. Bytes leave their source only when
// the other side has taken them, so a call that waits holds none.

#include <sys/syscall.h>

#include "harness/sim/calls/file_content.h"
#include "harness/sim/kernel/call_table.h"
#include "harness/sim/kernel/kernel.h"
#include "harness/sim/kernel/pipe.h"

namespace clew::sim {
namespace {

struct SpliceEnd {
  int fd = -1;
  Address offset = 0;
  std::shared_ptr<OpenFile> file{};  // Null for a real one.

  bool is_pipe() const { return file && file->type() == S_IFIFO; }
  off_t position(const Call& call) const {
    const off_t at = offset == 0 ? at_offset : call.get<off_t>(offset);
    if (offset != 0 && at < 0) throw CallError{EINVAL};
    return at;
  }
  void advance(const Call& call, long bytes) const {
    if (offset != 0 && bytes > 0) call.put(offset, position(call) + bytes);
  }
};

// `wrong_access`: how it must not have been opened.
SpliceEnd splice_end(const Call& call, int fd, Address offset, int wrong_access) {
  SpliceEnd end{fd, offset, call.process.descriptors.emulated(fd)};
  const int flags =
      end.file ? end.file->status_flags : ::fcntl(copy_descriptor(call, fd).get(), F_GETFL);
  if (end.is_pipe() && offset != 0) throw CallError{ESPIPE};
  if (flags < 0 || (flags & O_ACCMODE) == wrong_access) throw CallError{EBADF};
  if ((end.file && (offset != 0 || end.file->type() == 0)) ||
      (!end.file && wrong_access == O_RDONLY && (flags & O_APPEND) != 0))
    throw CallError{EINVAL};
  return end;
}

// Of Call::file_bytes, as many as fit now.
Answer write_what_fits(Call& call, OpenFile& file) {
  const int flags = std::exchange(file.status_flags, file.status_flags | O_NONBLOCK);
  call.progress = 0;
  const Answer answer = file.write(call, one_buffer(0, call.file_bytes->size()));
  file.status_flags = flags;
  return answer;
}

// Into Call::file_bytes.
Answer read_spliced(Call& call, const SpliceEnd& from, std::size_t size) {
  std::string& bytes = call.file_bytes.emplace();
  const off_t at = from.position(call);
  const Answer answer = read_any(call, from.fd, one_buffer(0, size), at);
  if (answer.kind != pass_on) return answer;
  const Fd file = copy_descriptor(call, from.fd);
  bytes.resize(size);
  const ssize_t got = at == at_offset ? ::read(file.get(), bytes.data(), size)
                                      : ::pread(file.get(), bytes.data(), size, at);
  if (got < 0) return -errno;
  bytes.resize(static_cast<std::size_t>(got));
  return got;
}

Answer splice_into_pipe(Call& call, const SpliceEnd& from, OpenFile& pipe, std::size_t size,
                        bool dont_wait) {
  if ((pipe.readiness() & EPOLLERR) != 0) return pipe.write(call, one_buffer(0, size));  // EPIPE
  if (pipe.readiness() == 0) return pipe.would_block(call, dont_wait);
  const std::size_t room = pipe_capacity - static_cast<std::size_t>(pipe.readable_bytes());
  const Answer got = read_spliced(call, from, std::min(size, room));
  if (got.value <= 0) return got;
  from.advance(call, got.value);
  return write_what_fits(call, pipe);
}

// Call::progress is set once a disk has the bytes, while a synchronous write still waits.
Answer splice_into_real_file(Call& call, OpenFile& pipe, const SpliceEnd& to) {
  const std::string& bytes = call.file_bytes.value();
  const off_t at = to.position(call);
  Answer put = write_any(call, to.fd, one_buffer(0, bytes.size()), at);
  if (put.kind == pass_on) {
    const Fd file = copy_descriptor(call, to.fd);
    const ssize_t count = at == at_offset ? ::write(file.get(), bytes.data(), bytes.size())
                                          : ::pwrite(file.get(), bytes.data(), bytes.size(), at);
    put = count < 0 ? -errno : count;
  }
  const bool is_syncing = put.kind == Answer::Kind::wait && !call.is_held;
  const long taken = is_syncing ? call.written.to - call.written.from : put.value;
  if (call.progress == 0 && taken > 0)
    drop_from_pipe(pipe, call.progress = static_cast<std::size_t>(taken));
  to.advance(call, put.value);
  return put;
}

Answer sys_splice(Call& call, int in, Address in_offset, int out, Address out_offset,
                  std::size_t size, unsigned flags) {
  if (size == 0) return 0;
  // The other flags are hints.
  if ((flags & ~unsigned{SPLICE_F_MOVE | SPLICE_F_NONBLOCK | SPLICE_F_MORE | SPLICE_F_GIFT}) != 0)
    return -EINVAL;
  const SpliceEnd from = splice_end(call, in, in_offset, O_WRONLY),
                  to = splice_end(call, out, out_offset, O_RDONLY);
  if (!from.is_pipe() && !to.is_pipe()) return -EINVAL;
  if (call.progress > 0) return splice_into_real_file(call, *from.file, to);
  call.is_first_attempt = true;
  const bool dont_wait = (flags & SPLICE_F_NONBLOCK) != 0 ||
                         (from.is_pipe() && from.file->is_nonblocking()) ||
                         (to.is_pipe() && to.file->is_nonblocking());
  if (!from.is_pipe()) return splice_into_pipe(call, from, *to.file, size, dont_wait);
  OpenFile& pipe = *from.file;
  if (to.is_pipe() && are_ends_of_one_pipe(pipe, *to.file)) return -EINVAL;
  if (pipe.readiness() == 0) return pipe.would_block(call, dont_wait);
  if (call.file_bytes.emplace(peek_into_pipe(pipe, size)).empty()) return 0;
  if (!to.file) return splice_into_real_file(call, pipe, to);
  const Answer put = write_what_fits(call, *to.file);
  if (put.value == -EAGAIN) return to.file->would_block(call, dont_wait && to.is_pipe());
  if (put.value > 0) drop_from_pipe(pipe, static_cast<std::size_t>(put.value));
  return put;
}

}  // namespace

void add_splice_calls(CallTable& table) {
  table.emulate<sys_splice>(SYS_splice);
  // Callers fall back to read and write, as they must for many kinds of file.
  table.refuse<EINVAL>({SYS_tee, SYS_vmsplice});
}

}  // namespace clew::sim
