#include "harness/run/setup.h"

#include <gtest/gtest.h>

#include <map>

#include "harness/error.h"
#include "harness/io/history_file.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

// Answers from a script that knows how often an operation was asked.
class Store final : public Client {
 public:
  using Answer = std::function<Completion(const Op& op, int times)>;
  Store(Answer answer, std::map<std::string, int>& asked, std::mutex& mutex)
      : answer_(std::move(answer)), asked_(asked), mutex_(mutex) {}
  Completion invoke(const Op& op, Deadline /*deadline*/) override {
    const std::lock_guard lock(mutex_);
    return answer_(op, ++asked_[op.key]);
  }

 private:
  Answer answer_;
  std::map<std::string, int>& asked_;
  std::mutex& mutex_;
};

// Sets up two keys through three clients; how often each was asked for.
std::map<std::string, int> set_up_by(const Store::Answer& answer,
                                     Nanos patience = std::chrono::seconds(60)) {
  const TemporaryFolder folder;
  std::map<std::string, int> asked;
  std::mutex mutex;
  Recorder recorder(folder.path() / "history.jsonl", Clock::now());
  const Seat seat{.node = "n1",
                  .connect = [&] { return std::make_unique<Store>(answer, asked, mutex); }};
  Runner runner({seat, seat, seat}, recorder, {.seed = 1});
  set_up(
      runner, recorder,
      once_each({{.f = "write", .key = "a", .value = 1}, {.f = "write", .key = "b", .value = 2}}),
      patience, {});
  return asked;
}

std::string trouble_of(const Store::Answer& answer, Nanos patience = std::chrono::seconds(60)) {
  try {
    set_up_by(answer, patience);
  } catch (const EnvironmentError& e) { return e.what(); }
  return "";
}

TEST(SetUp, WhatDefinitelyFailedIsAskedAgainUntilItSucceeds) {
  const auto asked = set_up_by([](const Op& op, int times) {
    return op.key == "b" && times < 4 ? Completion::fail("no leader") : Completion::ok(op.value);
  });
  EXPECT_EQ(asked, (std::map<std::string, int>{{"a", 1}, {"b", 4}}));
}

TEST(SetUp, AnUnknownOutcomeEndsItWithTheCause) {
  EXPECT_EQ(trouble_of([](const Op& op, int) {
              return op.key == "b" ? Completion::info("connection reset") : Completion::ok({});
            }),
            "the workload's set-up did not succeed: write b 2 on n1: connection reset");
}

TEST(SetUp, WhatNeverSucceedsEndsItWithTheLatestCause) {
  const std::string why = trouble_of([](const Op&, int) { return Completion::fail("read-only"); },
                                     std::chrono::milliseconds(100));
  EXPECT_NE(why.find("on n1: read-only"), std::string::npos) << why;
}

}  // namespace
}  // namespace clew
