#include "harness/systems/etcd/etcd_watch.h"

#include <gtest/gtest.h>

#include <protozero/pbf_writer.hpp>

#include "harness/systems/etcd/etcd_protobuf.h"

namespace clew {
namespace {

class EtcdWatch : public ::testing::Test {
 protected:
  static constexpr std::uint32_t created = 3, compacted = 5;  // Fields of a WatchResponse.

  static std::string number(std::uint32_t field, std::int64_t value) {
    std::string message;
    protozero::pbf_writer(message).add_int64(field, value);
    return message;
  }
  // At revision 20, with a put of 1 to key a at each of `revisions`.
  void respond(std::int64_t id, const std::vector<int>& revisions, std::uint32_t flag = 0) {
    using etcd_protobuf::wrapped;
    std::string response = wrapped(1, number(3, 20)) + number(2, id);
    if (flag != 0) response += number(flag, 1);
    for (const int revision : revisions)
      response += wrapped(
          11, wrapped(2, wrapped(1, "clew/dir1-a") + number(3, revision) + wrapped(5, "1")));
    stream_.messages.push_back(response);
  }
  std::string result(const char* f, bool may_go_back = false) const {
    const Completion done = etcd_watch_result({.f = f, .key = "dir1-", .value = 5}, stream_,
                                              [=] { return may_go_back; });
    if (done.kind != Kind::ok) return done.error;
    std::string revisions;
    for (const Value& event : done.value.as_list()) revisions += to_json(event.as_list()[0]) + ";";
    return revisions;
  }

  GrpcResult stream_{.error = "timed out"};
};

TEST_F(EtcdWatch, ACrowdReportsTheWatcherThatGoesBackOrSkips) {
  respond(1, {5});
  respond(2, {5, 6, 7, 8});
  EXPECT_EQ(result("watch-crowded"), "5;6;7;8;");
  respond(3, {5, 7});
  EXPECT_EQ(result("watch-crowded"), "5;7;");
  respond(4, {5, 5});
  EXPECT_EQ(result("watch-crowded"), "5;5;");
  EXPECT_EQ(result("watch-crowded", true), "5;");
}

TEST_F(EtcdWatch, ACompactionDoesNotHideAWatcherThatWasNotTold) {
  EXPECT_EQ(result("watch-crowded"), "timed out");
  respond(1, {}, created);
  EXPECT_EQ(result("watch-crowded"), "no event arrived");
  respond(1, {}, compacted);
  EXPECT_EQ(result("watch-crowded"), history_forgotten);
  respond(2, {9});
  EXPECT_EQ(result("watch-crowded"), "9;");
}

TEST_F(EtcdWatch, AProgressNotificationCountsOnlyWhileTheWatcherLives) {
  respond(-1, {});
  respond(1, {}, created);
  respond(1, {6});
  respond(-1, {});
  respond(1, {}, compacted);
  respond(-1, {});
  EXPECT_EQ(result("watch-progress"), "6;20;");
}

TEST_F(EtcdWatch, AReleaseThatLosesEventsOnAFullStreamGetsNoCrowd) {
  const auto requests = [](const char* release) {
    EtcdKnownBugs avoided;
    avoided.add_release(release);
    return etcd_watch_requests({.f = "watch-crowded", .key = "dir1-", .value = 5}, avoided)
        .first.size();
  };
  EXPECT_LT(requests("3.5.12"), 10U);
  EXPECT_GT(requests("3.5.13"), 128U);
}

}  // namespace
}  // namespace clew
