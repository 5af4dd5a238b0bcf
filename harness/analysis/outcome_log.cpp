#include "harness/analysis/outcome_log.h"

#include <cstdint>
#include <cstring>
#include <string_view>

namespace clew {
namespace {

constexpr std::size_t outcome_chunk_bytes = std::size_t{256} << 10;

// The function, the key, the node and the error follow it.
struct LoggedOutcome {
  std::int64_t time, invoked;
  std::uint32_t f_bytes, key_bytes, node_bytes, error_bytes;
  Kind kind;
  bool changes, shows, unanswered;
};

void replay_chunk(std::string_view bytes, const std::vector<EventScan*>& scans) {
  const auto take = [&bytes](std::string& text, std::size_t size) {
    text.clear();
    if (size > 0) text.append(bytes.data(), size);
    bytes.remove_prefix(size);
  };
  Op op, invocation;
  while (!bytes.empty()) {
    LoggedOutcome logged{};
    std::memcpy(&logged, bytes.data(), sizeof logged);
    bytes.remove_prefix(sizeof logged);
    take(op.f, logged.f_bytes);
    take(op.key, logged.key_bytes);
    take(op.node, logged.node_bytes);
    take(op.error, logged.error_bytes);
    op.time = Nanos(logged.time);
    op.kind = logged.kind;
    invocation.time = Nanos(logged.invoked);
    const ClientEvent event{op, op.kind == Kind::invoke ? op : invocation, logged.changes,
                            logged.shows};
    for (EventScan* scan : scans)
      logged.unanswered ? scan->see_unanswered(event) : scan->see(event);
  }
}

}  // namespace

void OutcomeLog::add(const ClientEvent& event, bool unanswered) {
  const Op& op = event.op;
  const LoggedOutcome logged{.time = op.time.count(),
                             .invoked = event.invocation.time.count(),
                             .f_bytes = static_cast<std::uint32_t>(op.f.size()),
                             .key_bytes = static_cast<std::uint32_t>(op.key.size()),
                             .node_bytes = static_cast<std::uint32_t>(op.node.size()),
                             .error_bytes = static_cast<std::uint32_t>(op.error.size()),
                             .kind = op.kind,
                             .changes = event.changes,
                             .shows = event.shows,
                             .unanswered = unanswered};
  const std::size_t at = buffer_.size();
  buffer_.resize(at + sizeof logged);
  std::memcpy(buffer_.data() + at, &logged, sizeof logged);
  buffer_.append(op.f).append(op.key).append(op.node).append(op.error);
  if (buffer_.size() < outcome_chunk_bytes) return;
  chunks_.push_back(file_.append(buffer_));
  buffer_.clear();
}

void OutcomeLog::replay(const std::vector<EventScan*>& scans) const {
  std::string bytes;
  for (const SpillFile::Chunk& chunk : chunks_) {
    file_.read(chunk, bytes);
    replay_chunk(bytes, scans);
  }
  replay_chunk(buffer_, scans);
}

}  // namespace clew
