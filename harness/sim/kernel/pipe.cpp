#include "harness/sim/kernel/pipe.h"

#include <climits>

#include "harness/sim/kernel/byte_queue.h"
#include "harness/sim/kernel/kernel.h"
#include "harness/util/check.h"

namespace clew::sim {
namespace {

struct PipeBuffer {
  ByteQueue bytes{};
  OpenFile *reader = nullptr, *writer = nullptr;  // Null once closed.

  std::size_t room() const { return pipe_capacity - bytes.size(); }
  void drop(std::size_t count) {
    const bool was_full = room() < PIPE_BUF;
    bytes.drop(std::min(count, bytes.size()));
    if (was_full && writer != nullptr) writer->notify(EPOLLOUT | EPOLLWRNORM);
  }
};

class PipeEnd : public OpenFile {
 public:
  PipeEnd(std::shared_ptr<PipeBuffer> pipe, int flags) : OpenFile(flags), pipe_(std::move(pipe)) {}

  Answer read(Call& /*call*/, const Buffers& /*to*/) override { return -EBADF; }
  Answer write(Call& /*call*/, const Buffers& /*from*/) override { return -EBADF; }
  long readable_bytes() const override { return static_cast<long>(pipe_->bytes.size()); }
  mode_t type() const override { return S_IFIFO; }
  PipeBuffer& buffer() const { return *pipe_; }

 protected:
  const std::shared_ptr<PipeBuffer> pipe_;
};

class PipeReader final : public PipeEnd {
 public:
  using PipeEnd::PipeEnd;
  ~PipeReader() override {
    pipe_->reader = nullptr;
    if (pipe_->writer != nullptr) pipe_->writer->notify(EPOLLERR);
  }

  std::uint32_t readiness() override {
    return (pipe_->bytes.empty() ? 0U : EPOLLIN | EPOLLRDNORM) |
           (pipe_->writer == nullptr ? EPOLLHUP : 0U);
  }

  Answer read(Call& call, const Buffers& to) override {
    if (size_of(to) == 0) return 0;
    if (pipe_->bytes.empty()) return pipe_->writer == nullptr ? 0 : would_block(call);
    const std::string bytes = pipe_->bytes.peek(size_of(to));
    call.scatter(to, 0, bytes);
    pipe_->drop(bytes.size());
    return bytes.size();
  }
};

class PipeWriter final : public PipeEnd {
 public:
  using PipeEnd::PipeEnd;
  ~PipeWriter() override {
    pipe_->writer = nullptr;
    if (pipe_->reader != nullptr) pipe_->reader->notify(EPOLLHUP);
  }

  std::uint32_t readiness() override {
    return (pipe_->room() < PIPE_BUF ? 0U : EPOLLOUT | EPOLLWRNORM) |
           (pipe_->reader == nullptr ? EPOLLERR : 0U);
  }

  Answer write(Call& call, const Buffers& from) override {
    const std::size_t size = size_of(from);
    if (size == 0) return 0;
    if (pipe_->reader == nullptr) {
      signal_thread(call.kernel, call.thread, signal_from(call.process, SIGPIPE));
      return call.progress > 0 ? Answer(call.progress) : -EPIPE;
    }
    const bool is_atomic = size <= PIPE_BUF;
    const std::size_t fits = std::min(size - call.progress, pipe_->room());
    if (fits > 0 && (!is_atomic || fits == size)) {
      pipe_->bytes.push(call.gather(from, call.progress, fits));
      pipe_->reader->notify(EPOLLIN | EPOLLRDNORM);
      call.progress += fits;
      CLEW_CHECK(pipe_->bytes.size() <= pipe_capacity && call.progress <= size);
    }
    if (call.progress == size) return size;
    const Answer blocked = would_block(call);
    return blocked.is_error() && call.progress > 0 ? Answer(call.progress) : blocked;
  }
};

}  // namespace

std::pair<std::shared_ptr<OpenFile>, std::shared_ptr<OpenFile>> open_pipe(int flags) {
  const auto pipe = std::make_shared<PipeBuffer>();
  auto reader = std::make_shared<PipeReader>(pipe, O_RDONLY | (flags & O_NONBLOCK));
  auto writer = std::make_shared<PipeWriter>(pipe, O_WRONLY | (flags & O_NONBLOCK));
  pipe->reader = reader.get();
  pipe->writer = writer.get();
  return {std::move(reader), std::move(writer)};
}

std::string peek_into_pipe(const OpenFile& reader, std::size_t most) {
  return dynamic_cast<const PipeEnd&>(reader).buffer().bytes.peek(most);
}

void drop_from_pipe(OpenFile& reader, std::size_t count) {
  dynamic_cast<PipeEnd&>(reader).buffer().drop(count);
}

bool are_ends_of_one_pipe(const OpenFile& reader, const OpenFile& writer) {
  return dynamic_cast<const PipeEnd&>(reader).buffer().writer == &writer;
}

}  // namespace clew::sim
