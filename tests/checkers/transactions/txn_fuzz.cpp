#include "tests/checkers/transactions/txn_fuzz.h"

#include <algorithm>

#include "checkers/transactions/decide.h"
#include "checkers/transactions/from_ops.h"
#include "checkers/transactions/window_stream.h"
#include "tests/checkers/transactions/all_commit_orders.h"
#include "tests/checkers/transactions/certified.h"
#include "tests/checkers/transactions/simulated_database.h"

namespace clew::testing {
namespace {

std::string unverified(const Certified& certified, TxnFuzzCount& count) {
  if (certified.verdict.cause.is(cause_code::vacuous))
    return certified.history.find(R"("type":"ok")") == std::string::npos ? "" : certified.history;
  if (!certified.holds())
    return certified.verified() + "\n" + certified.certificate + certified.history;
  ++count.certificates;
  count.with_cases += certified.certificate.find("assumed") == std::string::npos ? 0U : 1U;
  for (const std::string& name : certified.anomalies()) ++count.anomalies[name];
  return "";
}

}  // namespace

std::string compare_with_brute_force(Rng& rng, bool lists, TxnFuzzCount& count) {
  const SmallHistory small = small_history(rng, lists);
  const Datatype datatype = lists ? Datatype::list_append : Datatype::rw_register;
  const History history(ops_of(small));
  const txn::TxnHistory compact = txn::from_ops(history.ops(), datatype);
  const std::vector<txn::Level> levels = all_levels();
  const std::vector<bool> allowed = allowed_by_brute_force(small);
  const std::size_t certified = rng.below(levels.size());
  for (std::size_t i = 0; i < levels.size(); ++i) {
    const std::string name = txn::name_of(levels[i]);
    const txn::Decision decision = txn::decide(compact, levels[i], {});
    ++count.by_level[name][decision.outcome];
    // The one case that is left open.
    if (decision.cause.is("incompatible-order") && levels[i].base == txn::Base::read_uncommitted)
      continue;
    const bool not_refuted = std::any_of(decision.not_refuted.begin(), decision.not_refuted.end(),
                                         [&](txn::Level each) { return each.implies(levels[i]); });
    if (decision.outcome != (allowed[i] ? Outcome::valid : Outcome::invalid) ||
        not_refuted != allowed[i])
      return name + " is wrongly " + std::string(to_string(decision.outcome)) + "\n" +
             jsonl_of(history.ops());
    if (i != certified) continue;
    if (std::string wrong = unverified(certify(history, datatype, name), count); !wrong.empty())
      return wrong;
  }
  return "";
}

std::string certify_simulation(Rng& rng, TxnFuzzCount& count) {
  const Simulation how{
      .datatype = rng.chance(0.3) ? Datatype::list_append : Datatype::rw_register,
      .base = rng.pick<txn::Base>(
          {txn::Base::serializable, txn::Base::snapshot_isolation, txn::Base::read_committed}),
      .txns = 10 + rng.below(70),
      .clients = 2 + rng.below(6),
      .live_keys = 2 + rng.below(6),
      .writes_per_key = rng.between(3, 20),
      .unknown = rng.chance(0.5) ? 0.1 : 0,
      .stale = rng.chance(0.5) ? 0.3 : 0,
      .read_first = rng.chance(0.2)};
  const History history(simulated(how, rng));
  const txn::Level level = rng.pick(all_levels());
  const Certified certified = certify(history, how.datatype, txn::name_of(level));
  const txn::Level given{how.base, how.stale > 0 ? txn::Order::any : txn::Order::realtime};
  const auto stream = txn::window_stream(how.datatype, level, 8 + rng.below(40));
  for (const Op& op : history.ops()) stream->feed(op);
  stream->finish();
  const bool valid = certified.verdict.outcome == Outcome::valid;
  if (valid ? stream->violation().has_value() : given.implies(level))
    return "false alarm at " + txn::name_of(level) + (valid ? " in the stream\n" : "\n") +
           certified.history;
  return unverified(certified, count);
}

}  // namespace clew::testing
