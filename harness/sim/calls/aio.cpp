// Linux AIO: io_submit() and its kin.

#include <fcntl.h>
#include <linux/aio_abi.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>

#include "harness/sim/intercept/memory_map.h"
#include "harness/sim/kernel/call_table.h"
#include "harness/sim/kernel/kernel.h"

namespace clew::sim {
namespace {

constexpr std::size_t longest_aio = 0x7ffff000;  // As for each read and write of Linux.

AioContext& aio_context_of(Call& call, Address id) {
  const auto found = call.process.aio_contexts.find(id);
  if (found == call.process.aio_contexts.end()) throw CallError{EINVAL};
  return *found->second;
}

// Linux returns the address of a ring of completions. libaio reads there, and makes the call if it
// finds no ring, so the header of a mapped program will do.
Answer sys_io_setup(Call& call, unsigned events, Address id_to) {
  constexpr std::size_t most_events = 65536, most_contexts = 256, smallest_ring = 127;
  auto& contexts = call.process.aio_contexts;
  if (events == 0 || call.get<Address>(id_to) != 0) return -EINVAL;
  if (events > most_events || contexts.size() >= most_contexts) return -EAGAIN;
  const auto mappings = memory_map(call.thread.id);
  const auto program = std::ranges::find(mappings, call.process.program, &Mapping::path);
  Address id = (program == mappings.end() ? mappings.front() : *program).begin;
  while (contexts.contains(id)) id += sizeof id;
  call.put(id_to, id);
  contexts[id] = std::make_shared<AioContext>(call.kernel.timers,
                                              std::max(std::size_t{2} * events, smallest_ring));
  return 0;
}

Answer sys_io_destroy(Call& call, Address id) {
  AioContext& context = aio_context_of(call, id);
  if (!context.is_idle()) {
    call.wake_on(context.waiters);
    return Answer::Kind::wait;
  }
  context.waiters.wake_all();
  call.process.aio_contexts.erase(id);
  return 0;
}

long or_errno(long result) { return result < 0 ? -errno : result; }

long aio_read_into(Call& call, const RealFile& file, int fd, const Buffers& to, off_t at) {
  std::string bytes(std::min(size_of(to), longest_aio), '\0');
  const long got = file.disk != nullptr
                       ? file.disk->model().read(fd, bytes.data(), bytes.size(), at)
                       : or_errno(::pread(fd, bytes.data(), bytes.size(), at));
  if (got > 0)
    call.scatter(to, 0, std::string_view(bytes).substr(0, static_cast<std::size_t>(got)));
  return got;
}

long aio_write_from(Call& call, const RealFile& file, int fd, const Buffers& from, off_t at) {
  const std::string bytes = call.gather(from, 0, std::min(size_of(from), longest_aio));
  if (bytes.empty()) return 0;
  call.kernel.host_files.set_modified(file.device, file.inode,
                                      call.kernel.read_clock(call.process, CLOCK_REALTIME));
  return file.disk != nullptr ? file.disk->model().write(fd, bytes.data(), bytes.size(), at)
                              : or_errno(::pwrite(fd, bytes.data(), bytes.size(), at));
}

// Reads or writes Call::real. Returns whether that must be synced.
bool aio_transfer(Call& call, const iocb& asked, AioContext::Request& request) {
  const Fd copy = copy_descriptor(call, static_cast<int>(asked.aio_fildes));
  const int flags = ::fcntl(copy.get(), F_GETFL), kind = asked.aio_lio_opcode,
            more = asked.aio_rw_flags;
  const bool reads = kind == IOCB_CMD_PREAD || kind == IOCB_CMD_PREADV;
  if ((flags & O_ACCMODE) == (reads ? O_WRONLY : O_RDONLY)) throw CallError{EBADF};
  if (asked.aio_offset < 0) throw CallError{EINVAL};
  // RWF_HIPRI only asks to poll the device.
  if ((more & ~(RWF_NOWAIT | RWF_HIPRI | RWF_SYNC | RWF_DSYNC | RWF_APPEND)) != 0)
    throw CallError{EOPNOTSUPP};
  const Buffers buffers = kind == IOCB_CMD_PREADV || kind == IOCB_CMD_PWRITEV
                              ? call.get_buffers(asked.aio_buf, asked.aio_nbytes)
                              : one_buffer(asked.aio_buf, asked.aio_nbytes);
  struct stat status {};
  ::fstat(copy.get(), &status);
  const bool appends = !reads && ((flags & O_APPEND) != 0 || (more & RWF_APPEND) != 0);
  const off_t at = appends ? status.st_size : asked.aio_offset;
  // As on ext4, only a direct write within the file can do without waiting.
  if (const bool is_direct = (flags & O_DIRECT) != 0;
      !reads && (more & RWF_NOWAIT) != 0 &&
      (!is_direct || std::cmp_greater(size_of(buffers), status.st_size - at))) {
    request.completion.result = is_direct ? -EAGAIN : -EOPNOTSUPP;
    return false;
  }
  const long moved = request.completion.result =
      (reads ? aio_read_into : aio_write_from)(call, *call.real, copy.get(), buffers, at);
  request.range = {at, at + moved};
  request.data_only = (flags & O_SYNC) != O_SYNC && (more & RWF_SYNC) == 0;
  return !reads && moved > 0 && ((flags & O_DSYNC) != 0 || (more & (RWF_SYNC | RWF_DSYNC)) != 0);
}

void submit_one(Call& call, AioContext& context, Address at) {
  const auto asked = call.get<iocb>(at);
  const int fd = static_cast<int>(asked.aio_fildes), kind = asked.aio_lio_opcode;
  if (context.is_full()) throw CallError{EAGAIN};
  call.real.reset();
  const RealFile* file = real_file(call, fd);
  if (kind == IOCB_CMD_POLL || call.process.descriptors.emulated(fd) ||
      (file != nullptr && file->is_random))
    throw CallError{-call.refuse("AIO on anything but files", EINVAL)};
  if (file == nullptr) throw CallError{EBADF};
  AioContext::Request request{.completion = {asked.aio_data, at},
                              .data_only = kind == IOCB_CMD_FDSYNC};
  if ((asked.aio_flags & IOCB_FLAG_RESFD) != 0) {
    const auto bell = static_cast<int>(asked.aio_resfd);
    request.bell = std::dynamic_pointer_cast<EventCounter>(call.process.descriptors.emulated(bell));
    if (!request.bell) throw CallError{is_open(call.thread.id, bell) ? EINVAL : EBADF};
  }
  const bool is_sync = kind == IOCB_CMD_FSYNC || kind == IOCB_CMD_FDSYNC;
  if (!is_sync && kind != IOCB_CMD_PREAD && kind != IOCB_CMD_PREADV && kind != IOCB_CMD_PWRITE &&
      kind != IOCB_CMD_PWRITEV)
    throw CallError{EINVAL};
  if ((is_sync || aio_transfer(call, asked, request)) && file->disk != nullptr)
    request.file = call.real;
  context.submit(std::move(request), fsync_time(call.kernel, call.process.node));
}

Answer sys_io_submit(Call& call, Address id, long count, Address requests) {
  AioContext& context = aio_context_of(call, id);
  if (count < 0) return -EINVAL;
  long taken = 0;
  try {
    for (; taken < count; ++taken, requests += sizeof(Address))
      submit_one(call, context, call.get<Address>(requests));
  } catch (const CallError&) {
    if (taken == 0) throw;
  }
  return taken;
}

Answer sys_io_getevents(Call& call, Address id, long least, long most, Address to,
                        Address timeout) {
  AioContext& context = aio_context_of(call, id);
  if (least < 0 || most < least) return -EINVAL;
  if (call.is_first_attempt && timeout != 0)
    call.time_out_after(span_of(call.get<timespec>(timeout)));
  if (std::ssize(context.completed) < least) {
    const Answer answer = call.wait(0, OnSignal::fail);
    if (answer.kind == Answer::Kind::wait) call.wake_on(context.waiters);
    if (answer.kind == Answer::Kind::wait || context.completed.empty()) return answer;
  }
  long given = 0;
  for (; given < most && !context.completed.empty(); ++given, to += sizeof(io_event)) {
    call.put(to, context.completed.front());
    context.completed.pop_front();
  }
  return given;
}

}  // namespace

void add_aio_calls(CallTable& table) {
  table.emulate<sys_io_setup>(SYS_io_setup);
  table.emulate<sys_io_destroy>(SYS_io_destroy);
  table.emulate<sys_io_submit>(SYS_io_submit);
  table.emulate<sys_io_getevents>(SYS_io_getevents);
  table.refuse_quietly<EINVAL>({SYS_io_cancel});  // Linux cancels no request on a file either.
  table.refuse<ENOSYS>({SYS_io_pgetevents});
}

}  // namespace clew::sim
