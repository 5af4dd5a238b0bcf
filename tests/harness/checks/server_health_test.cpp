#include <gtest/gtest.h>

#include "checkers/ruling/rules.h"
#include "harness/checks/log_marks.h"
#include "harness/known_issue.h"
#include "harness/systems/runtime_alarms.h"
#include "harness/util/text.h"
#include "harness/util/text_pattern.h"
#include "tests/support/logged_alarms.h"

namespace clew {
namespace {

testing::LoggedAlarms listening() {
  return testing::LoggedAlarms(
      {{.text = "corrupt cluster", .anomaly = "says-corrupt", .of_data = true},
       {.text = "panic: ", .anomaly = "panicked"}});
}

FaultRecord disk(const std::string& kind, const std::string& node) {
  return {.id = "disk#1",
          .fault = "disk",
          .kind = kind,
          .applied = Nanos{1},
          .healed = Nanos{2},
          .hit = Value::object({{"nodes", Value::List{node}}})};
}

TEST(ServerHealth, ADefectCountsThoughItsProcessSurvives) {
  const auto outcome_of = [](const std::string& line) {
    testing::LoggedAlarms health(runtime_alarms());
    health.hear("n1", line);
    return health.verdict({}).outcome;
  };
  for (const char* line : {R"(Exception in thread "apply" java.lang.NullPointerException)",
                           "called `Option::unwrap()` on a `None` value",
                           "log.c:12:9: runtime error: signed integer overflow",
                           "WARNING: ThreadSanitizer: heap-use-after-free"})
    EXPECT_EQ(outcome_of(line), Outcome::invalid) << line;
  for (const char* line : {R"(Exception in thread "send" java.io.IOException: Broken pipe)",
                           "called `Result::unwrap()` on an `Err` value: ConnectionRefused"})
    EXPECT_EQ(outcome_of(line), Outcome::valid) << line;
}

TEST(ServerHealth, OtherUncaughtExceptionsAreListedInGroups) {
  testing::LoggedAlarms health(runtime_alarms());
  const auto raise = [&](const std::string& exception) {
    for (const char* line : {"Traceback (most recent call last):", "  File \"a.py\", line 1", "--"})
      health.hear("n1", line);
    health.hear("n1", exception);
  };
  raise("BrokenPipeError: [Errno 32] fd 7");
  raise("BrokenPipeError: [Errno 32] fd 8");
  const Verdict listed = health.verdict({});
  EXPECT_EQ(listed.outcome, Outcome::valid);
  ASSERT_EQ(listed.tolerated.size(), 1U);
  EXPECT_EQ(listed.tolerated[0].rule, "uncaught-exception");
  EXPECT_EQ(listed.tolerated[0].count, 2U);
  raise("AttributeError: 'NoneType' object has no attribute 'close'");
  EXPECT_EQ(health.verdict({}).outcome, Outcome::invalid);
}

// The verdict on one exception of a thread of n1 at 100 s.
Verdict verdict_on(const std::string& exception, const std::vector<FaultRecord>& faults,
                   History history = {}) {
  testing::LoggedAlarms health = listening();
  health.hear("n1", "Exception in thread \"a\" " + exception);
  health.hear(std::move(history));
  health.exception_times = {{.time = std::chrono::seconds(100),
                             .node = "n1",
                             .pattern = text_pattern("Exception in thread \"a\" " + exception)}};
  return health.verdict(faults);
}

FaultRecord fault_at(int second, const std::string& name, const std::string& kind,
                     const std::string& node) {
  FaultRecord fault = disk(kind, node);
  fault.fault = name;
  fault.due = fault.applied = std::chrono::seconds(second);
  fault.healed = std::chrono::seconds(second + 2);
  return fault;
}

TEST(ServerHealth, AnExceptionForTheNetworkNeedsAFaultAtAboutItsTime) {
  const std::string refused = "java.net.ConnectException: Connection refused";
  EXPECT_EQ(verdict_on(refused, {fault_at(95, "kill", "", "n2")}).outcome, Outcome::valid);
  for (const auto& faults :
       std::vector<std::vector<FaultRecord>>{{},
                                             {fault_at(5, "kill", "", "n2")},
                                             {fault_at(101, "kill", "", "n2")},
                                             {fault_at(95, "compact", "", "n1")}})
    EXPECT_EQ(verdict_on(refused, faults).cause.code(), "unexplained-exception");
}

TEST(ServerHealth, AnExceptionForAFileNeedsTheErrorOfADiskFaultOnItsNode) {
  const std::string failed = "java.io.IOException: Input/output error",
                    missing = "java.nio.file.NoSuchFileException: socket/new";
  const auto disk_of = [](const std::string& node) {
    return fault_at(99, "disk", "write-error", node);
  };
  EXPECT_EQ(verdict_on(failed, {disk_of("n1")}).outcome, Outcome::valid);
  EXPECT_EQ(verdict_on(failed, {disk_of("n2")}).outcome, Outcome::invalid);
  EXPECT_EQ(verdict_on(missing, {disk_of("n1")}).outcome, Outcome::unknown);
  EXPECT_EQ(verdict_on(missing, {fault_at(99, "partition", "", "n1")}).outcome, Outcome::invalid);
  EXPECT_EQ(verdict_on(missing, {}).outcome, Outcome::invalid);
}

TEST(ServerHealth, AClientThatHasGivenUpExplainsOnlyAHangUpAtItsNode) {
  const auto given_up_at = [](const std::string& node) {
    Op op{.time = std::chrono::seconds(97), .process = 0, .f = "write", .node = node}, end = op;
    end.index = 1;
    end.time = std::chrono::seconds(99);
    end.kind = Kind::info;
    return History(std::vector{op, end});
  };
  const std::string pipe = "java.io.IOException: Broken pipe";
  EXPECT_EQ(verdict_on(pipe, {}, given_up_at("n1")).outcome, Outcome::valid);
  EXPECT_EQ(verdict_on(pipe, {}, given_up_at("n2")).outcome, Outcome::unknown);
  EXPECT_EQ(verdict_on("java.net.ConnectException", {}, given_up_at("n1")).outcome,
            Outcome::unknown);
}

TEST(ServerHealth, AFileAddsItsOwnForms) {
  const auto verdict_with = [](const LogPatterns& patterns, const std::string& log) {
    testing::LoggedAlarms health(runtime_alarms());
    health.patterns = patterns;
    for (const std::string& line : split_by(log, "\n")) health.hear("n1", line);
    return health.verdict({});
  };
  const std::string died = "ERROR worker 7 has died\nkv.LogGap: 17\n\tat kv.Log.apply(Log.java:7)";
  const Verdict unread = verdict_with({}, died);
  EXPECT_EQ(unread.outcome, Outcome::valid);
  ASSERT_EQ(unread.tolerated.size(), 1U);
  EXPECT_EQ(unread.tolerated[0].rule, "stack-trace");
  EXPECT_EQ(
      verdict_with({.uncaught = {R"(worker \d+ has died)"}}, died).findings.at(0).signature.text,
      "in Log.java:7 in kv.Log.apply: kv.LogGap: 17");
  EXPECT_EQ(verdict_with({.uncaught = {"has died"}}, "worker 7 has died\nserving").outcome,
            Outcome::invalid);
  EXPECT_TRUE(verdict_with({.caught = {"has died"}}, died).tolerated.empty());
  const std::string handled = "job 7: runtime error: index out of range";
  EXPECT_EQ(verdict_with({}, handled).outcome, Outcome::invalid);
  EXPECT_EQ(verdict_with({.caught = {"^job "}}, handled).outcome, Outcome::valid);
}

TEST(ServerHealth, TheBacktraceOfAnAlarmIsNoOtherStackTrace) {
  testing::LoggedAlarms health = listening();
  for (const char* line : {"panic: no log", "Attempting backtrace", "kv(append+0x2)[0x3]"})
    health.hear("n1", line);
  EXPECT_TRUE(health.verdict({}).tolerated.empty());
}

TEST(ServerHealth, ALogThatWasNotReadIsNoPass) {
  testing::LoggedAlarms health(std::vector<Alarm>{});
  health.hear("n1", std::string(unread_log_mark) + "7 bytes here]");
  EXPECT_EQ(health.verdict({}).outcome, Outcome::unknown);
}

TEST(ServerHealth, ADeclaredExceptionOrPanicIsTolerated) {
  for (const char* log : {"Exception in thread \"a\" kv.NotLeader: n2", "panic: kv.NotLeader"}) {
    testing::LoggedAlarms health = listening();
    health.hear("n1", log);
    EXPECT_EQ(health.verdict({}).outcome, Outcome::invalid) << log;
    health.declare("kv.NotLeader");
    EXPECT_EQ(health.verdict({}).outcome, Outcome::valid) << log;
  }
}

TEST(ServerHealth, AnErrorOnAnEarlierLineExcusesNoPanic) {
  testing::LoggedAlarms health = listening();
  health.hear("n1", "write: input/output error");
  health.hear("n1", "panic: log not found");
  EXPECT_NE(health.verdict({disk("write-error", "n1")}).outcome, Outcome::valid);
}

TEST(ServerHealth, ARuntimeErrorIsNamedWithItsSite) {
  const auto text_of = [](const std::string& log) {
    testing::LoggedAlarms health(runtime_alarms());
    for (const std::string& line : split_by(log, "\n")) health.hear("n1", line);
    return text_pattern(health.verdict({}).findings.at(0).signature.text);
  };
  const std::string nil = "panic: runtime error: invalid memory address";
  const std::string in_go =
      text_of(nil + "\n\ngoroutine 7 [running]:\nruntime.panicmem(...)\n\t/go/panic.go:262\n" +
              "example.com/kv/raft.Apply({0xc000, 0x2})\n\t/kv/raft/log.go:12 +0x1d\nmain.main()");
  EXPECT_EQ(in_go, "in log.go:12 in raft.Apply: " + nil);
  EXPECT_EQ(text_of("thread 'main' panicked at src/log.rs:4:9:\nattempt to subtract with overflow"),
            "in src/log.rs:4:9: attempt to subtract with overflow");
  EXPECT_EQ(text_of("ERROR: AddressSanitizer: SEGV\n    #0 0x7f in __interceptor_memcpy\n"
                    "    #1 0x4f5 in Log::append(int) log.cpp:12"),
            "in log.cpp:12 in Log::append: ERROR: AddressSanitizer: SEGV");
  EXPECT_EQ(text_of("Traceback (most recent call last):\n  File \"/kv/main.py\", line 3, in "
                    "_bootstrap_inner\n"
                    "    log.apply()\n  File \"/kv/log.py\", line 9, in apply\nKeyError: 'term'"),
            "in log.py:9 in apply: KeyError: 'term");
  EXPECT_EQ(text_of(nil), nil);
  EXPECT_TRUE(rule_on({.anomaly = "panicked", .text = nil},
                      {.waivers = {.issues = {{.fingerprint = "*", .text = in_go}}},
                       .is_in_progress = true})
                  .waiver)
      << "--fail-fast sees the first line alone";
}

TEST(ServerHealth, ABannerIsToldApartByWhatFollowsIt) {
  const auto text_of = [](const std::string& log) {
    testing::LoggedAlarms health(
        std::vector<Alarm>{{.text = "BUG REPORT", .anomaly = "says-broken"}});
    for (const std::string& line : split_by(log, "\n")) health.hear("n1", line);
    return health.verdict({}).findings.at(0).signature.text;
  };
  const std::string crash = text_of(
      "BUG REPORT begins\nkv(on_signal+0x1)[0x1]\n/lib/libc.so.6(+0x3)[0x2]\n"
      "kv(kv_assert+0x2)[0x3]\nkv(append+0x2)[0x3]\nkv(+0x9)[0x4]\nkv(apply+0x2)[0x5]\nkv(main+0x2)"
      "[0x6]\n/lib/libc.so.6(+0x3)[0x7]");
  EXPECT_EQ(crash, "in append from apply: BUG REPORT begins");
  EXPECT_TRUE(has_quoted_part(crash, "BUG REPORT begins")) << "an older waiver";
  EXPECT_EQ(text_of("BUG REPORT begins\n    @     0x7f (unknown)\n    @     0x55 kv::Log::cut()\n  "
                    "  @     0x56 main"),
            "in kv::Log::cut from main: BUG REPORT begins");
  EXPECT_EQ(text_of("BUG REPORT\n!!!!\n\nlog is short\nbye"), "BUG REPORT: log is short");
  EXPECT_EQ(
      text_of("BUG REPORT: null\n\tat java.util.Map.get(Map.java:1)\n\tat kv.Log.cut(Log.java:7)"),
      "in Log.java:7 in kv.Log.cut: BUG REPORT: null");
  EXPECT_EQ(text_of("BUG REPORT: no log\nbye"), "BUG REPORT: no log");
}

TEST(ServerHealth, AnAnswerThatCallsTheClusterCorruptIsAFindingHoweverOftenItIsGiven) {
  std::vector<Op> ops;
  for (std::int64_t i = 0; i < 3; ++i) {
    Op op{.index = 2 * i, .time = Nanos{2 * i}, .process = i, .f = "write", .node = "n2"};
    ops.push_back(op);
    op.index = 2 * i + 1;
    op.time = Nanos{2 * i + 1};
    op.kind = Kind::info;
    op.error = "etcdserver: corrupt cluster";
    ops.push_back(op);
  }
  testing::LoggedAlarms health = listening();
  health.hear(History(std::move(ops)));
  const Verdict verdict = health.verdict({});
  EXPECT_EQ(verdict.outcome, Outcome::invalid);
  EXPECT_EQ(verdict.anomaly, "says-corrupt");
  EXPECT_EQ(verdict.reason, "n2 reported 'etcdserver: corrupt cluster'; 3 times in all");
}

TEST(ServerHealth, AServerMayReportAFileThatAPowerLossHasJustTorn) {
  const auto outcome = [](const std::string& kept, int logged_after, int times) {
    FaultRecord loss = disk("", "n1");
    loss.fault = "power-loss";
    loss.parameters = {{"kept", kept}};
    testing::LoggedAlarms health(
        {{.text = "crc mismatch", .anomaly = "says-corrupt", .of_data = true}});
    for (int i = 0; i < times; ++i) health.hear("n1", "snap: crc mismatch");
    const auto logged_at = [&](const auto&, const auto&) {
      return std::chrono::seconds(logged_after);
    };
    return health.verdict({loss}, {}, logged_at).outcome;
  };
  EXPECT_EQ(outcome("0.5", 1, 1), Outcome::valid);
  EXPECT_EQ(outcome("0", 1, 1), Outcome::invalid);
  EXPECT_EQ(outcome("0.5", 9, 1), Outcome::invalid);
  EXPECT_EQ(outcome("0.5", 1, 3), Outcome::invalid);
}

TEST(ServerHealth, ServersThatSayNothingOfTheKindAreWell) {
  testing::LoggedAlarms health = listening();
  health.hear("n1", "lost the leader");
  EXPECT_EQ(health.verdict({}).outcome, Outcome::valid);
}

TEST(ServerHealth, AServerMayEndItselfWhenItsOwnDiskFails) {
  testing::LoggedAlarms health = listening();
  health.hear("n1", "panic: cannot write: input/output error");
  EXPECT_EQ(health.verdict({}).outcome, Outcome::invalid);
  EXPECT_EQ(health.verdict({disk("write-error", "n1")}).outcome, Outcome::valid);
  EXPECT_EQ(health.verdict({disk("write-error", "n2")}).outcome, Outcome::invalid);
  EXPECT_EQ(health.verdict({disk("slow-fsync", "n1")}).outcome, Outcome::invalid);
}

TEST(ServerHealth, OfSeveralPanicsTheOneThatNoFaultExplainsIsQuoted) {
  using std::chrono::seconds;
  testing::LoggedAlarms health = listening();
  std::vector<FaultRecord> errors;
  for (const int at : {10, 30}) {
    FaultRecord& error = errors.emplace_back(disk("write-error", "n1"));
    error.parameters = {{"restart", "true"}};
    error.due = error.applied = seconds(at);
    error.healed = seconds(at + 2);
  }
  for (const char* line : {"panic: EIO", "panic: tx closed", "panic: EIO"}) health.hear("n1", line);
  const Verdict verdict = health.verdict(errors, {{"n1", {seconds(11), seconds(20), seconds(31)}}});
  EXPECT_EQ(verdict.outcome, Outcome::invalid);
  EXPECT_TRUE(verdict.reason.ends_with("n1 reported 'panic: tx closed'")) << verdict.reason;
  EXPECT_EQ(verdict.onset.value_or(Onset{}).first_symptom, seconds(20));
}

TEST(ServerHealth, APanicWithoutATimeIsNoPass) {
  testing::LoggedAlarms health = listening();
  for (int i = 0; i < 2; ++i) health.hear("n1", "panic: input/output error");
  const std::vector faults{disk("write-error", "n1")};
  EXPECT_EQ(health.verdict(faults, {{"n1", {Nanos{1}, Nanos{1}}}}).outcome, Outcome::valid);
  EXPECT_EQ(health.verdict(faults, {{"n1", {Nanos{1}}}}).outcome, Outcome::unknown);
}

TEST(ServerHealth, NoWordsExcuseAPanicInARemovalOrAShutdown) {
  FaultRecord removal = disk("remove", "n1"), shutdown = disk("", "n1");
  removal.fault = "membership";
  removal.verified_healed = true;
  shutdown.fault = "shutdown";
  testing::LoggedAlarms health = listening();
  health.hear("n1", "panic: this member was removed, and is shutting down");
  EXPECT_EQ(health.verdict({removal}).outcome, Outcome::invalid);
  EXPECT_EQ(health.verdict({shutdown}).outcome, Outcome::invalid);
}

TEST(ServerHealth, DataThatWasRuinedOnPurposeProvesNothingAndIsNoPass) {
  testing::LoggedAlarms health = listening();
  health.hear("n1", "corrupt cluster");
  EXPECT_EQ(health.verdict({disk("bit-rot", "n3")}).outcome, Outcome::unknown);
  EXPECT_EQ(health.verdict({disk("full", "n1")}).outcome, Outcome::invalid)
      << "a full disk changes nothing that is on it";
}

TEST(ServerHealth, ADiskErrorExcusesAPanicOnlyNearItsTime) {
  using std::chrono::seconds;
  testing::LoggedAlarms health = listening();
  health.hear("n1", "panic: write: input/output error");
  FaultRecord error = disk("write-error", "n1");
  error.due = error.applied = seconds(10);
  error.healed = seconds(12);
  const auto outcome = [&](int second) {
    return health.verdict({error}, {{"n1", {seconds(second)}}}).outcome;
  };
  EXPECT_EQ(outcome(5), Outcome::invalid);
  EXPECT_EQ(outcome(14), Outcome::valid);
  EXPECT_EQ(outcome(30), Outcome::unknown);
  error.parameters = {{"restart", "true"}};
  EXPECT_EQ(outcome(11), Outcome::valid);
  EXPECT_EQ(outcome(14), Outcome::invalid);
}

TEST(ServerHealth, AFaultExcusesNoPanicOfTheProcessThatItsHealHasStarted) {
  testing::LoggedAlarms health = listening();
  health.hear("n1", "panic: tocommit(6292) is out of range");
  FaultRecord error = disk("fsync-error", "n1"), removal = disk("remove", "n1");
  error.parameters = {{"restart", "true"}};
  removal.fault = "membership";
  const Nanos soon = std::chrono::milliseconds(170);
  removal.verified_healed = true;
  for (const FaultRecord& fault : {error, removal})
    EXPECT_EQ(health.verdict({fault}, {{"n1", {soon}}}).outcome, Outcome::invalid) << fault.fault;
}

TEST(ServerHealth, ADiskErrorExplainsAPanicButNoRuntimeError) {
  const FaultRecord error = disk("write-error", "n1");
  testing::LoggedAlarms health = listening();
  health.hear("n1", "panic: input/output error");
  EXPECT_EQ(health.verdict({error}).outcome, Outcome::valid);
  health.hear("n1", "panic: runtime error: nil pointer dereference");
  const Verdict verdict = health.verdict({error}, {{"n1", {Nanos{1}, Nanos{2}}}});
  EXPECT_EQ(verdict.anomaly, "panicked");
  EXPECT_TRUE(verdict.reason.ends_with("nil pointer dereference'")) << verdict.reason;
  EXPECT_EQ(verdict.onset.value_or(Onset{}).first_symptom, Nanos{2});
  EXPECT_EQ(health.verdict({error, disk("bit-rot", "n1")}).outcome, Outcome::valid);
}

TEST(ServerHealth, AnExplainedPanicNamesTheFaultOfItsTime) {
  FaultRecord earlier = disk("", "n1"), then = disk("write-error", "n1");
  earlier.id = earlier.fault = "shutdown";
  then.applied = then.healed = std::chrono::seconds(30);
  testing::LoggedAlarms health = listening();
  health.hear("n1", "panic: input/output error");
  const std::string reason =
      health.verdict({earlier, then}, {{"n1", {then.applied}}}).tolerated.at(0).example;
  EXPECT_TRUE(reason.ends_with("after disk#1")) << reason;
}

}  // namespace
}  // namespace clew
