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
#include "checkers/oracles/revisions.h"
#include "harness/defaults.h"
#include "harness/error.h"
#include "harness/verbs.h"
#include "tests/workloads/simulated_store.h"
#include "workloads/query_load.h"
#include "workloads/workload.h"

namespace clew {
namespace {

std::unique_ptr<Workload> with_operations(const std::string& operations) {
  Options options = defaults_of(WorkloadRegistry::instance().find("workload", "register").options);
  options.set("operations", {operations});
  return make_workload("register", options);
}

// Clients take turns at random to send a request, have it applied, and get the response. A few
// requests fail, or time out and are applied before that, much later, or never.
class OperationsRun {
 public:
  OperationsRun(const std::string& bug, std::uint64_t seed, int clients = 10,
                const std::string& operations = "all")
      : workload_(with_operations(operations)),
        store_(workload_->adapt(std::make_unique<testing::SimulatedStore>(bug))),
        rng_(seed),
        workers_(static_cast<std::size_t>(clients)) {
    for (int step = 0; step < 15'000; ++step) {
      now_ += std::chrono::milliseconds(1);
      turn(static_cast<int>(rng_.below(workers_.size())));
      if (late_ && rng_.chance(0.02)) store_->invoke(*std::exchange(late_, {}), {});
    }
  }

  History history() const { return History(ops_); }

  // The model or else the anomaly of each violation, and "live" if a stream finds one.
  std::set<std::string> findings() const {
    std::set<std::string> found;
    const History all = history();
    const Limits limits{
        .threads = 1, .counterexamples = 1, .explaining = std::chrono::milliseconds(50)};
    for (const auto& checker : workload_->checkers()) {
      const Verdict verdict = checker->check(all, limits, {});
      if (verdict.outcome == Outcome::unknown) found.insert("unknown");
      if (verdict.outcome == Outcome::invalid)
        found.insert(verdict.model.empty() ? verdict.counterexamples.at(0).anomaly : verdict.model);
      const auto stream = checker->stream();
      if (!stream) continue;
      for (const Op& op : all.ops()) stream->feed(op);
      stream->finish();
      if (stream->violation()) found.insert("live");
    }
    const auto is_write = [&](const std::string& f) { return changes(workload_->verbs(), f); };
    if (judge_revisions(all, {}, is_write).value_or(Verdict()).outcome != Outcome::valid)
      found.insert("revisions");
    return found;
  }

  const Workload& workload() const { return *workload_; }

 private:
  struct Worker {
    std::int64_t timeouts = 0;
    std::optional<Op> request{};
    std::optional<Completion> response{};
  };

  void turn(int number) {
    Worker& worker = workers_[static_cast<std::size_t>(number)];
    if (!worker.request) return send(worker, number);
    if (!worker.response) {
      worker.response = apply(*worker.request);
      return;
    }
    const Op request = *std::exchange(worker.request, {});
    const Completion response = *std::exchange(worker.response, {});
    Op done = request;
    done.kind = response.kind;
    done.error = response.error;
    done.revision = response.revision;
    if (response.kind == Kind::ok) done.value = response.value;
    if (response.kind == Kind::info) ++worker.timeouts;
    load_->update(request, record(done));
  }

  void send(Worker& worker, int number) {
    const int clients = static_cast<int>(workers_.size());
    const std::int64_t process = number + clients * worker.timeouts;
    const char* node = number % 2 == 0 ? "n1" : "n2";
    Next next = load_->next({now_, number, clients, process, node, rng_});
    Op* op = std::get_if<Op>(&next);
    if (op == nullptr) return;
    op->process = process;
    op->node = node;
    worker.request = record(*op);
  }

  Completion apply(const Op& request) {
    if (rng_.chance(0.02)) return Completion::fail("refused");
    if (rng_.chance(0.97)) return store_->invoke(request, {});
    if (rng_.chance(0.5))
      store_->invoke(request, {});
    else
      late_ = request;
    return Completion::info("timeout");
  }

  Op record(Op op) {
    op.index = std::ssize(ops_);
    op.time = now_;
    return ops_.emplace_back(std::move(op));
  }

  std::unique_ptr<Workload> workload_;
  Gen load_ = workload_->load();
  std::unique_ptr<Client> store_;
  Rng rng_;
  std::vector<Worker> workers_;
  std::optional<Op> late_;
  std::vector<Op> ops_;
  Nanos now_{};
};

TEST(Operations, ACorrectStorePassesAndEveryOperationSucceeds) {
  for (const int clients : {2, 4, 6, 10, 36}) {
    const OperationsRun run("", static_cast<std::uint64_t>(clients), clients);
    EXPECT_EQ(run.findings(), std::set<std::string>()) << clients << " clients";
    const History history = run.history();
    EXPECT_TRUE(has_named_keys(history));
    for (const Verb& verb : run.workload().verbs())
      EXPECT_TRUE(std::ranges::any_of(
          history.ops(), [&](const Op& op) { return op.f == verb.name && op.kind == Kind::ok; }))
          << verb.name << ", " << clients << " clients";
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
