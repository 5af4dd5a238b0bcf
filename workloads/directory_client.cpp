#include "workloads/directory_client.h"

#include <utility>

#include "harness/records/key_kinds.h"
#include "workloads/unusual_keys.h"

namespace clew {
namespace {

class DirectoryClient final : public Client {
 public:
  DirectoryClient(std::unique_ptr<Client> client, bool unusual_keys)
      : client_(std::move(client)), unusual_keys_(unusual_keys) {}

  Completion invoke(const Op& op, Deadline deadline) override {
    if (kind_of_key(op.key) != KeyKind::directory) return client_->invoke(op, deadline);
    const Value value = renames(op) ? with_stored_keys(op) : op.value;
    Op flat = op;
    flat.value = value;
    flat.key += '-';
    if (op.f == "transact-nested") flat.key = "nested-";
    if (op.f == "check-api") flat.key = "api-";
    if (op.f == "watch-versions") flat.key = directory_prefix;
    if (tests_expiry(op.f)) flat.key = "expiring-";
    const bool of_one_key = op.f == "get" || op.f == "delete";
    if (of_one_key) {
      flat.key += value.as_text();
      flat.value = {};
    }
    if (op.f == "put") {
      flat.f = "write";
      flat.key += value.as_list().at(0).as_text();
      flat.value = value.as_list().at(1);
    }
    if (op.f == "get") flat.f = "read";
    if (op.f == "transact-read") flat.f = "transact";
    Completion done = client_->invoke(flat, deadline);
    if (done.kind != Kind::ok) return done;
    if (renames(op) && !of_one_key) done.value = with_history_keys(op, done.value);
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
    std::vector<Completion> all = client_->read_batch(named, deadline);
    for (std::size_t i = 0; i < all.size() && i < reads.size(); ++i)
      if (renames(reads[i])) all[i].value = with_history_keys(reads[i], all[i].value);
    return all;
  }

 private:
  bool renames(const Op& op) const { return unusual_keys_ && has_unusual_keys(op); }

  std::unique_ptr<Client> client_;
  bool unusual_keys_;
};

}  // namespace

std::unique_ptr<Client> with_directories(std::unique_ptr<Client> client, bool unusual_keys) {
  return std::make_unique<DirectoryClient>(std::move(client), unusual_keys);
}

}  // namespace clew
