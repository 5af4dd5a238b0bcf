#include "harness/run/unclaimed.h"

#include "checkers/oracles/claims.h"
#include "harness/systems/features.h"
#include "harness/util/nearest.h"

namespace clew {
namespace {

constexpr const char* nothing_on_disk = "its servers keep nothing on disk";

}  // namespace

std::string why_not_durable(const System& system) {
  if (const Promise promise = system.promise(true); promise.level == Guaranteed::lost_writes)
    return promise.words.empty() ? "it may lose writes" : promise.words;
  return contains(system.facts().lacks, "persistence") ? nothing_on_disk : "";
}

std::map<std::string, std::string> unclaimed(const std::vector<std::string>& lacks,
                                             const std::string& not_durable) {
  std::map<std::string, std::string> all;
  if (!not_durable.empty())
    all[claim_name::durability] = "the system does not promise it: " + not_durable;
  if (contains(lacks, "persistence")) all[claim_name::recovery] = nothing_on_disk;
  for (const char* claim :
       {claim_name::one_leader, claim_name::membership, claim_name::gray_failures})
    if (const std::string feature = needed_feature(lacks, claim); !feature.empty())
      all[claim] = "the system has no " + feature + ", according to its facts";
  return all;
}

}  // namespace clew
