#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "harness/io/read_limits.h"
#include "harness/op.h"

namespace clew {

// history.jsonl: one event a line, as docs/guides/histories.md describes it:
//   {"index":0,"time":1203841,"process":3,"type":"invoke","f":"write","key":"k7","value":41,"node":"n2"}
// `process` is a number or "nemesis"; `key`, `node`, `error` and `revision` are
// left out when empty; `value` is always there. Times are integer nanoseconds.

// Appends one line, newline included. Allocates only when `out` grows.
void append_history_line(std::string& out, const Op& op);
// The line behind its index and time: what can be made before these are known.
void append_history_rest(std::string& out, const Op& op);

// Throws UsageError("line 7: ...") when `line` is no event of a history.
Op parse_history_line(std::string_view line, std::size_t line_number);

struct HistoryFile {
  std::vector<Op> ops{};
  // The file ended inside an event, as after kill -9; that event was left out.
  bool cut = false;
};

// Reads a whole file. Throws UsageError naming file, line and mend, and LimitReached.
HistoryFile read_history_file(const std::filesystem::path& path, const ReadLimits& limits = {});

}  // namespace clew
