#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "checkers/scan.h"
#include "harness/io/spill_file.h"

namespace clew {

// Keeps each event's times, kind, function, key, node and error on disk, for scans that cannot
// begin before the faults are known. Replaying them is several times faster than reading the
// history again.
class OutcomeLog final : public EventScan {
 public:
  explicit OutcomeLog(const std::filesystem::path& folder) : file_(folder) {}

  void see(const ClientEvent& event) override { add(event, false); }
  void see_unanswered(const ClientEvent& event) override { add(event, true); }

  void replay(const std::vector<EventScan*>& scans) const;

 private:
  void add(const ClientEvent& event, bool unanswered);

  SpillFile file_;
  std::vector<SpillFile::Chunk> chunks_;
  std::string buffer_;
};

}  // namespace clew
