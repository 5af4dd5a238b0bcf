#include "harness/systems/etcd/etcd_api_checks.h"

#include <gtest/gtest.h>

#include <thread>

#include "harness/systems/etcd/etcd_protobuf.h"

namespace clew {
namespace {

using etcd_protobuf::numbered;
using etcd_protobuf::wrapped;

std::string event_for(int watcher, int revision, int behind = 0) {
  return wrapped(1, numbered(3, revision + behind)) + numbered(2, watcher) +
         wrapped(11, wrapped(2, numbered(3, revision)));
}

// Its server gives the same response to every call but the first.
class EtcdApiChecks : public ::testing::Test {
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
    overlaps,
    new_events,
    slow_watchers,
    requested_progress
  };

  // "fail", "info", "right" or "wrong".
  std::string outcome(int group) {
    int calls = 0, revision = 5;
    const Completion done = check_etcd_api(
        {.f = "check-api", .key = "api-", .value = group},
        [&](std::string_view, const std::string&, Deadline) {
          if (++calls == hanging_call_) std::this_thread::sleep_for(std::chrono::milliseconds(400));
          if (calls > responses_ || calls == hanging_call_ || calls == lost_call_)
            return GrpcResult{};
          GrpcResult result{.fate = HttpResult::Fate::answered, .code = calls == 1 ? 0 : code_};
          result.message = wrapped(1, header_ + numbered(3, revision));
          return result;
        },
        [&](std::string_view, const GrpcRequests&, Deadline) {
          revision = 30;
          return GrpcResult{.messages = stream_};
        },
        Clock::now() + std::chrono::minutes(1));
    if (done.kind != Kind::ok) return done.kind == Kind::fail ? "fail" : "info";
    results_ = to_json(done.value);
    for (const Value& result : done.value.as_list())
      if (!result.as_list()[2].is_nil() &&
          result.as_list()[2] !=
              (result.as_list()[1] == Value("sometimes") ? Value(true) : result.as_list()[1]))
        return "wrong";
    return "right";
  }

  // Confirmed at revision 5.
  void watch_sees(std::initializer_list<int> revisions) {
    stream_ = {wrapped(1, numbered(3, 5)) + numbered(3, 1)};
    for (const int revision : revisions) stream_.push_back(event_for(0, revision));
  }

  std::string header_ = numbered(1, 7) + numbered(2, 8) + numbered(4, 2);
  int responses_ = 100, code_ = 0, hanging_call_ = 0, lost_call_ = 0;
  std::vector<std::string> stream_;
  std::string results_;  // Of the last outcome().
};

TEST_F(EtcdApiChecks, AServerThatAcceptsEverythingAndDoesNothingFailsEachGroup) {
  watch_sees({6, 8});
  for (int group = 0; group <= overlaps; ++group) EXPECT_EQ(outcome(group), "wrong") << group;
}

TEST_F(EtcdApiChecks, AWatchOfAllKeysMustBeginAtTheNextRevision) {
  watch_sees({6, 6, 7});
  EXPECT_EQ(outcome(from_now), "right");
  watch_sees({7});
  EXPECT_EQ(outcome(from_now), "wrong");
}

TEST_F(EtcdApiChecks, AValidRequestMayFindTheNodeUnavailableButMustNotBeRejected) {
  code_ = 14;
  for (int group = 0; group <= requested_progress; ++group)
    EXPECT_EQ(outcome(group), "info") << group;
  code_ = 3;
  EXPECT_EQ(outcome(previous), "wrong");
}

TEST_F(EtcdApiChecks, ATimeoutHidesNoWrongResponse) {
  responses_ = 0;
  EXPECT_EQ(outcome(malformed), "fail");
  responses_ = 2;
  EXPECT_EQ(outcome(malformed), "wrong");
}

TEST_F(EtcdApiChecks, NewEventsMustFollowTheCancellationOfATwin) {
  const std::string cancelled = wrapped(1, numbered(3, 10)) + numbered(2, 3) + numbered(4, 1);
  const std::vector all{cancelled, event_for(1, 11), event_for(2, 11)};
  for (std::size_t missing = 1; missing < all.size(); ++missing) {
    stream_ = all;
    stream_[missing] = event_for(3, 10);
    EXPECT_EQ(outcome(new_events), "wrong") << missing;
  }
  stream_ = all;
  stream_[2] = event_for(2, 6);
  EXPECT_EQ(outcome(new_events), "wrong");
  stream_[2] = event_for(2, 6, 3);
  EXPECT_EQ(outcome(new_events), "right") << "the watcher has not caught up";
  stream_ = all;
  EXPECT_EQ(outcome(new_events), "right") << "a busy stream owes no progress notification";
  header_ = numbered(1, 7) + numbered(2, 8);
  EXPECT_EQ(outcome(new_events), "wrong") << "the header has no term";
}

TEST_F(EtcdApiChecks, AQuietWatchMustGetTheProgressThatItRequestsAfterAWrite) {
  const auto cancel_twin_at = [this](int revision) {
    watch_sees({});
    stream_.push_back(wrapped(1, numbered(3, revision)) + numbered(2, 2) + numbered(4, 1));
  };
  cancel_twin_at(5);
  EXPECT_EQ(outcome(requested_progress), "right");
  cancel_twin_at(6);
  EXPECT_EQ(outcome(requested_progress), "wrong");
  stream_.push_back(numbered(2, -1));
  EXPECT_EQ(outcome(requested_progress), "right");
}

TEST_F(EtcdApiChecks, EachWatcherOfACrowdMustGetItsEventUnlessTheStreamIsSlow) {
  for (int watcher = 1; watcher < 500; ++watcher) stream_.push_back(event_for(watcher, 5));
  EXPECT_EQ(outcome(slow_watchers), "right");
  stream_.push_back(numbered(2, 501) + numbered(3, 1));
  EXPECT_EQ(outcome(slow_watchers), "wrong");
  stream_.push_back(event_for(500, 5));
  EXPECT_EQ(outcome(slow_watchers), "right");
}

TEST_F(EtcdApiChecks, ACrowdThatIsStillBeingServedHasMissedNothing) {
  stream_ = {event_for(1, 5), numbered(2, 501) + numbered(3, 1)};
  EXPECT_EQ(outcome(slow_watchers), "wrong");
  stream_.push_back(event_for(2, 5));
  EXPECT_EQ(outcome(slow_watchers), "right");
  EXPECT_NE(results_.find(R"(on one stream","sometimes",null)"), std::string::npos) << results_;
  EXPECT_EQ(results_.find(R"(on one stream","sometimes",true)"), std::string::npos) << results_;
}

TEST_F(EtcdApiChecks, ARequestThatHangsCountsOnlyIfTheNodeServesAWrite) {
  hanging_call_ = 2;
  EXPECT_EQ(outcome(leases), "wrong");
  responses_ = 2;
  EXPECT_EQ(outcome(leases), "info");
}

TEST_F(EtcdApiChecks, AGroupThatEndsEarlyKeepsItsResponsesIfTheNodeServes) {
  lost_call_ = 3;
  EXPECT_EQ(outcome(previous), "right");
  responses_ = 2;
  EXPECT_EQ(outcome(previous), "info");
}

}  // namespace
}  // namespace clew
