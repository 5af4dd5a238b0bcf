#include "harness/run/batched_reads.h"

#include <algorithm>
#include <deque>
#include <iterator>
#include <set>
#include <utility>

namespace clew {
namespace {

constexpr Nanos batch_timeout = std::chrono::seconds(2);

struct BatchReader {
  std::unique_ptr<Client> client{};
  std::string node{};
  std::int64_t first_process = 0;
};

std::deque<BatchReader> reader_of_each_node(const std::vector<Seat>& seats, std::int64_t stride) {
  std::deque<BatchReader> readers;
  std::set<std::string> nodes;
  std::int64_t process = (first_batch_process / stride + 1) * stride;
  for (const Seat& seat : seats) {
    BatchReader reader{.node = seat.node, .first_process = process++};
    if (!nodes.insert(seat.node).second) continue;
    try {
      reader.client = seat.connect();
    } catch (const std::exception&) { continue; }  // The single reads record why.
    if (!reader.client || reader.client->largest_read_batch() == 0) break;
    readers.push_back(std::move(reader));
  }
  return readers;
}

// One for each read.
std::vector<Completion> send_batch(Client& client, const std::vector<Op>& batch) {
  std::string why = "the batch has too few responses";
  try {
    std::vector<Completion> all = client.read_batch(batch, Clock::now() + batch_timeout);
    if (all.size() == batch.size()) return all;
    if (all.size() == 1 && all.front().kind != Kind::ok) why = all.front().error;
  } catch (const std::exception& e) { why = e.what(); }
  return {batch.size(), Completion::fail(why)};
}

// Turns each read into its completion.
void record_batch(const BatchReader& reader, std::int64_t stride, std::vector<Op>& batch,
                  Recorder& recorder) {
  std::int64_t process = reader.first_process;
  for (Op& op : batch) {
    op.process = std::exchange(process, process + stride);
    op.node = reader.node;
    recorder.invoke(op);
  }
  std::vector<Completion> completions = send_batch(*reader.client, batch);
  const Nanos responded = recorder.now();
  for (std::size_t i = 0; i < batch.size(); ++i) {
    Op& op = batch[i];
    op.time = responded;
    op.kind = completions[i].kind == Kind::ok ? Kind::ok : Kind::fail;  // A read has no effect.
    op.value = std::move(completions[i].value);
    op.error = std::move(completions[i].error);
    op.revision = completions[i].revision;
    recorder.complete(op);
  }
}

class WithoutFirstReads final : public Generator {
 public:
  WithoutFirstReads(std::unordered_set<std::string> keys, Gen reads)
      : keys_(std::move(keys)), reads_(std::move(reads)) {}

  Next next(const Context& context) override {
    for (;;) {
      Next next = reads_->next(context);
      const Op* op = std::get_if<Op>(&next);
      if (op == nullptr || keys_.erase(op->key) == 0) return next;
    }
  }
  void update(const Op& invocation, const Op& completion) override {
    reads_->update(invocation, completion);
  }
  Nanos patience(int worker) const override { return reads_->patience(worker); }

 private:
  std::unordered_set<std::string> keys_;
  const Gen reads_;
};

}  // namespace

std::unordered_set<std::string> read_in_batches(std::vector<Op> reads,
                                                const std::vector<Seat>& seats, std::int64_t stride,
                                                Recorder& recorder, Deadline deadline,
                                                const std::stop_token& stop) {
  std::unordered_set<std::string> read;
  std::deque<BatchReader> readers = reader_of_each_node(seats, stride);
  for (auto next = reads.begin(); next != reads.end() && !readers.empty(); readers.pop_front()) {
    if (stop.stop_requested() || recorder.failed() || Clock::now() >= deadline) break;
    BatchReader& reader = readers.front();
    const auto largest = static_cast<std::ptrdiff_t>(reader.client->largest_read_batch());
    const auto first = std::exchange(next, next + std::min(largest, reads.end() - next));
    std::vector<Op> batch(std::make_move_iterator(first), std::make_move_iterator(next));
    record_batch(reader, stride, batch, recorder);
    const std::size_t before = read.size();
    for (Op& op : batch)
      if (op.kind == Kind::ok) read.insert(std::move(op.key));
    if (read.size() > before) readers.push_back(std::move(reader));
  }
  return read;
}

Gen without_first_reads(std::unordered_set<std::string> keys, Gen reads) {
  return std::make_unique<WithoutFirstReads>(std::move(keys), std::move(reads));
}

}  // namespace clew
