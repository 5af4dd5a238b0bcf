#pragma once

#include <memory>
#include <utility>
#include <vector>

#include "checkers/model.h"
#include "harness/client.h"
#include "harness/error.h"
#include "harness/net/protocol_error.h"

namespace clew {

// Records a response that `M` cannot read, such as a text for a set, as malformed. In the history
// it would leave the whole run without a verdict.
template <class M>
class TypedResponses final : public Client {
 public:
  explicit TypedResponses(std::unique_ptr<Client> client) : client_(std::move(client)) {}

  Completion invoke(const Op& op, Deadline deadline) override {
    return checked(op, client_->invoke(op, deadline));
  }
  void lift_read_timeout() override { client_->lift_read_timeout(); }
  std::size_t largest_read_batch() const override { return client_->largest_read_batch(); }
  std::vector<Completion> read_batch(const std::vector<Op>& reads, Deadline deadline) override {
    std::vector<Completion> all = client_->read_batch(reads, deadline);
    for (std::size_t i = 0; all.size() == reads.size() && i < all.size(); ++i)
      all[i] = checked(reads[i], std::move(all[i]));
    return all;
  }

 private:
  static Completion checked(const Op& op, Completion done) {
    if (done.kind != Kind::ok) return done;
    Values values;
    const Op response{.index = op.index, .kind = Kind::ok, .f = op.f, .value = done.value};
    try {
      if (const auto input = M::parse_input(op, values)) M::parse_output(*input, response, values);
    } catch (const UsageError& e) {
      return Completion::info(not_understood_error + std::string(e.what()));
    }
    return done;
  }

  const std::unique_ptr<Client> client_;
};

template <class M>
std::unique_ptr<Client> with_typed_responses(std::unique_ptr<Client> client) {
  return client ? std::make_unique<TypedResponses<M>>(std::move(client)) : nullptr;
}

}  // namespace clew
