// What reaches an existing cluster, and what a run remembers to remove from it.

#include "harness/systems/leftovers.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <memory>

#include "harness/footprint.h"
#include "harness/system.h"
#include "harness/systems/existing_cluster.h"
#include "tests/support/plugin.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

using Requests = std::vector<std::string>;

class ExistingClusterClient : public ::testing::Test {
 protected:
  class Server final : public Client {
   public:
    explicit Server(ExistingClusterClient& test) : test_(test) {}
    Completion invoke(const Op& op, Deadline /*deadline*/) override {
      const std::string& prefix = test_.leftovers().prefix();
      EXPECT_TRUE(op.key.starts_with(prefix)) << op.key;
      test_.received_.push_back(op.f + " " + op.key.substr(prefix.size()) + " " +
                                to_json(op.value));
      return {.kind = test_.outcome_, .error = "no quorum"};
    }

   private:
    ExistingClusterClient& test_;
  };

  Leftovers& leftovers() { return cluster_.leftovers(); }
  Completion send(const Op& op, Kind outcome = Kind::ok) {
    outcome_ = outcome;
    Completion done = client_->invoke(op, Leftovers::request_deadline());
    outcome_ = Kind::ok;
    return done;
  }

  TemporaryFolder folder_;
  ExistingCluster cluster_{{{.address = "127.0.0.1"}}, folder_.path()};
  std::unique_ptr<Client> client_ = cluster_.with_fresh_keys(std::make_unique<Server>(*this));
  Requests received_;
  Kind outcome_ = Kind::ok;
};

TEST(Footprints, AreDeclaredForEveryOperationOfTheBuiltInSystems) {
  for (const auto& [name, entry] : SystemRegistry::instance().entries())
    for (const std::string& operation : testing::make_plugin<System>(std::string(name))->speaks())
      EXPECT_NE(footprint_of(operation), Footprint::undeclared) << name << ": " << operation;
}

TEST_F(ExistingClusterClient, SendsNeitherUndeclaredNorClusterWideOperations) {
  for (const char* operation : {"compact", "check-api", "flush-all"})
    EXPECT_EQ(send({.f = operation, .key = "k"}).kind, Kind::fail) << operation;
  EXPECT_EQ(send({.f = "read", .key = "k"}).kind, Kind::ok);
  EXPECT_EQ(received_, Requests{"read k null"});
}

TEST_F(ExistingClusterClient, RevokesEveryLeaseThatMayExist) {
  send({.f = "grant-lease", .key = "revoked", .value = 0});
  send({.f = "revoke-lease", .key = "revoked", .value = 0});
  send({.f = "grant-lease", .key = "late", .value = 0}, Kind::info);
  send({.f = "revoke-lease", .key = "late", .value = 0});
  send({.f = "grant-lease", .key = "doubtful", .value = 1});
  send({.f = "revoke-lease", .key = "doubtful", .value = 1}, Kind::info);
  send({.f = "hold-lease", .key = "held", .value = Value::List{7, 2}});
  received_.clear();
  EXPECT_EQ(leftovers().revoke_leases(*client_), "");
  std::ranges::sort(received_);
  EXPECT_EQ(received_,
            (Requests{"revoke-lease doubtful 1", "revoke-lease held 7", "revoke-lease late 0"}));
}

TEST_F(ExistingClusterClient, DeletesTheKeysThatItWroteAndSaysWhatItCannot) {
  send({.f = "read", .key = "read"});
  send({.f = "write", .key = "written", .value = 1}, Kind::info);
  EXPECT_EQ(leftovers().delete_keys(*client_, {"write"}), "the system has no operation 'delete'");
  outcome_ = Kind::info;
  EXPECT_EQ(leftovers().delete_keys(*client_, {"delete"}), "delete: no quorum");
  outcome_ = Kind::ok;
  received_.clear();
  for (int call = 0; call < 2; ++call) EXPECT_EQ(leftovers().delete_keys(*client_, {"delete"}), "");
  EXPECT_EQ(received_, Requests{"delete written null"});
  send({.f = "txn", .key = "bank"});
  EXPECT_NE(leftovers().delete_keys(*client_, {"delete"}), "");
}

TEST_F(ExistingClusterClient, LeavesOutWhatHasExpired) {
  leftovers().note(Leftovers::Type::session, {.id = "alive"});
  leftovers().note(Leftovers::Type::session,
                   {.id = "expired", .expires = Clock::now() - std::chrono::seconds(1)});
  Requests removed;
  leftovers().remove_each(Leftovers::Type::session, [&](const Leftovers::Item& session) {
    removed.push_back(session.id);
    return std::string();
  });
  EXPECT_EQ(removed, Requests{"alive"});
}

}  // namespace
}  // namespace clew
