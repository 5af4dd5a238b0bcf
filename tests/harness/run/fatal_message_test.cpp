#include "harness/run/fatal_message.h"

#include <gtest/gtest.h>

#include <csignal>

#include "harness/checks/exit_incident.h"
#include "harness/run/child_crash_watch.h"
#include "harness/util/text.h"

namespace clew {
namespace {

const std::string disk_text = "write: input/output error",
                  go_stack =
                      "\n\ngoroutine 4 [running]:\nkv.(*log).cut(0xc0, 0x1)\n\t/a.go:2 +0x1\n",
                  traceback = "Traceback (most recent call last):\n  File \"a.py\"\n    f(EIO)\n";

std::string fatal_errors(const std::string& log) { return join(FatalMessage(log).errors(), " "); }

TEST(FatalMessage, GoMayAbortWithADumpWhenItCannotStartAThread) {
  const std::string dump =
      "SIGABRT: abort\nPC=0x7f m=2 sigcode=1\n\ngoroutine 0 [idle]:\nruntime: g 0: unknown pc "
      "0x7f\n"
      "stack: frame={sp:0x1, fp:0x0} stack=[0x1,0x2)\n0x07e0:  0x00  0x00" +
      go_stack + "\nrax    0x0\nrflags 0x246\ngs     0x0\n";
  const std::string failure =
      "runtime/cgo: pthread_create failed: Resource temporarily unavailable\n";
  EXPECT_EQ(fatal_errors(failure + dump), "ENOMEM");
  EXPECT_EQ(fatal_errors("WARN out of memory\n" + dump), "");
}

TEST(FatalMessage, CarriesTheErrorOfItsOwnLinesAndCauses) {
  for (const std::string& log : std::vector<std::string>{
           "the journal failed: [Errno 5] Input/output error", "panic: " + disk_text + go_stack,
           "FATAL " + disk_text + "\nINFO closing\nWARN n2 is away",
           R"({"level":"panic","msg":"no save","error":"input/output error"})"
           "\npanic: no save" +
               go_stack,
           ("Exception in thread \"main\" kv.Failed: x\n\tat a.B.c()\nCaused by: "
            "java.io.IOException: "
            "Input/output error\n\t... 3 more"),
           "ERROR cannot go on\njava.io.IOException: Input/output error\n\tat a.B.c()",
           traceback +
               "OSError: [Errno 5] x\n\nDuring handling of the above exception, another "
               "exception occurred:\n\n" +
               traceback + "kv.DiskFailed: giving up",
           "thread 'main' panicked at a.rs:1:1:\nsync: Os { code: 5 }\nnote: run with more",
           "Error: no sync\n\nCaused by:\n    0: Input/output error (os error 5)",
           "terminate called after throwing an instance of 'std::system_error'\n  what():  " +
               disk_text + "\nAborted (core dumped)",
           ("/a.js:1\n  f();\n  ^\n\nError: EIO: i/o error, write\n    at f (/a.js:1:1) {\n  "
            "errno: "
            "-5\n}\n\nNode.js v18.1.0"),
           "F0102 08:00:00 log.cc:7] " + disk_text +
               "\n*** Check failure stack trace: ***\n    @ 0x1 f"})
    EXPECT_EQ(fatal_errors("started\n" + log + "\n"), "EIO") << log;
}

TEST(FatalMessage, APanicThatIsRaisedAgainKeepsItsError) {
  const auto log_with = [](const std::string& value) {
    return R"({"level":"panic","msg":"no save","error":"input/output error"})"
           "\n"
           R"({"level":"panic","msg":"job failed","panic":")" +
           value + "\"}\npanic: " + value + " [recovered]\n\tpanic: job failed" + go_stack;
  };
  EXPECT_EQ(fatal_errors(log_with("no save")), "EIO");
  EXPECT_EQ(fatal_errors(log_with("no such member")), "");
}

TEST(FatalMessage, IsNoLineThatTheProcessSurvived) {
  for (const char* level : {"", "warning: ", "ERROR ", "CRITICAL "})
    for (const std::string& end : std::vector<std::string>{
             "the log has a gap", "fatal: the log has a gap", "panic: gap" + go_stack,
             "info: served\nerror: gap", traceback + "RuntimeError: gap",
             "thread 'main' panicked at a.rs:1:1:\ngap"})
      EXPECT_EQ(fatal_errors(level + disk_text + "\n" + end), "") << level << end;
  EXPECT_EQ(fatal_errors("ERROR " + disk_text + "\nINFO served\n"), "");
  EXPECT_EQ(fatal_errors("WARN " + disk_text + "\n"), "");
  EXPECT_EQ(fatal_errors("panic: gap" + go_stack + "error: " + disk_text), "");
  EXPECT_EQ(fatal_errors("fatal: gap\nerror: " + disk_text), "");
  EXPECT_TRUE(FatalMessage("error: " + disk_text, true).errors().empty());
}

TEST(FatalMessage, AnExceptionIsADefectUnlessItIsOfIo) {
  EXPECT_TRUE(FatalMessage(traceback + "RuntimeError: gap").is_defect());
  EXPECT_FALSE(FatalMessage(traceback + "OSError: [Errno 98] in use").is_defect());
  EXPECT_FALSE(FatalMessage(traceback + "MemoryError").is_defect());
  const FatalMessage in_handler(traceback +
                                "OSError: [Errno 5] x\n\nDuring handling of the above "
                                "exception, another exception occurred:\n\n" +
                                traceback + "NameError: name 'e' is not defined");
  EXPECT_TRUE(in_handler.is_defect());
  EXPECT_TRUE(in_handler.errors().empty());
}

TEST(FatalMessage, OnlyItCanBeDeclared) {
  const auto is_declared = [](const std::string& entry, const std::string& log) {
    return FatalMessage(log).is_declared_by(std::vector{entry});
  };
  EXPECT_TRUE(is_declared("no donor", "started\nno donor\n"));
  EXPECT_TRUE(is_declared("no * for", "FATAL no donor for n2\nINFO closing\n"));
  EXPECT_TRUE(
      is_declared("stop: no donor", R"({"level":"fatal","msg":"stop","error":"no donor"})"));
  for (const char* log : {"error: no donor\nthe log has a gap", "error: no donor\ninfo: served",
                          "fatal: gap\nerror: no donor", "FATAL no donor\nthe log has a gap"})
    EXPECT_FALSE(is_declared("no donor", log)) << log;
  EXPECT_TRUE(is_declared("no donor\nbye", "no donor\nclosing\nbye"));
  EXPECT_TRUE(is_declared("no donor\n*", "no donor\nclosing\nbye"));
  EXPECT_FALSE(is_declared("no donor\nbye", "closing\nbye"));
  EXPECT_FALSE(is_declared("no donor\nbye", "no donor\nbye\nthe log has a gap"));
}

TEST(FatalMessage, AnAlarmThatMayBeToleratedStandsForNoOtherStop) {
  const std::vector<Alarm> alarms{{.text = "BUG"}};
  EXPECT_TRUE(FatalMessage("BUG " + disk_text + "\ngap").follows_tolerable_alarm(alarms, {}));
  EXPECT_FALSE(FatalMessage("BUG " + disk_text).follows_tolerable_alarm(alarms, {}));
  EXPECT_FALSE(FatalMessage("BUG gap\nbye").follows_tolerable_alarm(alarms, {}));
}

TEST(FatalMessage, AnEndByTheStopSignalIsOrderly) {
  for (const char* ending : {"exited with 0", "exited with 130", "killed by SIGINT"})
    EXPECT_TRUE(is_orderly(ending, SIGINT)) << ending;
  for (const char* ending : {"exited with 1", "exited with 130", "killed by SIGINT"})
    EXPECT_FALSE(is_orderly(ending, SIGTERM)) << ending;
}

TEST(FatalMessage, AChildIsQuotedFromTheLogThatItShares) {
  EXPECT_EQ(printed_by(7, "[7] PANIC: gap\n[8] PANIC: " + disk_text, ""), "[7] PANIC: gap\n");
  EXPECT_EQ(printed_by(7, "", "fatal: gap\ninfo: a worker died"), "fatal: gap");
  EXPECT_EQ(printed_by(7, "", "error: " + disk_text), "");
}

}  // namespace
}  // namespace clew
