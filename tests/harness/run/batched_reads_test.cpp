#include "harness/run/batched_reads.h"

#include <gtest/gtest.h>

#include <map>

#include "harness/history.h"
#include "harness/io/history_file.h"
#include "harness/io/ordered_events.h"
#include "harness/run/final_read_phase.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

// Each key holds its own name. The node's name says what becomes of its batches.
class EchoingClient final : public Client {
 public:
  explicit EchoingClient(std::string node) : node_(std::move(node)) {}

  Completion invoke(const Op& op, Deadline /*deadline*/) override { return Completion::ok(op.key); }
  std::size_t largest_read_batch() const override { return node_ == "has none" ? 0 : 70; }
  std::vector<Completion> read_batch(const std::vector<Op>& reads, Deadline deadline) override {
    if (node_ == "throws") throw std::runtime_error("garbled");
    if (node_ == "times out") return {Completion::info("timeout")};
    std::vector<Completion> all;
    for (std::size_t i = node_ == "skips one" ? 1 : 0; i < reads.size(); ++i)
      all.push_back(invoke(reads[i], deadline));
    return all;
  }

 private:
  std::string node_;
};

class BatchedReads : public ::testing::Test, Workload {
 protected:
  static constexpr int keys = 4000;

  // Returns how many keys were read in a batch.
  int read_all_through(const std::vector<std::string>& nodes) {
    const TemporaryFolder folder;
    const EventFile file{.path = folder.path() / "history.jsonl",
                         .concurrency = static_cast<int>(nodes.size())};
    record(nodes, file.path);
    const History history(read_history_file(file.path).ops, file.concurrency);
    EXPECT_EQ(read_in_time_order(file, [](const Op&, const Op&) {}).history.clients(),
              file.concurrency);
    std::map<std::string, int> reads{{"0", -1}};
    int in_batches = 0;
    for (const Op& op : history.ops()) {
      EXPECT_EQ(op.node, nodes.at(static_cast<std::size_t>(history.client(op.process))));
      if (op.kind != Kind::ok) continue;
      EXPECT_EQ(op.value, Value(op.key));
      ++reads[op.key];
      in_batches += op.process >= first_batch_process ? 1 : 0;
    }
    EXPECT_EQ(std::ranges::count_if(reads, [](const auto& key) { return key.second == 1; }), keys);
    return in_batches;
  }

 private:
  void record(const std::vector<std::string>& nodes, const std::filesystem::path& file) {
    std::vector<Seat> seats;
    seats.reserve(nodes.size());
    for (const std::string& node : nodes)
      seats.push_back({node, [node] { return std::make_unique<EchoingClient>(node); }});
    Recorder recorder(file, Clock::now(), {});
    Runner runner(seats, recorder, {});
    std::vector<Op> reads = reads_of_all_keys();
    reads.push_back(reads.front());  // As one that is read through every node.
    run_final_reads(once_each(reads), *this, {}, runner, recorder, {});
    recorder.finish();
  }

  std::vector<Op> reads_of_all_keys() const override {
    std::vector<Op> reads;
    while (std::ssize(reads) < keys)
      reads.push_back({.f = "read", .key = std::to_string(reads.size())});
    return reads;
  }
  std::vector<Verb> verbs() const override { return {}; }
  Gen load() override { return nullptr; }
  std::vector<std::unique_ptr<Checker>> checkers() const override { return {}; }
};

TEST_F(BatchedReads, EachKeyIsRecordedOnceAndClientsKeepTheirNames) {
  EXPECT_EQ(read_all_through({"n1", "n2", "n3"}), keys);
}

TEST_F(BatchedReads, WhatNoBatchHasReadIsReadAlone) {
  EXPECT_EQ(read_all_through({"throws", "n2", "times out", "skips one"}), keys - 3 * 70);
  EXPECT_EQ(read_all_through({"times out"}), 0);
  EXPECT_EQ(read_all_through({"has none"}), 0);
}

}  // namespace
}  // namespace clew
