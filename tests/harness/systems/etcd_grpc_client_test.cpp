// etcd's gRPC client against frames of HTTP/2 that no healthy etcd would send.

#include "harness/systems/etcd/etcd_grpc_client.h"

#include <gtest/gtest.h>

#include "harness/systems/etcd/etcd_protobuf.h"
#include "harness/systems/etcd/etcd_query.h"
#include "tests/support/scripted.h"

namespace clew {
namespace {

using namespace std::literals;

std::string with_length(const std::string& text) { return static_cast<char>(text.size()) + text; }

std::string frame(char type, char flags, char stream, const std::string& payload) {
  return std::string{0, 0, static_cast<char>(payload.size()), type, flags, 0, 0, 0, stream} +
         payload;
}

// The server's settings, and ":status: 200".
const std::string greeting = frame(4, 0, 0, "") + frame(1, 4, 1, "\x88");
const std::string revision_7 = "\x0a\x02\x18\x07";

std::string message(const std::string& bytes, char stream = 1) {
  return frame(0, 0, stream, "\0\0\0\0"s + with_length(bytes));
}

std::string trailers(const std::string& status, const std::string& words = "-", char stream = 1) {
  return frame(1, 5, stream,
               '\0' + with_length("grpc-status") + with_length(status) + '\0' +
                   with_length("grpc-message") + with_length(words));
}

Completion answered_with(const Op& op, const std::string& frames, Nanos patience = 30s) {
  testing::Scripted cluster(std::vector<testing::Script>(2, {frames}));
  const Completion done =
      EtcdGrpcClient(cluster, cluster.nodes()[0], {}).invoke(op, Clock::now() + patience);
  EXPECT_LE(cluster.ports.size(), 1U) << "nothing is sent twice";
  return done;
}

const Op a_write{.f = "write", .key = "k", .value = 1};
const Op a_swap{.f = "cas", .key = "k", .value = Value::List{1, 2}};

TEST(EtcdGrpcClient, AWriteIsDoneOnlyWhenAllOfItsAnswerCame) {
  const std::string whole = greeting + message(revision_7) + trailers("0");
  EXPECT_EQ(answered_with(a_write, whole).revision, 7);
  for (std::size_t size = 0; size < whole.size(); ++size)
    EXPECT_EQ(answered_with(a_write, whole.substr(0, size), 5ms).kind, Kind::info) << size;
}

TEST(EtcdGrpcClient, AWatchKeepsTheResponsesThatArrivedWhole) {
  using etcd_protobuf::wrapped;
  const std::string event =
      wrapped(11, wrapped(2, wrapped(1, "clew/d-a") + "\x18\x07" + wrapped(5, "1")));
  const std::string half = frame(0, 0, 1, "\0\0\0\0\x20"s + revision_7);
  const Completion done =
      answered_with({.f = "watch-from", .key = "d-", .value = 7},
                    greeting + message(revision_7 + event) + half + trailers("14"));
  EXPECT_EQ(to_json(done.value), R"([[7,"a",1]])") << done.error;
}

TEST(EtcdGrpcClient, AFilterBelowTheFirstRevisionIsNotSentAsNoFilter) {
  using namespace etcd_protobuf;
  const Value query = parse_json(R"({"from": "a", "to": "f", "where": [["modified", "<", 1]],
      "sort": "key", "descending": false, "limit": 0, "returns": "values",
      "if": {"from": "a", "to": "b", "each": ["version", "=", 0]}})");
  const std::string request = etcd_query_request("dir1-", query, false);
  constexpr std::uint32_t success = 2, range = 1, max_mod_revision = 11;
  EXPECT_LT(number_in(field_in(fields_in(request, success).at(0), range), max_mod_revision), 0);
}

TEST(EtcdGrpcClient, OnlyAKnownRefusalIsAFailure) {
  EXPECT_EQ(answered_with(a_write, greeting + trailers("8", "etcdserver: too many requests")).kind,
            Kind::fail);
  EXPECT_EQ(answered_with(a_write, greeting + trailers("14", "etcdserver: request timed out")).kind,
            Kind::info);
}

TEST(EtcdGrpcClient, WhatIsNoAnswerOfEtcdIsNeitherAFailedCompareNorAMissingKey) {
  EXPECT_EQ(answered_with(a_swap, greeting + message(revision_7) + trailers("0")).error,
            compare_failed);
  const std::string reset = frame(3, 0, 1, "\0\0\0\2"s);
  for (const std::string& rest :
       {trailers("0"), message("") + trailers("0"), message("\x0a\x7f") + trailers("0"),
        message(revision_7) + trailers("none"), message(revision_7) + reset,
        message(revision_7) + message(revision_7) + trailers("0")}) {
    EXPECT_EQ(answered_with(a_swap, greeting + rest).kind, Kind::info);
    EXPECT_EQ(answered_with({.f = "read", .key = "k"}, greeting + rest).kind, Kind::fail);
  }
}

// The first read gets no more than `meanwhile`; its answer comes right before that of the second.
std::pair<Completion, std::size_t> second_read_and_dials(const std::string& meanwhile) {
  const std::string both = frame(1, 4, 1, "\x88") + message(revision_7) + trailers("0") +
                           frame(1, 4, 3, "\x88") + message("\x0a\x02\x18\x09", 3) +
                           trailers("0", "-", 3);
  testing::Scripted cluster({testing::Script(3, "-")},
                            [&](const std::string& /*answer*/, const std::string& asked) {
                              if (asked.find("second") != std::string::npos) return both;
                              return asked.find("first") != std::string::npos ? meanwhile : "";
                            });
  EtcdGrpcClient client(cluster, cluster.nodes()[0], {.read_timeout = 30s});
  EXPECT_EQ(client.invoke({.f = "read", .key = "first"}, Clock::now() + 1s).error, "timed out");
  const Completion second = client.invoke({.f = "read", .key = "second"}, Clock::now() + 30s);
  return {second, cluster.ports.size()};
}

TEST(EtcdGrpcClient, KeepsItsConnectionAfterATimeoutAndTakesNoLateAnswerForTheNext) {
  const auto [second, dials] = second_read_and_dials(frame(4, 0, 0, ""));
  EXPECT_EQ(dials, 1U);
  EXPECT_EQ(second.revision, 9) << second.error;
}

TEST(EtcdGrpcClient, DialsAgainAfterATimeoutAtAServerThatShowedNoLife) {
  EXPECT_EQ(second_read_and_dials("").second, 2U);
}

}  // namespace
}  // namespace clew
