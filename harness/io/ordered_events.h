#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <stdexcept>
#include <string_view>
#include <vector>

#include "harness/history.h"
#include "harness/io/read_limits.h"

namespace clew {

// A history file of this size is read as a stream.
inline constexpr std::uintmax_t long_history_bytes = std::uintmax_t{64} << 20;

// The size of a history file's text, estimated if it is gzipped; 0 if it is not a regular file.
std::uintmax_t history_text_bytes(const std::filesystem::path& path);

// A history must be read into memory after all; what() says why. Mistakes in a file end up here
// too, since only the readers of whole files report them.
class NotStreamable : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// Fills a fresh `op` from a line that is not blank, or throws NotStreamable. It returns false only
// for an `unterminated` last line that ends inside an event. EventReader's padding follows the
// line.
using LineParser = std::function<bool(std::string_view line, bool unterminated, Op& op)>;

// For the history.jsonl of a run.
LineParser recorded_line_parser();

// A history file with one event on each line, plain or gzipped.
struct EventFile {
  std::filesystem::path path{};
  std::function<LineParser()> parser = recorded_line_parser;  // A new one for each pass.
  int concurrency = 0;                                        // As for History.
  ReadLimits limits{};
  // An event may come this many lines too late. A completion may be `max_delay` lines late.
  std::size_t delay = 4096, max_delay = 400'000;
  // Of a file that is still being written: called at its end, and false once it cannot have grown.
  std::function<bool()> await_more{};
};

// What is known of a history after one pass.
struct HistoryOutline {
  std::uint64_t events = 0;
  bool cut = false;  // As HistoryFile::cut.
  // Names the clients as the whole history does. Its only event has the time of the last one.
  History history{};
  std::vector<Op> unanswered{};  // The invocations without a completion.
};

// Calls `visit` for each client event in the order of History::ops(), with its invocation or
// itself, and checks what History checks. Throws LimitReached, and NotStreamable if the file is
// unordered or damaged, or if a process ends one operation and begins the next at the same time.
HistoryOutline read_in_time_order(
    const EventFile& file, const std::function<void(const Op& op, const Op& invocation)>& visit);

}  // namespace clew
