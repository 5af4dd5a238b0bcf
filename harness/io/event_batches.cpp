#include "harness/io/event_batches.h"

#include <zlib.h>

#include <cstring>
#include <memory>
#include <string>

#include "harness/io/event_reader.h"

namespace clew {
namespace {

constexpr std::size_t batch_events = 2048, batch_bytes = std::size_t{1} << 20;
constexpr std::size_t batches_ahead = 8;
constexpr std::size_t longest_line = std::size_t{256} << 20;

// The lines of a plain or gzipped file.
class FileLines {
 public:
  explicit FileLines(const EventFile& file)
      : file_(file), in_(::gzopen(file.path.c_str(), "rbe"), ::gzclose) {
    if (!in_) throw NotStreamable("it cannot be opened");
  }

  // Without its line break. False at the end, where `line` is what follows the last line break.
  bool next(std::string_view& line) {
    for (;;) {
      const std::string_view rest(buffer_.data() + at_, size_ - at_);
      const std::size_t length = rest.find('\n');
      line = rest.substr(0, length);
      if (length != std::string_view::npos) {
        at_ += length + 1;
        return true;
      }
      if (!fill()) {
        line = {buffer_.data(), size_};
        return false;
      }
    }
  }

 private:
  bool fill() {
    file_.limits.check();
    std::memmove(buffer_.data(), buffer_.data() + at_, size_ -= at_);
    at_ = 0;
    if (size_ == room_) room_ *= 2;
    if (room_ > longest_line) throw NotStreamable("it does not have one event on each line");
    buffer_.resize(room_ + EventReader::padding());
    const int got =
        ::gzread(in_.get(), buffer_.data() + size_, static_cast<unsigned>(room_ - size_));
    int error = Z_OK;
    ::gzerror(in_.get(), &error);
    if (got < 0 || error != Z_OK) throw NotStreamable("it cannot be read to its end");
    size_ += static_cast<std::size_t>(got);
    if (!file_.await_more) return got > 0;
    ::gzclearerr(in_.get());  // It remembers the end.
    return got > 0 || file_.await_more();
  }

  const EventFile& file_;
  std::unique_ptr<gzFile_s, int (*)(gzFile)> in_;
  std::string buffer_;
  std::size_t room_ = std::size_t{512} << 10, at_ = 0, size_ = 0;
};

void prefetch_to_write(const void* address) {
#ifdef __x86_64__
  asm volatile("prefetchw (%0)" : : "r"(address));  // The builtin needs -mprfchw for this.
#else
  __builtin_prefetch(address, 1);
#endif
}

// Takes the events after `at` back from the cache of the core that has read them.
void reclaim_after(const std::vector<Op>& batch, std::size_t at) {
  constexpr std::size_t far = 8, near = 3;
  if (at + far >= batch.size()) return;
  const Op& op = batch[at + far];
  prefetch_to_write(&op.time);
  prefetch_to_write(&op.key);
  prefetch_to_write(&op.node);
  prefetch_to_write(&op.error);
  const Value& value = batch[at + near].value;
  if (!value.is_list()) return;
  prefetch_to_write(value.as_list().data());
  prefetch_to_write(value.as_list().data() + value.as_list().size());
}

// op = Op(), but it keeps the memory of its texts.
void make_fresh(Op& op) {
  auto& [index, time, process, kind, f, key, value, node, error, revision, served_by] = op;
  index = -1;
  time = {};
  process = revision = 0;
  kind = Kind::invoke;
  value = {};
  for (std::string* text : {&f, &key, &node, &error, &served_by})
    if (!text->empty()) text->clear();
}

}  // namespace

EventBatches::EventBatches(const EventFile& file)
    : reader_([this, &file](const std::stop_token& stop) {
        std::exception_ptr error;
        try {
          read(file, stop);
        } catch (...) { error = std::current_exception(); }
        const std::lock_guard lock(mutex_);
        error_ = error;
        ended_ = true;
        changed_.notify_all();
      }) {}

[[gnu::flatten]] void EventBatches::read(const EventFile& file, const std::stop_token& stop) {
  FileLines lines(file);
  const LineParser parse = file.parser();
  std::vector<Op> batch;
  std::size_t bytes = 0, events = 0;
  for (bool more = true; more;) {
    std::string_view line;
    more = lines.next(line);
    if (line.ends_with('\r')) line.remove_suffix(1);
    if (line.empty()) continue;
    if (events == 0) batch.resize(batch_events);
    reclaim_after(batch, events);
    make_fresh(batch[events]);
    if (parse(line, !more, batch[events])) {
      ++events;
    } else {
      cut_ = true;
    }
    bytes += line.size();
    if (events < batch_events && bytes < batch_bytes) continue;
    batch.resize(events);
    if (!hand_over(batch, stop)) return;
    bytes = events = 0;
  }
  batch.resize(events);
  if (!batch.empty()) hand_over(batch, stop);
}

bool EventBatches::hand_over(std::vector<Op>& batch, const std::stop_token& stop) {
  std::vector<Op> spare;
  {
    std::unique_lock lock(mutex_);
    if (!changed_.wait(lock, stop, [this] { return full_.size() < batches_ahead; })) return false;
    full_.push_back(std::move(batch));
    if (!used_.empty()) {
      spare = std::move(used_.back());
      used_.pop_back();
    }
  }
  changed_.notify_all();
  batch = std::move(spare);
  return true;
}

std::vector<Op> EventBatches::next() {
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [this] { return ended_ || !full_.empty(); });
  if (error_) std::rethrow_exception(error_);
  if (full_.empty()) return {};
  std::vector<Op> batch = std::move(full_.front());
  full_.pop_front();
  if (full_.size() == batches_ahead / 2) changed_.notify_all();  // Waking a thread is slow.
  return batch;
}

void EventBatches::reuse(std::vector<Op> batch) {
  const std::lock_guard lock(mutex_);
  if (used_.size() < 2 * batches_ahead) used_.push_back(std::move(batch));
}

}  // namespace clew
