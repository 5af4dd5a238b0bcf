// The load and the checkers of --operations, against a simulated store with and without bugs.

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "checkers/certificate.h"
#include "checkers/directories/by_family.h"
#include "checkers/directories/key_history.h"
#include "checkers/directories/nested_transaction.h"
#include "harness/capabilities/edge_cases.h"
#include "harness/error.h"
#include "tests/workloads/operations_run.h"
#include "tests/workloads/simulated_store.h"
#include "workloads/query_load.h"
#include "workloads/workload.h"

namespace clew {
namespace {

using testing::OperationsRun;
using testing::with_operations;

TEST(Operations, ACorrectStorePassesAndEveryOperationSucceeds) {
  for (const int clients : {2, 4, 6, 10, 36}) {
    std::set<std::string> missing;
    for (const Verb& verb : with_operations("all")->verbs()) missing.insert(verb.name);
    // Few clients make only a few watches in one run, and each draws its kind.
    for (std::uint64_t seed = 1; seed <= 5 && !missing.empty(); ++seed) {
      const OperationsRun run("", seed, clients);
      EXPECT_EQ(run.findings(), std::set<std::string>()) << clients << " clients";
      const History history = run.history();
      EXPECT_TRUE(has_named_keys(history));
      for (const Op& op : history.ops())
        if (op.kind == Kind::ok) missing.erase(op.f);
    }
    EXPECT_EQ(missing, std::set<std::string>()) << clients << " clients";
  }
}

TEST(Operations, EachPlantedBugIsFoundLiveAndAfterwards) {
  const std::map<std::string, std::set<std::string>> bugs{
      {"increments-twice", {"counter"}},
      {"appends-twice", {"append-list"}},
      {"ignores-limit", {"directory"}},
      {"last-condition", {"directory"}},
      {"stays-attached", {"directory"}},
      {"overwrite-detaches", {"directory"}},
      {"accepts-invalid", {"directory"}},
      {"never-attached", {"directory"}},
      {"ignores-revision", {"wrong-modified-revision", "wrong-value-at-revision", "missing-event"}},
      {"wrong-modified", {"write-at-two-revisions"}},
      {"outlives-deletes", {"wrong-created-revision"}},
      {"never-counts", {"wrong-version"}},
      {"never-sorts", {"wrong-query-result"}},
      {"forgets-previous", {"wrong-value-at-revision", "wrong-created-revision", "missing-event"}},
      {"previous-is-new",
       {"value-before-its-write", "wrong-value-at-revision", "delete-of-nothing"}},
      {"omits-results", {"wrong-transaction-result"}},
      {"nested-keeps-keys", {"wrong-transaction-result"}},
      {"skips-between-batches", {"broken-version-sequence"}},
      {"drops-deletes", {"missing-event"}},
      {"starts-early", {"event-out-of-order"}},
      {"early-progress", {"event-after-progress"}},
      {"progress-hides-events", {"missing-event"}},
      {"repeats-events", {"repeated-event"}},
      {"invents-values", {"never-written", "wrong-value-at-revision"}}};
  for (const auto& [bug, possible] : bugs) {
    std::set<std::string> found = OperationsRun(bug, 1).findings();
    EXPECT_EQ(found.erase("live"), 1U) << bug;
    ASSERT_EQ(found.size(), 1U) << bug << ": " << ::testing::PrintToString(found);
    EXPECT_TRUE(possible.contains(*found.begin())) << bug << ": " << *found.begin();
  }
}

// As many as succeed in a default run of etcd.
std::string first_wrong_nested_transaction(const std::string& bug) {
  testing::SimulatedStore store(bug);
  Rng rng(1);
  std::vector<std::int64_t> revisions;
  while (revisions.size() < 500) {
    const Op request{
        .f = "transact-nested", .key = "nested-", .value = any_nested_transaction(revisions, rng)};
    const Completion done = store.invoke(request, {});
    if (done.kind != Kind::ok) continue;
    revisions.push_back(done.revision);
    if (const auto wrong =
            wrong_in_nested_transaction(request, {.value = done.value, .revision = done.revision}))
      return *wrong;
  }
  return "none";
}

TEST(Operations, EachPlantedBugOfNestedTransactionsIsNamed) {
  const std::map<std::string, std::string> bugs{
      {"", "none"},
      {"nested-no-more", "has a read that denies"},
      {"nested-compares-late", "takes the wrong branch"},
      {"nested-miscounts", "reports other deleted keys"},
      {"nested-keeps-nothing", "keeps the value of the absent key"},
      {"nested-forgets-previous", "returns the wrong previous value"},
      {"nested-rejects", "is valid, but was rejected"}};
  for (const auto& [bug, words] : bugs)
    EXPECT_EQ(first_wrong_nested_transaction(bug).substr(0, words.size()), words) << bug;
}

// Among all operations, so short a run has hardly a watch with a filter.
TEST(Operations, AWatchThatIgnoresItsFilterIsFound) {
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    EXPECT_EQ(OperationsRun("", seed, 10, "filters,deletes").findings(), std::set<std::string>());
    EXPECT_EQ(OperationsRun("ignores-filter", seed, 10, "filters,deletes").findings(),
              (std::set<std::string>{"live", "unwanted-event"}));
  }
}

TEST(Operations, RequestsThatMustHaveNoEffectAreSent) {
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    EXPECT_TRUE(OperationsRun("creates-twice", seed, 10, "deletes").findings().contains("live"));
    EXPECT_TRUE(
        OperationsRun("grant-detaches", seed, 10, "leases,ranges").findings().contains("live"));
  }
}

TEST(Operations, EachEdgeCaseFindsBugsThatTheOrdinaryLoadMisses) {
  const std::string ordinary = "counters,ranges,scans,range-deletes,transactions";
  const std::map<std::string, std::string> families{{"rounds", ",unusual-values"},
                                                    {"ends-at-nul", ",unusual-values"},
                                                    {"omits-empty", ",unusual-values"},
                                                    {"adds-one", ",unusual-values"},
                                                    {"skips-bare-prefix", ",unusual-keys"},
                                                    {"closes-open-bound", ",unusual-keys"},
                                                    {"trims-slash", ",unusual-keys"},
                                                    {"swaps-bounds", ",empty-ranges"},
                                                    {"keeps-first-write", ",repeated-writes"},
                                                    {"skips-equal-value", ",repeated-values"},
                                                    {"keeps-modified", ",repeated-values"},
                                                    {"returns-old-sum", ",sums"}};
  for (const auto& [bug, family] : families) {
    EXPECT_EQ(OperationsRun(bug, 1, 10, ordinary).findings(), std::set<std::string>()) << bug;
    const std::set<std::string> found = OperationsRun(bug, 1, 10, ordinary + family).findings();
    EXPECT_TRUE(found.contains("live") || found.contains("revisions")) << bug;
  }
}

TEST(Operations, AnEdgeCaseAloneIsAValidLoad) {
  for (const char* family : edge_case_names)
    EXPECT_EQ(OperationsRun("", 1, 10, family).findings(), std::set<std::string>()) << family;
}

TEST(Operations, ARepeatedEventInACrowdedWatchIsFound) {
  EXPECT_EQ(OperationsRun("", 1, 10, "crowds,deletes").findings(), std::set<std::string>());
  EXPECT_TRUE(OperationsRun("repeats-events", 1, 10, "crowds,deletes")
                  .findings()
                  .contains("repeated-event"));
}

TEST(Operations, TheWritesOfARejectedTransactionAreFound) {
  const std::set<std::string> found = OperationsRun("rejects-too-late", 1).findings();
  EXPECT_TRUE(found.contains("directory") && found.contains("live"));
}

// etcd loses the delete only when its compaction, which runs in the background, is over.
TEST(Operations, ACompactionAtADeleteIsWatchedAtOnceAndAgainLater) {
  const History history = OperationsRun("", 1).history();
  const auto ops = history.ops();
  int twice = 0;
  for (const Op& compaction : ops) {
    if (compaction.f != "compact" || compaction.kind != Kind::ok ||
        !compaction.value.find("at-delete")->as_bool())
      continue;
    const auto watched_within = [&](int from, int to) {
      return std::ranges::any_of(ops, [&](const Op& op) {
        const auto after = (op.time - compaction.time) / std::chrono::milliseconds(1);
        return op.kind == Kind::invoke && op.f.starts_with("watch-") && op.key == compaction.key &&
               op.value == *compaction.value.find("revision") && after >= from && after < to;
      });
    };
    twice += watched_within(0, 400) && watched_within(500, 1000) ? 1 : 0;
  }
  EXPECT_GE(twice, 3);
}

TEST(Operations, AKeyHistoryCounterexampleShowsOnlyTheKeyConcerned) {
  std::vector<Op> ops;
  const auto add = [&](const std::string& f, const Value& argument, const Value& result,
                       std::int64_t revision) {
    for (const bool done : {false, true})
      ops.push_back({.index = std::ssize(ops),
                     .time = Nanos(std::ssize(ops)),
                     .kind = done ? Kind::ok : Kind::invoke,
                     .f = f,
                     .key = "dir0",
                     .value = done ? result : argument,
                     .revision = done ? revision : 0});
  };
  Value::List events;
  for (int revision = 1; revision <= 9; ++revision) {
    const Value put = Value::List{revision == 5 ? "b" : "a", revision};
    add("put", put, put, revision);
    if (revision != 5) events.emplace_back(Value::List{revision, "a", revision});
  }
  add("watch-from", 1, events, 0);
  const Verdict verdict = key_history()->check(History(ops), {}, {});
  EXPECT_EQ(verdict.counterexamples.at(0).calls.back().text, "watch-from 1 -> b: no event");
}

TEST(Operations, ARangeDeleteMustRaiseTheRevision) {
  EXPECT_TRUE(OperationsRun("same-revision", 1).findings().contains("revisions"));
}

TEST(Operations, ACertificateNamesTheKeysThatItDoesNotCover) {
  const OperationsRun run("increments-twice", 1);
  const Verdict verdict = run.workload().checkers().front()->check(
      run.history(), {.proofs = true, .explaining = std::chrono::milliseconds(50)}, {});
  const Value certificate = parse_json(certificate_json(verdict, {}, FailMeans::observed));
  EXPECT_EQ(*certificate.find("outcome"), Value("invalid"));
  EXPECT_EQ(*certificate.find("model"), Value("cas-register"));
  for (const char* key : {"count0", "list0", "dir0"})
    EXPECT_EQ(std::ranges::count(certificate.find("uncovered")->as_list(), Value(key)), 1) << key;
}

TEST(Operations, RegistersThatHaveSuchNamesStayRegisters) {
  EXPECT_FALSE(has_named_keys(History({{.process = 0, .f = "write", .key = "dir1", .value = 1},
                                       {.process = 1, .f = "read", .key = "k1"}})));
}

TEST(Operations, AnUnknownFamilyIsRefused) {
  EXPECT_THROW(with_operations("range"), UsageError);
  EXPECT_THROW(with_operations("ranges,all"), UsageError);
}

}  // namespace
}  // namespace clew
