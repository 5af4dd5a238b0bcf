#include "harness/run/run_stream.h"

#include <gtest/gtest.h>

#include <thread>

namespace clew {
namespace {

// Publishes a record for each exit.
struct Echo final : Subscriber {
  explicit Echo(RunStream& to) : stream(to) { to.subscribe(*this); }
  void on(const ServerExit& /*exit*/) override { stream.publish(RecordEvent{"exits"}); }
  void on(const RecordEvent& /*record*/) override {
    is_called = true;
    sleep_for(std::chrono::milliseconds(5), {});
    ++records;
    is_called = false;
  }
  RunStream& stream;
  std::atomic<int> records = 0;
  std::atomic<bool> is_called = false;
};

TEST(RunStream, PassesOnWhatASubscriberPublishes) {
  RunStream stream;
  Echo first(stream), second(stream);
  stream.publish(ServerExit{});
  EXPECT_EQ(first.records, 2);
  EXPECT_EQ(second.records, 2);
}

TEST(RunStream, CallsNobodyOnceItIsClosed) {
  RunStream stream;
  Echo echo(stream);
  const std::jthread source([&](const std::stop_token& stop) {
    while (!stop.stop_requested()) stream.publish(ServerExit{});
  });
  while (echo.records == 0) sleep_for(std::chrono::milliseconds(1), {});
  stream.close();
  EXPECT_FALSE(echo.is_called);
  const int records = echo.records;
  stream.publish(ServerExit{});
  EXPECT_EQ(echo.records, records);
}

}  // namespace
}  // namespace clew
