#include <gtest/gtest.h>

#include "checkers/oracles/oracle.h"

namespace clew {
namespace {

class Rejections : public ::testing::Test {
 protected:
  Rejections() { add(30, "k1", Kind::ok, ""); }

  void add(int times, const char* key, Kind kind, const char* error) {
    for (int i = 0; i < times; ++i) {
      Op op{.process = std::ssize(ops_), .f = "put", .key = key};
      for (const Kind each : {Kind::invoke, kind}) {
        op.index = std::ssize(ops_);
        op.time = Nanos{op.index};
        op.kind = each;
        ops_.push_back(op);
      }
      ops_.back().error = error;
    }
  }

  bool is_violation() const {
    const RunEvidence run{.verbs = {{.name = "put", .changes = true}}};
    const auto verdict = oracle_named("rejections")->check(History(ops_), run);
    return verdict && verdict->outcome == Outcome::invalid;
  }

  std::vector<Op> ops_;
};

TEST_F(Rejections, ManyThatSpareTheRegistersAreAViolation) {
  add(19, "dir1", Kind::info, "HTTP 400: empty value");
  EXPECT_FALSE(is_violation());
  add(1, "count1", Kind::info, "HTTP 400: negative");
  EXPECT_TRUE(is_violation());
}

TEST_F(Rejections, AClientMayMarkOne) {
  add(20, "dir1", Kind::fail, "invalid request: duplicate key");
  EXPECT_TRUE(is_violation());
}

TEST_F(Rejections, AStatusThatARegisterGetsTooIsAboutTheNode) {
  add(30, "dir1", Kind::info, "HTTP 400: not the leader");
  add(1, "k1", Kind::info, "HTTP 400: not the leader");
  EXPECT_FALSE(is_violation());
}

TEST_F(Rejections, DeclaredErrorsConflictsAndOutagesAreNone) {
  add(30, "dir1", Kind::fail, "HTTP 400: transaction conflict");
  add(30, "dir1", Kind::info, "HTTP 409: conflict");
  add(30, "dir1", Kind::info, "HTTP 500: leadership lost");
  EXPECT_FALSE(is_violation());
}

}  // namespace
}  // namespace clew
