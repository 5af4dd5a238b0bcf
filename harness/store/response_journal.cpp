#include "harness/store/response_journal.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <string_view>
#include <utility>

namespace clew {

void fields(JsonFields& json, ResponseRecord& it) {
  json("op", it.op)("response", it.raw.response);
  if (json.has("place", !it.raw.place.empty())) json("place", it.raw.place)("rule", it.raw.rule);
  if (json.has("written", !it.written.empty()))
    json("f", it.f)("key", it.key)("written", it.written);
}

void ResponseJournal::add(const Op& invocation, Kind outcome, RawResponse raw) {
  constexpr std::size_t lines_at_once = 256;
  if (raw.response.empty()) return;
  ResponseRecord record{
      .op = invocation.index, .raw = std::move(raw), .f = invocation.f, .key = invocation.key};
  const Value& value = invocation.value;
  if (outcome == Kind::fail && invocation.f == "write") record.written = to_text(value);
  if (outcome == Kind::fail && invocation.f == "cas" && value.is_list() && !value.as_list().empty())
    record.written = to_text(value.as_list().back());
  const std::string line = JsonFields::line(std::move(record));
  const std::lock_guard lock(mutex_);
  pending_ += line;
  if (++lines_ % lines_at_once == 0) write_pending();
}

void ResponseJournal::flush() {
  const std::lock_guard lock(mutex_);
  write_pending();
}

void ResponseJournal::write_pending() {
  for (std::string_view rest = pending_; !rest.empty() && !has_failed_;) {
    if (!file_) file_ = Fd(::open(path_.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644));
    const ssize_t written = ::write(file_.get(), rest.data(), rest.size());
    if (written > 0) rest.remove_prefix(static_cast<std::size_t>(written));
    has_failed_ = written <= 0 && errno != EINTR;
  }
  pending_.clear();
}

}  // namespace clew
