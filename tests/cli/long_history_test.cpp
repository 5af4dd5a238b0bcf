// A history that is read as a stream gets the results that it gets in memory.

#include <gtest/gtest.h>
#include <zlib.h>

#include <fstream>

#include "checkers/formats/export.h"
#include "checkers/formats/import.h"
#include "checkers/linearizability/merged_verdict.h"
#include "checkers/linearizable.h"
#include "checkers/models/cas_register.h"
#include "harness/analysis/analysis.h"
#include "harness/analysis/history_follower.h"
#include "harness/analysis/part_checks.h"
#include "harness/analysis/run_evidence.h"
#include "harness/analysis/run_pass.h"
#include "harness/cli/check/check_long_file.h"
#include "harness/cli/check/check_workload.h"
#include "harness/io/atomic_file.h"
#include "harness/io/history_file.h"
#include "harness/run/bounded_stream.h"
#include "harness/store/phases.h"
#include "reports/results/long_recording.h"
#include "reports/results/story.h"
#include "tests/cli/command.h"
#include "tests/support/simulated_run.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

using std::chrono::seconds;
using testing::SimulatedRun;

constexpr int run_operations = 600;
constexpr LongCheckSizes tiny{.part_bytes = 10'000};
const Limits one_thread{.threads = 1, .explaining = seconds(600)};

std::unique_ptr<Workload> registers() { return file_workload({}, {}).workload; }

bool is_ok(const Op& op, std::string_view f) { return op.kind == Kind::ok && op.f == f; }

// The first event from a share of the history on that fits, or else the last one before.
Op& event_near(std::vector<Op>& ops, double share, const std::function<bool(const Op&)>& fits) {
  const auto from =
      ops.begin() + static_cast<std::ptrdiff_t>(share * static_cast<double>(ops.size()));
  const auto found = std::find_if(from, ops.end(), fits);
  return found != ops.end() ? *found : *std::find_if(ops.rbegin(), ops.rend(), fits);
}

// A read returns nil long after a write. At the end of a run its key has long been retired.
void plant_lost_write(std::vector<Op>& ops, double share) {
  std::map<std::string, Nanos> written;
  std::map<std::int64_t, Nanos> invoked;
  std::set<std::int64_t> late_reads;
  for (const Op& op : ops) {
    if (op.kind == Kind::invoke) invoked[op.process] = op.time;
    if (is_ok(op, "write")) written.emplace(op.key, op.time);
    if (is_ok(op, "read") && written.contains(op.key) && written[op.key] < invoked[op.process])
      late_reads.insert(op.index);
  }
  event_near(ops, share, [&](const Op& op) { return late_reads.contains(op.index); }).value = {};
}

void plant_old_revision(std::vector<Op>& ops, double share) {
  event_near(ops, share, [](const Op& op) {
    return is_ok(op, "write") && op.revision > 20;
  }).revision = 2;
}

// A write stays open through the whole load, and then has the revision of an early one.
void plant_repeated_revision(std::vector<Op>& ops, double share) {
  const Op first =
      event_near(ops, share * 0.3, [](const Op& op) { return op.kind == Kind::invoke; });
  const auto later =
      std::ranges::max_element(ops.begin(), ops.begin() + first.index + 1, {}, &Op::revision);
  Op write{.time = first.time,
           .process = SimulatedRun::clients,
           .f = "write",
           .key = "slow",
           .value = 0,
           .node = "n1"};
  const std::int64_t revision = later->revision + std::int64_t{4} * SimulatedRun::clients;
  for (Op& op : ops) op.process += op.process / SimulatedRun::clients;  // It has a seat of its own.
  ops.insert(ops.begin() + first.index, write);
  write.kind = Kind::ok;
  write.time = ops.back().time;
  write.revision = event_near(ops, 0, [&](const Op& op) {
                     return is_ok(op, "write") && op.revision >= revision;
                   }).revision;
  ops.push_back(write);
}

// For 70 s every write fails.
void plant_outage(std::vector<Op>& ops, double /*share*/) {
  Op write{.time = ops.back().time,
           .process = ops.back().process,
           .f = "write",
           .key = "k0",
           .value = -1,
           .node = "n2"};
  for (int i = 0; i < 140; ++i) {
    write.time += std::chrono::milliseconds(500);
    write.kind = i % 2 == 0 ? Kind::invoke : Kind::fail;
    ops.push_back(write);
  }
}

struct Bug {
  void (*plant)(std::vector<Op>&, double) = nullptr;
  std::string found_by{}, anomaly{};
};
const std::vector<Bug> bugs{{},
                            {plant_lost_write, "linearizable", ""},
                            {plant_old_revision, "revisions", "revision-going-back"},
                            {plant_repeated_revision, "revisions", "revision-twice"},
                            {plant_outage, "progress", ""}};

void expect_rounded(Nanos rounded, Nanos exact) {
  EXPECT_GE(rounded, exact);
  EXPECT_LE(rounded.count(), exact.count() + exact.count() / 100);
}

// Without how and how fast each key was decided, and without what a long history explains from
// fewer keys.
std::string comparable(Results results) {
  std::erase_if(results.warnings,
                [](const std::string& it) { return it.starts_with("long history"); });
  results.performance.bins.clear();
  results.sentence.clear();
  results.lost_writes.reset();
  std::erase_if(results.findings,
                [](const RuledFinding& it) { return it.checker == "linearizable"; });
  for (Verdict& verdict : results.verdicts) {
    verdict.check_time = {};
    verdict.staleness.reset();
    for (Counterexample& shown : verdict.counterexamples) shown.sentence.clear();
    for (KeyVerdict& key : verdict.keys) {
      key.check_time = {};
      key.configurations = 0;
      key.engine.clear();
    }
  }
  return results_to_json(results);
}

void expect_same(Results streamed, const Results& whole) {
  for (const auto member : {&Performance::p50, &Performance::p95, &Performance::p99,
                            &Performance::p99_quiet, &Performance::p99_fault}) {
    expect_rounded(streamed.performance.*member, whole.performance.*member);
    streamed.performance.*member = whole.performance.*member;
  }
  const auto binned = [](const Results& results) {
    std::uint64_t sum = 0;
    for (const TimeBin& bin : results.performance.bins) sum += bin.ops.total();
    return sum;
  };
  EXPECT_EQ(binned(streamed), binned(whole));
  EXPECT_LE(streamed.performance.bins.size(), 120U);
  EXPECT_EQ(comparable(std::move(streamed)), comparable(whole));
}

class LongHistory : public ::testing::Test {
 protected:
  std::filesystem::path file() const { return folder_.path() / "history.jsonl"; }

  // Stores the run, and returns it with its history on disk.
  StoredRun store(SimulatedRun& simulated) const {
    std::string text;
    std::int64_t index = 0;
    for (Op& op : simulated.ops) {
      op.index = index++;
      append_history_line(text, op);
    }
    std::ofstream(file()) << text;
    std::filesystem::remove(folder_.path() / phase_journal.file);
    phase_journal.append(folder_.path(), {simulated.final_reads, RunPhase::final_reads});
    phase_journal.append(folder_.path(), {.end = RunEnd{.events = simulated.ops.size()}});
    return {.folder = folder_.path(),
            .info = {.concurrency = SimulatedRun::clients},
            .results = {.system = "store",
                        .verbs = registers()->verbs(),
                        .nodes = {"n1", "n2", "n3"},
                        .faults = simulated.faults()},
            .long_history =
                EventFile{.path = file(), .concurrency = SimulatedRun::clients, .delay = 0}};
  }

  static Results streamed(StoredRun run, const LongCheckSizes& sizes = tiny,
                          const std::optional<std::string>& key = {}) {
    const auto workload = registers();
    RunEvidence evidence = gather_evidence(run, !key);
    if (!run.first_pass)
      run.first_pass = std::make_shared<RunPass>(
          std::make_unique<LongCheck>(run.long_history.value(), *workload, sizes, key), !key);
    run.first_pass->finish(run, evidence, {.threads = 2, .explaining = seconds(600)}, {});
    return run.results;
  }
  static Results in_memory(StoredRun run, const std::optional<std::string>& key = {}) {
    load_history(run);
    analyze_run(run, *registers(), one_thread, {}, key);
    return run.results;
  }

  std::optional<Results> streamed_file() const {
    try {
      return check_long_file({.check = one_thread}, {.quiet = true}, file(), {}, 0, tiny);
    } catch (const NotStreamable&) { return std::nullopt; }
  }

  TemporaryFolder folder_;
};

TEST_F(LongHistory, ARunGetsTheSameResultsWhereverABugIs) {
  for (std::uint64_t seed = 0; seed < 75; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    const Bug& bug = bugs[seed % bugs.size()];
    const std::uint64_t place = seed / bugs.size();  // From the first event to the last.
    SimulatedRun simulated(seed, run_operations);
    if (bug.plant != nullptr) bug.plant(simulated.ops, static_cast<double>(place) / 14);
    const StoredRun run = store(simulated);
    const Results results = streamed(run);
    expect_same(results, in_memory(run));
    for (const Verdict& verdict : results.verdicts) {
      EXPECT_EQ(verdict.outcome == Outcome::invalid, verdict.checker == bug.found_by)
          << verdict.reason;
      EXPECT_TRUE(verdict.checker != bug.found_by || bug.anomaly.empty() ||
                  verdict.anomaly == bug.anomaly)
          << verdict.reason;
    }
    ASSERT_EQ(results.exit_code, bug.plant == nullptr ? 0 : 1) << results.sentence;
  }
}

TEST_F(LongHistory, ARunThatIsReadWhileItGrowsGetsTheSameResults) {
  const auto workload = registers();
  for (std::uint64_t seed = 0; seed < 30; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    const Bug& bug = bugs[seed % bugs.size()];
    SimulatedRun simulated(seed, seed == 0 ? 10 * run_operations : run_operations);
    if (bug.plant != nullptr) bug.plant(simulated.ops, static_cast<double>(seed) / 30);
    if (seed % 7 == 6) simulated.ops.pop_back();  // One operation gets no response.
    StoredRun run = store(simulated);
    const Results whole = in_memory(run);
    const std::string text = read_file(file());
    std::size_t written = 100;
    std::filesystem::resize_file(file(), written);
    Rng rng(seed);
    const auto write_more = [&] {
      const std::string more = text.substr(written, 1 + rng.below(9000));
      std::ofstream(file(), std::ios::app) << more;
      written += more.size();
      return !more.empty();
    };
    run.first_pass = read_growing_run(
        {.path = file(), .concurrency = SimulatedRun::clients, .await_more = write_more}, *workload,
        {.part_bytes = tiny.part_bytes, .idle = SimulatedRun::tick * static_cast<int>(5 * seed)});
    std::filesystem::remove(file());  // It is not needed again.
    expect_same(streamed(run), whole);
  }
}

// Returns the results of a run whose history was read before its faults were known.
Results read_while_growing(StoredRun run) {
  const auto workload = registers();
  EventFile file = run.long_history.value_or(EventFile());
  file.await_more = [] { return false; };
  run.first_pass = read_growing_run(file, *workload, tiny);
  analyze_run(run, *workload, one_thread, {});
  return run.results;
}

// A write each second for 40 s, after all other events.
void append_writes(SimulatedRun& simulated, const std::string& key, const std::string& error) {
  Op write{.time = simulated.ops.back().time,
           .process = simulated.ops.back().process,
           .f = "write",
           .key = key,
           .node = "n1"};
  for (int i = 0; i < 40; ++i) {
    write.time += seconds(1);
    write.value = -1 - i;
    Op done = simulated.ops.emplace_back(write);
    done.kind = error.empty() ? Kind::ok : Kind::fail;
    done.error = error;
    simulated.ops.push_back(done);
  }
}

TEST_F(LongHistory, AHungMembershipChangeIsFoundInAHistoryThatWasReadWhileItGrew) {
  SimulatedRun simulated(1, run_operations);
  FaultRecord repeat{.id = "membership#1", .fault = "membership", .kind = "repeat"};
  repeat.applied = simulated.ops.back().time;
  append_writes(simulated, "late", "");
  repeat.healing = repeat.healed = simulated.ops.back().time;
  repeat.heal_code = "change-unanswered";
  StoredRun run = store(simulated);
  run.results.faults = {repeat};
  EXPECT_EQ(in_memory(run).exit_code, 1);
  expect_same(read_while_growing(run), in_memory(run));
}

TEST_F(LongHistory, ADeclaredRefusalIsNoViolationInAHistoryThatWasReadWhileItGrew) {
  SimulatedRun simulated(1, run_operations);
  append_writes(simulated, "count1", "HTTP 400: not the leader");
  const StoredRun run = store(simulated);
  EXPECT_EQ(in_memory(run).exit_code, 0);
  expect_same(read_while_growing(run), in_memory(run));
}

TEST_F(LongHistory, AFollowerReadsToTheEndAndLeavesShortOrDamagedHistoriesAlone) {
  SimulatedRun simulated(1, run_operations);
  plant_lost_write(simulated.ops, 1);
  StoredRun run = store(simulated);
  const std::string text = read_file(file());
  const EventFile history{.path = file(), .concurrency = SimulatedRun::clients};
  EXPECT_EQ(HistoryFollower(history, registers(), seconds(1)).finish(), nullptr);

  std::filesystem::resize_file(file(), text.size() / 2);
  HistoryFollower follower(history, registers(), seconds(1), 100);
  std::ofstream(file(), std::ios::app) << text.substr(text.size() / 2);
  const Results whole = in_memory(run);
  run.first_pass = follower.finish();
  ASSERT_NE(run.first_pass, nullptr);
  expect_same(streamed(std::move(run)), whole);

  std::ofstream(file(), std::ios::app) << "not an event\n";
  EXPECT_EQ(HistoryFollower(history, registers(), seconds(1), 100).finish(), nullptr);
}

TEST_F(LongHistory, AnInvocationOutlivesTheBatchThatItWasReadIn) {
  constexpr std::int64_t count = 30'000, slow = 3;  // The first ones stay open.
  std::string text;
  auto add = [&text, index = 0](std::int64_t process, Kind kind) mutable {
    ++index;
    append_history_line(
        text, {index, Nanos(index), process, kind, "write", "k", Value::List{process, "text"}});
  };
  for (std::int64_t process = 0; process < count; ++process) {
    add(process, Kind::invoke);
    if (process >= slow) add(process, Kind::ok);
  }
  add(0, Kind::ok);
  add(1, Kind::info);
  std::ofstream(file()) << text;
  std::int64_t matching = 0;
  const HistoryOutline outline = read_in_time_order(
      {.path = file(), .delay = 0, .max_delay = 10}, [&](const Op& op, const Op& invocation) {
        if (op.kind != Kind::invoke && op.value == invocation.value) ++matching;
      });
  EXPECT_EQ(matching, count - 1);
  ASSERT_EQ(outline.unanswered.size(), 1U);
  EXPECT_EQ(to_json(outline.unanswered[0].value), R"([2,"text"])");
}

TEST_F(LongHistory, ATruncatedRunAndOneKeyGetTheSameResults) {
  for (std::uint64_t seed = 0; seed < 10; ++seed) {
    SimulatedRun simulated(seed, run_operations);
    const StoredRun run = store(simulated);
    expect_same(streamed(run, tiny, "k3"), in_memory(run, "k3"));
    std::filesystem::resize_file(file(), std::filesystem::file_size(file()) / 2);
    EXPECT_EQ(streamed(run).exit_code, 2);
    expect_same(streamed(run), in_memory(run));
  }
}

TEST_F(LongHistory, AWeakerPromiseIsCheckedOnEveryKey) {
  std::set<int> exit_codes;
  for (std::uint64_t seed = 0; seed < 24; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    SimulatedRun simulated(seed, run_operations);
    plant_lost_write(simulated.ops, 0.2);
    if (seed % 2 == 1)
      event_near(simulated.ops, 0.8, [](const Op& op) { return is_ok(op, "read"); }).value = -7;
    if (seed % 8 == 2) plant_old_revision(simulated.ops, 0.5);
    StoredRun run = store(simulated);
    run.results.expects_promised = true;
    run.results.promise.level = guarantees().at(1 + seed % 3);
    if (run.results.promise.level == Guaranteed::lost_writes && seed % 4 > 1)
      run.results.promise_with_power = Promise{};
    const Results results =
        streamed(run, {.part_bytes = tiny.part_bytes, .explained_operations = 1});
    EXPECT_EQ(results.exit_code, in_memory(run).exit_code);
    exit_codes.insert(results.exit_code);
  }
  EXPECT_EQ(exit_codes, (std::set{0, 1}));
}

TEST_F(LongHistory, SessionOrderIsCheckedEvenWithoutTimeToExplain) {
  SimulatedRun simulated(7, run_operations);
  Op read = simulated.ops.back();  // Its client now reads the initial value.
  ASSERT_FALSE(read.value.is_nil());
  read.value = {};
  for (const Kind kind : {Kind::invoke, Kind::ok}) {
    read.kind = kind;
    read.time += SimulatedRun::tick;
    simulated.ops.push_back(read);
  }
  for (const bool long_run : {true, false}) {
    StoredRun run = store(simulated);
    run.results.expects_promised = true;
    run.results.promise.level = Guaranteed::session_order;
    if (!long_run) load_history(run);
    analyze_run(run, *registers(), {.explaining = Nanos{0}});
    EXPECT_NE(run.results.exit_code, 0) << run.results.sentence;
  }
}

TEST(LongPart, PassesUntilItsLastReadIsStale) {
  HistoryParts parts(2, {});
  std::int64_t index = 0;
  const auto add = [&](const char* f, int value) {
    for (const Kind kind : {Kind::invoke, Kind::ok}) {
      ++index;
      parts.add({.index = index, .time = Nanos(index), .kind = kind, .f = f, .value = value});
    }
  };
  const auto checkers = registers()->checkers();
  const auto check = [&] {
    return check_parts({checkers.front().get()}, parts, nullptr, {}, {}, one_thread, {}, 1).at(0);
  };
  for (int i = 0; i < 30'000; ++i) add(i % 2 == 0 ? "write" : "read", i / 2 % 5);
  const Verdict passed = check();
  EXPECT_EQ(passed.outcome, Outcome::valid);
  EXPECT_EQ(passed.keys.at(0).calls, 30'000U);
  add("read", 3);
  EXPECT_EQ(check().counterexamples.size(), 1U);
}

TEST_F(LongHistory, KeysThatAreNotListedOrExplainedAreCounted) {
  SimulatedRun simulated(1, run_operations);
  for (const double share : {0.1, 0.3, 0.5, 0.7, 1.0}) plant_lost_write(simulated.ops, share);
  const StoredRun run = store(simulated);
  const Results whole = in_memory(run);
  const Results results =
      streamed(run, {.part_bytes = tiny.part_bytes, .listed_keys = 2, .explained_operations = 1});
  const Verdict& verdict = results.verdicts.front();
  ASSERT_EQ(verdict.keys.size(), 4U);
  EXPECT_TRUE(is_summary(verdict.keys.back()));
  const KeyCount count = key_count(results_from_json(results_to_json(results)));
  EXPECT_EQ(count.total, key_count(whole).total);
  EXPECT_EQ(count.invalid, key_count(whole).invalid);
  ASSERT_FALSE(verdict.guarantees.empty());
  for (const Guarantee& guarantee : verdict.guarantees)
    EXPECT_NE(guarantee.outcome, Outcome::valid);
  EXPECT_NE(results_to_json(results).find("come from 1 of " + std::to_string(count.invalid) +
                                          " failing keys"),
            std::string::npos);
}

TEST_F(LongHistory, AnUnorderedOrTiedRunIsReadIntoMemoryAndSaysSo) {
  for (const bool tied : {false, true}) {
    SimulatedRun simulated(2, run_operations);
    plant_lost_write(simulated.ops, 0.5);
    std::vector<Op>& ops = simulated.ops;
    if (tied) {
      ops[ops.size() - 2].time = ops[ops.size() - 3].time;
    } else {
      std::ranges::stable_sort(ops, {},
                               [](const Op& op) { return op.process % SimulatedRun::clients; });
    }
    StoredRun run = store(simulated);
    EXPECT_THROW(streamed(run), NotStreamable);
    analyze_run(run, *registers(), one_thread);
    EXPECT_EQ(run.results.exit_code, 1);
    EXPECT_EQ(run.results.faults.size(), simulated.faults().size());
    EXPECT_NE(results_to_json(run.results).find("was read into memory"), std::string::npos);
  }
}

// The notations of other programs, by the bits of `form`.
std::string in_form(std::vector<Op> ops, std::uint64_t form) {
  const bool edn = (form & 1U) != 0, tuples = (form & 2U) != 0, untimed = (form & 4U) != 0;
  for (Op& op : ops)
    if (tuples) op.value = Value::List{std::stoi(std::exchange(op.key, "").substr(1)), op.value};
  ops.insert(ops.begin() + 1, {.index = 0,
                               .process = nemesis_process,
                               .kind = Kind::info,
                               .f = "kill",
                               .value = Value::object({{"node", "n1"}})});
  std::istringstream lines(export_history(ops, edn ? Format::edn : Format::jsonl).text);
  std::string text;
  for (std::string line; std::getline(lines, line); text += line + "\n") {
    const std::string no_key = edn ? ", :key nil" : ",\"key\":null";
    if (const std::size_t at = line.find(no_key); at != std::string::npos)
      line.erase(at, no_key.size());
    if (untimed) line.erase(1, line.find(edn ? ":process" : "\"process") - 1);
  }
  return text;
}

TEST_F(LongHistory, AFileGetsTheSameResultsInEachNotation) {
  for (std::uint64_t seed = 0; seed < 32; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    SimulatedRun simulated(seed, run_operations);
    const bool planted = seed >= 8;
    if (planted) simulated.ops[simulated.ops.size() - 1 - 2 * (seed - 8)].value = -7;
    std::string text = in_form(simulated.ops, seed);
    const gzFile out = ::gzopen(file().c_str(), seed % 3 == 0 ? "wb" : "wbT");
    ::gzwrite(out, text.data(), static_cast<unsigned>(text.size()));
    ::gzclose(out);
    std::optional<Results> results = streamed_file();
    ASSERT_TRUE(results);
    Imported imported = import_history(text, {});
    Results whole{.workload = "register"};
    analyze_history(whole, history_of(imported), *registers(), one_thread);
    EXPECT_EQ(results->warnings.size(),
              imported.notes.size() + (imported.timed ? 1 : 2) + (planted ? 1 : 0));
    results->warnings.clear();
    expect_same(*results, whole);
    EXPECT_EQ(results->exit_code, planted ? 1 : 0);
  }
}

TEST_F(LongHistory, AFileWithAnUnusualLastLineIsLeftToTheReaderOfWholeFiles) {
  const std::string usual = in_form(SimulatedRun(3, run_operations).ops, 0);
  const std::string start = R"({"index":9999,"time":999999999999,"process":999,)";
  for (const std::string& line :
       {start + R"("type":"ok","f":"read","key":"k1","value":1})",
        start + R"("type":"invoke","f":"WRITE","key":"k1","value":1})",
        start + R"("type":"invoke","f":"write","key":1,"value":1})",
        start + R"("type":"invoke","f":"write","value":[1,1]})",
        start + R"("type":"invoke","f":"cas","key":"k1","value":["k1",1,2]})",
        start + R"("type":"invoke","f":"enqueue","key":"k1","value":1})", start,
        std::string(R"({"process":999,"type":"invoke","f":"write","key":"k1","value":1})")}) {
    std::ofstream(file()) << usual << line << "\n";
    EXPECT_FALSE(streamed_file()) << line;
  }
}

TEST_F(LongHistory, TheReportListsAnExcerptAndMeasuresAll) {
  SimulatedRun simulated(4, run_operations);
  plant_lost_write(simulated.ops, 1);
  const StoredRun run = store(simulated);
  const Results results = streamed(run);
  const Recording part = make_long_recording({.path = file()}, results, Detail::all, 50);
  const Recording whole = make_recording(History(simulated.ops), results);
  EXPECT_TRUE(part.excerpt);
  EXPECT_LT(part.operations.count, 100U);
  EXPECT_EQ(part.operations.count + part.operations.left_out, whole.operations.count);
  EXPECT_EQ(part.fixtures, whole.fixtures);
  ASSERT_EQ(part.disturbances.faults.size(), whole.disturbances.faults.size());
  for (std::size_t i = 0; i < part.disturbances.faults.size(); ++i)
    EXPECT_EQ(part.disturbances.faults[i].ops.total(), whole.disturbances.faults[i].ops.total());
}

TEST_F(LongHistory, TheProgramStreamsARunAndAFileOfTheThresholdSize) {
  SimulatedRun simulated(5, run_operations);
  plant_lost_write(simulated.ops, 1);
  constexpr std::size_t padding = 1 << 20;
  simulated.ops.insert(simulated.ops.begin(), long_history_bytes / padding,
                       {.process = nemesis_process,
                        .kind = Kind::info,
                        .f = "note",
                        .value = std::string(padding, 'x')});
  store(simulated);
  std::ofstream(folder_.path() / "run.json")
      << run_info_to_json({.name = "store",
                           .system = "store",
                           .workload = "register",
                           .nodes = {"n1"},
                           .concurrency = SimulatedRun::clients});
  for (const auto& input : {folder_.path(), file()}) {
    const CommandResult result = testing::clew({"check", input});
    EXPECT_EQ(result.exit_code, 1) << result.out;
    EXPECT_NE(result.out.find("long history: every operation was checked"), std::string::npos)
        << result.out;
  }
  EXPECT_TRUE(std::filesystem::exists(folder_.path() / "report.html"));
}

TEST(BoundedStream, ADroppedKeyThatComesBackIsNoViolationAndAKeptOneStillIs) {
  const auto checkers = registers()->checkers();
  const auto live = [&](const std::vector<Op>& ops) {
    auto stream = with_bounded_keys([&] { return checkers.front()->stream(); }, 8);
    for (const Op& op : ops) stream->feed(op);
    stream->finish();
    return stream;
  };
  SimulatedRun simulated(6, 4000);
  const auto correct = live(simulated.ops);
  EXPECT_EQ(correct->outcome(), Outcome::unknown);
  EXPECT_LT(correct->bytes(), 2 * live(SimulatedRun(6, 500).ops)->bytes());
  event_near(simulated.ops, 1, [](const Op& op) {
    return is_ok(op, "read") && op.key == "k2";
  }).value = -7;
  EXPECT_EQ(live(simulated.ops)->outcome(), Outcome::invalid);
}

TEST(BoundedStream, KeepsFewerDirectoriesThanRegisters) {
  const auto streams_for = [](const std::string& prefix) {
    int made = 0;
    const auto make = [&made] {
      ++made;
      return linearizable<CasRegister>()->stream();
    };
    const auto stream = with_bounded_keys(make, 64);
    for (int i = 0; i < 64; ++i)
      stream->feed({.process = i, .f = "read", .key = prefix + std::to_string(i)});
    return made;
  };
  EXPECT_EQ(streams_for("k"), 1);
  EXPECT_EQ(streams_for("dir"), 16);
}

}  // namespace
}  // namespace clew
