#include "harness/store/event_batches.h"

#include <zlib.h>

#include <cstring>
#include <memory>
#include <string>

#include "harness/store/event_reader.h"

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

void EventBatches::read(const EventFile& file, const std::stop_token& stop) {
  FileLines lines(file);
  const LineParser parse = file.parser();
  std::vector<Op> batch;
  std::size_t bytes = 0;
  for (bool more = true; more;) {
    std::string_view line;
    more = lines.next(line);
    if (line.ends_with('\r')) line.remove_suffix(1);
    if (line.empty()) continue;
    batch.reserve(batch_events);
    if (!parse(line, !more, batch.emplace_back())) {
      batch.pop_back();
      cut_ = true;
    }
    bytes += line.size();
    if (batch.size() < batch_events && bytes < batch_bytes) continue;
    if (!hand_over(batch, stop)) return;
    bytes = 0;
  }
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
  spare.clear();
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
  changed_.notify_all();
  return batch;
}

void EventBatches::reuse(std::vector<Op> batch) {
  const std::lock_guard lock(mutex_);
  if (used_.size() < batches_ahead) used_.push_back(std::move(batch));
}

}  // namespace clew
