#include "harness/systems/etcd/etcd_api_checks.h"

#include <gtest/gtest.h>

#include "harness/systems/etcd/etcd_protobuf.h"

namespace clew {
namespace {

// Its server gives the same response to every call but the first.
class EtcdApiChecks : public testing::Test {
 protected:
  enum Group : std::uint8_t {
    malformed,
    future,
    leases,
    lease_keys,
    watches,
    from_now,
    previous,
    liveness,
    groups
  };

  // "fail", "info", "right" or "wrong".
  std::string outcome(int group) {
    int calls = 0;
    const Completion done = check_etcd_api(
        {.f = "check-api", .key = "api-", .value = group},
        [&](std::string_view, const std::string&, Deadline) {
          if (++calls > responses_) return GrpcResult{};
          GrpcResult result{.fate = HttpResult::Fate::answered, .code = calls == 1 ? 0 : code_};
          result.message = etcd_protobuf::wrapped(1, "\x18\x05");  // At revision 5.
          return result;
        },
        [&](std::string_view, const std::vector<std::string>&, Deadline) {
          return GrpcResult{.messages = stream_};
        },
        Clock::now() + std::chrono::minutes(1));
    if (done.kind != Kind::ok) return done.kind == Kind::fail ? "fail" : "info";
    for (const Value& result : done.value.as_list())
      if (result.as_list()[2] != (group == liveness ? Value(true) : result.as_list()[1]))
        return "wrong";
    return "right";
  }

  // Confirmed at revision 5.
  void watch_sees(std::initializer_list<char> revisions) {
    using etcd_protobuf::wrapped;
    const auto third_field = [](char number) { return std::string{'\x18', number}; };
    stream_ = {wrapped(1, third_field(5)) + third_field(1)};
    for (const char revision : revisions)
      stream_.push_back(wrapped(11, wrapped(2, third_field(revision))));
  }

  int responses_ = 100, code_ = 0;
  std::vector<std::string> stream_;
};

TEST_F(EtcdApiChecks, AServerThatAcceptsEverythingAndDoesNothingFailsEachGroup) {
  watch_sees({6, 8});
  for (int group = 0; group < groups; ++group) EXPECT_EQ(outcome(group), "wrong") << group;
}

TEST_F(EtcdApiChecks, AWatchOfAllKeysMustBeginAtTheNextRevision) {
  watch_sees({6, 6, 7});
  EXPECT_EQ(outcome(from_now), "right");
  watch_sees({7});
  EXPECT_EQ(outcome(from_now), "wrong");
}

TEST_F(EtcdApiChecks, AValidRequestMayFindTheNodeUnavailableButMustNotBeRejected) {
  code_ = 14;
  for (int group = 0; group < groups; ++group) EXPECT_EQ(outcome(group), "info") << group;
  code_ = 3;
  EXPECT_EQ(outcome(previous), "wrong");
}

TEST_F(EtcdApiChecks, ATimeoutHidesNoWrongResponse) {
  responses_ = 0;
  EXPECT_EQ(outcome(malformed), "fail");
  responses_ = 2;
  EXPECT_EQ(outcome(malformed), "wrong");
}

}  // namespace
}  // namespace clew
