#pragma once

#include <string>
#include <vector>

#include "harness/system.h"

namespace clew {

// What the running nodes of a system with groups say of all of them, asked at once.
class GroupSurvey {
 public:
  struct Report {
    Node node{};
    std::vector<GroupStatus> groups{};
  };

  GroupSurvey(Cluster& cluster, System& system, Deadline deadline);

  const std::vector<std::string>& wanted() const { return wanted_; }  // See HasPrimary::groups().
  const std::vector<Report>& reports() const { return reports_; }     // Of those that responded.
  std::vector<GroupStatus> led() const;  // Each group that has a leader, as that reports it.
  std::string obstacle() const;          // "" if each group has one.

 private:
  bool lists_all_ = false;
  std::vector<std::string> wanted_{};
  std::vector<Report> reports_{};
};

}  // namespace clew
