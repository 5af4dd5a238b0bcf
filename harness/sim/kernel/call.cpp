#include "harness/sim/kernel/call.h"

#include <algorithm>
#include <array>
#include <climits>

#include "harness/sim/kernel/kernel.h"

namespace clew::sim {
namespace {

constexpr long restart_unless_handler_forbids = -512;  // The kernel's own ERESTARTSYS.

// Longer than any run, and short enough to add.
constexpr std::int64_t longest_seconds = 4'000'000'000;

Buffers without_first(const Buffers& buffers, std::size_t skip) {
  Buffers rest;
  for (const iovec& buffer : buffers) {
    const std::size_t skipped = std::min(skip, buffer.iov_len);
    skip -= skipped;
    rest.push_back({static_cast<char*>(buffer.iov_base) + skipped, buffer.iov_len - skipped});
  }
  return rest;
}

iovec guest_range(Address address, std::size_t size) {
  return {reinterpret_cast<void*>(address), size};  // NOLINT(performance-no-int-to-ptr)
}

}  // namespace

Buffers one_buffer(Address address, std::size_t size) { return {guest_range(address, size)}; }

std::size_t size_of(const Buffers& buffers) {
  std::size_t size = 0;
  for (const iovec& buffer : buffers) size += buffer.iov_len;
  return size;
}

Call::Call(Kernel& of, Thread& caller, const SystemCall& asked)
    : kernel(of), thread(caller), process(*caller.process), raw(asked) {}

void Call::read(Address from, void* to, std::size_t size) const {
  const iovec range = guest_range(from, size);
  if (!kernel.interceptor.read(thread.id, {&range, 1}, {static_cast<char*>(to), size}))
    throw CallError{EFAULT};
}

void Call::write(Address to, const void* from, std::size_t size) const {
  const iovec range = guest_range(to, size);
  if (!kernel.interceptor.write(thread.id, {&range, 1}, {static_cast<const char*>(from), size}))
    throw CallError{EFAULT};
}

std::string Call::get_path(Address from) const {
  std::string path;
  for (std::array<char, 256> piece; path.size() < PATH_MAX;) {
    const std::size_t size = piece.size() - from % piece.size();  // The next page may be missing.
    read(from, piece.data(), size);
    const std::string_view text(piece.data(), size);
    path += text.substr(0, text.find('\0'));
    if (text.find('\0') != std::string_view::npos) return path;
    from += size;
  }
  throw CallError{ENAMETOOLONG};
}

Buffers Call::get_buffers(Address iovecs, std::size_t count) const {
  if (count > IOV_MAX) throw CallError{EINVAL};
  return get_array<iovec>(iovecs, count);
}

std::string Call::gather(const Buffers& from, std::size_t skip, std::size_t size) const {
  if (file_bytes) return file_bytes->substr(skip, size);
  std::string bytes(size, '\0');
  if (!kernel.interceptor.read(thread.id, skip == 0 ? from : without_first(from, skip), bytes))
    throw CallError{EFAULT};
  return bytes;
}

void Call::scatter(const Buffers& to, std::size_t skip, std::string_view bytes) const {
  if (file_bytes) return void(file_bytes->replace(skip, bytes.size(), bytes));
  if (!kernel.interceptor.write(thread.id, skip == 0 ? to : without_first(to, skip), bytes))
    throw CallError{EFAULT};
}

void Call::time_out_after(Nanos span) {
  deadline = span == forever ? forever : kernel.timers.now() + std::max(span, Nanos{0});
}

void Call::wake_on(WaitQueue& queue) const { queue.add(kernel.scheduler, thread.id); }

Answer Call::wait(long late, OnSignal on_signal) const {
  if (kernel.timers.now() >= deadline) return late;
  if (on_signal != OnSignal::keep_waiting && has_signal_to_handle(kernel, thread))
    return on_signal == OnSignal::restart && deadline == forever ? restart_unless_handler_forbids
                                                                 : -EINTR;
  return Answer::Kind::wait;
}

Nanos Call::time_left() const { return std::max(deadline - kernel.timers.now(), Nanos{0}); }

int Call::refuse(const std::string& what, int error) const {
  if (process.is_harness) return -error;
  if (!process.refusals.contains(what))
    kernel.unmodelled.note_refusal(kernel.timers.now(), process.node, what);
  process.refusals[what] = process.processor_time;
  process.fallbacks.erase(what);
  return -error;
}

void Call::note_unmodelled(const std::string& what) const {
  if (!process.is_harness) kernel.unmodelled.note(process.node, what);
}

Nanos span_of(const timespec& time) {
  if (time.tv_sec < 0 || time.tv_nsec < 0 || time.tv_nsec >= 1'000'000'000) throw CallError{EINVAL};
  return std::chrono::seconds(std::min(time.tv_sec, longest_seconds)) + Nanos(time.tv_nsec);
}

Nanos span_of(const timeval& time) {
  if (time.tv_usec < 0) throw CallError{EINVAL};
  return span_of(timespec{time.tv_sec + time.tv_usec / 1'000'000, time.tv_usec % 1'000'000 * 1000});
}

timespec to_timespec(Nanos time) {
  return {time.count() / 1'000'000'000, time.count() % 1'000'000'000};
}

timeval to_timeval(Nanos time) {
  return {time.count() / 1'000'000'000, time.count() % 1'000'000'000 / 1000};
}

}  // namespace clew::sim
