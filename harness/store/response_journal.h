#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <mutex>
#include <string>

#include "harness/op.h"
#include "harness/store/journal.h"
#include "harness/store/raw_response.h"
#include "harness/util/fd.h"

namespace clew {

inline constexpr const char* response_journal_file = "responses.jsonl";

// One line of it.
struct ResponseRecord {
  std::int64_t op = -1;  // Its invocation in the history file.
  RawResponse raw{};     // Without the request.
  // Of a write or a CAS that failed, since a read may return that value all the same.
  std::string f{}, key{}, written{};
};

void fields(JsonFields& json, ResponseRecord& it);

// Writes the journal in pieces, so a run that is killed loses its end. No verdict depends on it:
// after an error it writes no more. Thread-safe.
class ResponseJournal {
 public:
  explicit ResponseJournal(const std::filesystem::path& run_folder)
      : path_(run_folder / response_journal_file) {}
  ~ResponseJournal() { flush(); }
  ResponseJournal(const ResponseJournal&) = delete;
  ResponseJournal& operator=(const ResponseJournal&) = delete;

  // Does nothing if there was no response. The first one creates the file.
  void add(const Op& invocation, Kind outcome, RawResponse raw);
  void flush();

 private:
  void write_pending();

  const std::filesystem::path path_;
  std::mutex mutex_;  // Guards the rest.
  Fd file_{};
  std::string pending_{};
  std::size_t lines_ = 0;
  bool has_failed_ = false;
};

}  // namespace clew
