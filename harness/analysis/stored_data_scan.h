#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "checkers/scan.h"

namespace clew {

// Why a history shows nothing, although reads and writes may have succeeded in it.
inline constexpr const char* nothing_stored = "no write was acknowledged, and no read showed one";
inline constexpr const char* set_not_read =
    "most elements of the set were added after its last read";

// Finds out whether a history shows that anything was stored. clew's own runs need no such scan:
// they must acknowledge a write, and end with final reads.
class StoredDataScan final : public EventScan {
 public:
  void see(const ClientEvent& event) override;

  // One of the reasons above; null if there is none.
  const char* why_vacuous() const;

 private:
  bool shows_stored_data(const ClientEvent& event) const;
  void see_set(const Op& op);

  bool has_stored_ = false, has_tried_ = false;
  // Until then: what was sent to registers, and whether there were writes of another kind.
  std::set<std::string> sent_{};
  bool has_other_writes_ = false;

  bool has_set_ = false;
  std::uint64_t adds_ = 0;
  std::map<std::string, std::uint64_t> unread_adds_{};  // By key.
};

}  // namespace clew
