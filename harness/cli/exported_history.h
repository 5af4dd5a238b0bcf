#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/formats/import.h"
#include "checkers/formats/line_import.h"
#include "harness/cli/output.h"
#include "harness/io/event_stream.h"

namespace clew {

// A history that `clew export` or `clew convert` writes in another form. One that can be read as a
// stream is read twice: first to see that it can, so that no output has to be taken back.
class ExportedHistory {
 public:
  // `name` is for messages. Both throw UsageError.
  static ExportedHistory of_run(const std::filesystem::path& file, int concurrency,
                                const ImportOptions& options, std::string name);
  static ExportedHistory of_file(const std::filesystem::path& file, const ImportOptions& options,
                                 std::string name);

  // Gives a client that went on after an unknown outcome its first number again.
  void restore_clients();

  // Each of these writes to a path, or to "-", and then reports what was lost. Call one, once.
  void write(Format format, const std::string& output, const Voice& voice);
  // `outline` names the clients, and ends with an event at the last time.
  using Writer =
      std::function<void(const EventStream& paired, const History& outline, const OutputSink&)>;
  void write(const Writer& writer, const std::string& output, const Voice& voice);

 private:
  explicit ExportedHistory(std::string name) : name_(std::move(name)) {}

  bool survey(EventFile file);
  void deliver(const std::function<void(const OutputSink&)>& produce, const std::string& output,
               const Voice& voice) const;

  std::string name_;
  Imported imported_;  // Without events, if it is streamed.
  bool is_run_ = false;
  int concurrency_ = 0;
  std::optional<EventFile> stream_;
  HistoryOutline outline_;
  bool has_nemesis_ = false;
};

}  // namespace clew
