#pragma once

#include <memory>
#include <utility>

#include "harness/client.h"
#include "harness/secrets/redact.h"

namespace clew {

// Keeps a credential that a server or a client program echoes out of the history.
class RedactingClient final : public Client {
 public:
  explicit RedactingClient(std::unique_ptr<Client> client) : client_(std::move(client)) {}

  Completion invoke(const Op& op, Deadline deadline) override {
    Completion completion = client_->invoke(op, deadline);
    redact(completion, op.value);
    return completion;
  }
  void lift_read_timeout() override { client_->lift_read_timeout(); }
  std::size_t largest_read_batch() const override { return client_->largest_read_batch(); }
  std::vector<Completion> read_batch(const std::vector<Op>& reads, Deadline deadline) override {
    std::vector<Completion> all = client_->read_batch(reads, deadline);
    for (Completion& completion : all) redact(completion, {});
    return all;
  }

 private:
  static void redact(Completion& completion, const Value& sent) {
    // Checkers depend on these two.
    if (completion.error != compare_failed && completion.error != history_forgotten)
      completion.error = redacted(completion.error);
    if (completion.value != sent) completion.value = redacted_value(completion.value);
  }

  std::unique_ptr<Client> client_;
};

}  // namespace clew
