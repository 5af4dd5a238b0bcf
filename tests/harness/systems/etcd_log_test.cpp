#include "harness/systems/etcd/etcd_log.h"

#include <gtest/gtest.h>

#include "harness/systems/alarm_match.h"
#include "harness/systems/etcd/etcd_errors.h"

namespace clew {
namespace {

// All as etcd 3.4 writes them.
const std::string info = R"({"level":"info","msg":"starting an etcd server"})"
                         "\n";
const std::string warning = R"({"level":"warn","msg":"failed to verify flags","error":"too short"})"
                            "\n";
const std::string fatal = R"({"level":"fatal","msg":"discovery failed","error":"mkdir: no"})"
                          "\n";

TEST(EtcdLog, AnUnknownOptionIsTheComplaintAndNotTheUsageThatFollows) {
  EXPECT_EQ(first_complaint("\nflag provided but not defined: -x\nUsage:\n\n  etcd [flags]\n"),
            "flag provided but not defined: -x");
}

TEST(EtcdLog, AnErrorGoesBeforeAnyWarningAndAWarningBeforeNothing) {
  EXPECT_EQ(first_complaint(info + warning + fatal + fatal), "discovery failed: mkdir: no");
  EXPECT_EQ(first_complaint(info + warning + info), "failed to verify flags: too short");
  EXPECT_EQ(first_complaint(info), "");
  EXPECT_EQ(first_complaint(""), "");
}

TEST(EtcdAlarms, AFatalErrorIsOneUnlessANewMemberFoundNoPeers) {
  const std::vector<Alarm> all = etcd_alarms();
  EXPECT_NE(alarm_in(R"({"level":"fatal","msg":"failed to tombstone an existing key"})", all),
            nullptr);
  EXPECT_EQ(alarm_in(R"({"level":"fatal","msg":"discovery failed","error":"no peers"})", all),
            nullptr);
  EXPECT_NE(alarm_in(R"({"msg":"discovery failed","error":"walpb: crc mismatch"})", all), nullptr);
}

}  // namespace
}  // namespace clew
