// Plug-ins written for 0.1 and 0.2 state each fact through an interface of its own.

#include "harness/capabilities/absent_learner.h"
#include "harness/capabilities/coordinator.h"
#include "harness/capabilities/edge_cases.h"
#include "harness/capabilities/leadership_transfer.h"
#include "harness/capabilities/log_retention.h"
#include "harness/capabilities/routine_values.h"
#include "harness/system.h"

namespace clew {

SystemFacts System::facts() const {
  SystemFacts facts;
  const auto take = [this]<class Fact, class Interface>(Fact& fact,
                                                        Fact (Interface::*get)() const) {
    if (const auto* stating = dynamic_cast<const Interface*>(this)) fact = (stating->*get)();
  };
  take(facts.alarms, &RaisesAlarms::alarms);
  take(facts.elected_words, &LogsElections::elected_words);
  take(facts.log_patterns, &LogsReplication::log_patterns);
  take(facts.promises_transfers, &PromisesTransfers::promises_transfers);
  take(facts.tolerates_absent_learner, &ToleratesAbsentLearner::tolerates_absent_learner);
  take(facts.log_segment, &RotatesLog::log_segment);
  take(facts.version_batch, &BatchesVersions::largest_version_batch);
  take(facts.edge_cases, &AcceptsEdgeCases::edge_cases);
  take(facts.largest_routine_value, &LimitsRoutineValues::largest_routine_value);
  facts.leader_holds_no_data = dynamic_cast<const LeaderHoldsNoData*>(this) != nullptr;
  facts.drops_log_on_restart = dynamic_cast<const DropsLogOnRestart*>(this) != nullptr;
  return facts;
}

}  // namespace clew
