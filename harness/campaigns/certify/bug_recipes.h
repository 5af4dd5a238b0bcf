#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/campaigns/bugs/published_bug.h"
#include "harness/campaigns/certify/recipes.h"
#include "harness/cli/options/run_command.h"
#include "harness/cli/options/test_arguments.h"

namespace clew {

// Which published bugs a campaign runs, and how. `test` holds the user's system and options.

// Nothing if `version` or the user's settings do not have the bug. Nor if it breaks no claim that
// applies; it is then added to what `subject` leaves out. `version`: "3.4.23", "3.4.23..3.5.16",
// "3.5.16,n1=3.4.23"; if it is none of these, the server may have any bug.
std::optional<CampaignBug> bug_for_campaign(const PublishedBug& bug, const TestArguments& test,
                                            const std::string& version, CampaignSubject& subject);

// Throws UsageError if the user's cluster cannot run it.
Recipe recipe_of(const PublishedBug& bug, const TestArguments& test);

// The user's options, without those that the bug's recipe sets.
RunCommand options_beside(const Recipe& recipe, const TestArguments& test);

// Whether clew makes the nodes, so that there can be as many as a bug needs.
bool has_own_nodes(const TestArguments& test);

}  // namespace clew
