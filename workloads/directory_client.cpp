#include "workloads/directory_client.h"

#include <utility>

#include "harness/key_kinds.h"

namespace clew {
namespace {

class DirectoryClient final : public Client {
 public:
  explicit DirectoryClient(std::unique_ptr<Client> client) : client_(std::move(client)) {}

  Completion invoke(const Op& op, Deadline deadline) override {
    if (kind_of_key(op.key) != KeyKind::directory) return client_->invoke(op, deadline);
    Op flat = op;
    flat.key += '-';
    if (op.f == "transact-nested") flat.key = "nested-";
    if (op.f == "watch-versions") flat.key = directory_prefix;
    if (tests_expiry(op.f)) flat.key = "expiring-";
    const bool of_one_key = op.f == "get" || op.f == "delete";
    if (of_one_key) {
      flat.key += op.value.as_text();
      flat.value = {};
    }
    if (op.f == "put") {
      flat.f = "write";
      flat.key += op.value.as_list().at(0).as_text();
      flat.value = op.value.as_list().at(1);
    }
    if (op.f == "get") flat.f = "read";
    if (op.f == "transact-read") flat.f = "transact";
    Completion done = client_->invoke(flat, deadline);
    if (done.kind != Kind::ok) return done;
    if (of_one_key) done.value = Value::List{op.value, std::move(done.value)};
    if (op.f == "put") done.value = op.value;
    return done;
  }

  void lift_read_timeout() override { client_->lift_read_timeout(); }
  std::size_t largest_read_batch() const override { return client_->largest_read_batch(); }
  std::vector<Completion> read_batch(const std::vector<Op>& reads, Deadline deadline) override {
    std::vector<Op> named = reads;
    for (Op& op : named)
      if (kind_of_key(op.key) == KeyKind::directory) op.key += '-';
    return client_->read_batch(named, deadline);
  }

 private:
  std::unique_ptr<Client> client_;
};

}  // namespace

std::unique_ptr<Client> with_directories(std::unique_ptr<Client> client) {
  return std::make_unique<DirectoryClient>(std::move(client));
}

}  // namespace clew
