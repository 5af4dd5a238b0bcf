#include <gtest/gtest.h>

#include <fstream>

#include "harness/error.h"
#include "harness/systems/described/answer.h"
#include "harness/systems/described/description.h"
#include "harness/systems/described/example.h"
#include "harness/systems/described/redirect.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

class Descriptions : public ::testing::Test {
 protected:
  Description read(const std::string& text) {
    std::ofstream(file_) << text;
    return read_description(file_);
  }
  // What is said of the example where `part` of it is written otherwise, without the folder.
  std::string mistake(const std::string& part, const std::string& instead) {
    std::string text(example_description());
    const std::size_t at = text.find(part);
    EXPECT_NE(at, text.npos) << part;
    try {
      read(text.replace(at, part.size(), instead));
    } catch (const UsageError& e) {
      return std::string(e.what()).substr(folder_.path().string().size() + 1);
    }
    return "none";
  }

  const TemporaryFolder folder_;
  const std::filesystem::path file_ = folder_.path() / "my.toml";
};

TEST_F(Descriptions, WhatClewNewWritesIsUnderstood) {
  const Description system = read(std::string(example_description()));
  EXPECT_EQ(system.port, 8080);
  EXPECT_EQ(system.folder, folder_.path());
  EXPECT_EQ(system.verbs.size(), 2U);
  EXPECT_EQ(system.services.at(0).command.at(1).text(), "{here}/my-store.py");
}

TEST_F(Descriptions, AMistakeIsToldWithItsLineAndHowToMendIt) {
  EXPECT_EQ(mistake("command = ", "comand = ").substr(0, 80),
            "my.toml:10: unknown key of [service] 'comand'; did you mean 'command'? known: na");
  EXPECT_EQ(mistake("{address}\", \"--peers", "{adress}\", \"--peers").substr(0, 74),
            "my.toml:10: unknown variable '{adress}'; did you mean '{address}'? known: ");
  EXPECT_EQ(mistake("port = 8080", "port = 80800"),
            "my.toml:24: port must be a port, a number from 1 to 65535");
  EXPECT_EQ(mistake("port = 8080", ""),
            "my.toml:23: [client] has no port: where the store listens for clients");
  EXPECT_EQ(mistake("request = \"GET", "request = \"FETCH").substr(0, 77),
            "my.toml:27: request must be a method and a path, such as \"GET /kv/{key}\"; met");
  EXPECT_EQ(mistake("value = \"/value\"", "value = \"value\"").substr(0, 60),
            "my.toml:28: value must be a place in the JSON of a response,");
  EXPECT_EQ(mistake("absent = 404", "ok = 404\nabsent = 404"),
            "my.toml:26: [client.read] says that status 404 means absent and ok");
  EXPECT_EQ(mistake("\n[service]", "\n[service"),
            "my.toml:8: Error while parsing table header: expected ']', saw '\\n'");
}

TEST_F(Descriptions, ASystemThatRunsAlreadyHasAddressesAndNoService) {
  const std::string client = "[client]\nport = 80\nread = { request = \"GET /{key}\" }\n";
  const Description system =
      read("existing = true\nnodes = [\"10.0.0.7\", \"10.0.0.8:8081\"]\n" + client);
  ASSERT_EQ(system.existing.size(), 2U);
  EXPECT_EQ(system.existing[0].port, 0);
  EXPECT_EQ(system.existing[1].address, "10.0.0.8");
  EXPECT_EQ(system.existing[1].port, 8081);
  const Description v6 =
      read("existing = true\nnodes = [\"fd00::7\", \"[fd00::8]:8081\", \"[fd00::9]\"]\n" + client);
  EXPECT_EQ(v6.existing[0].address, "fd00::7");
  EXPECT_EQ(v6.existing[1].address, "fd00::8");
  EXPECT_EQ(v6.existing[1].port, 8081);
  EXPECT_EQ(v6.existing[2].address, "fd00::9");
  EXPECT_THROW(read("existing = true\nnodes = [\"[fd00::7]8081\"]\n" + client), UsageError);
  EXPECT_THROW(read("existing = true\n" + client), UsageError);
  EXPECT_THROW(read("existing = true\nnodes = [\"10.0.0:80\"]\n" + client), UsageError);
  EXPECT_THROW(read("existing = true\nnodes = [\"10.0.0.7:0\"]\n" + client), UsageError);
  EXPECT_THROW(
      read("existing = true\nnodes = [\"10.0.0.7\"]\n[service]\ncommand = [\"x\"]\n" + client),
      UsageError);
}

TEST_F(Descriptions, AStoreMaySpeakRedisProtocol) {
  const std::string head = "[service]\ncommand = [\"x\"]\n[client]\nport = 6379\n";
  const Description system = read(
      head +
      "login = [\"AUTH\", \"x\"]\nread = { redis = [\"GET\", \"{key}\"] }\n"
      "cas = { redis = [\"EVAL\", \"{old}\"], refused = [0, \"nil\"], fail = \"READONLY\" }\n");
  const RequestTemplate& request = system.verbs.at("read").request;
  ASSERT_EQ(request.words.size(), 2U);
  EXPECT_EQ(request.words[1].fill({{"key", "a b"}}), "a b");
  EXPECT_EQ(system.verbs.at("cas").refused.size(), 2U);
  for (const char* wrong :
       {"read = { redis = \"GET {key}\" }", "read = { redis = [] }",
        "read = { redis = [\"GET\"], body = \"\" }", "read = { redis = [\"GET\"], fail = 1.5 }",
        "login = [\"AUTH\"]\nread = { request = \"GET /\" }",
        "read = { redis = [\"GET\"] }\nwrite = { request = \"PUT /\" }"})
    EXPECT_THROW(read(head + wrong + "\n"), UsageError) << wrong;
}

TEST_F(Descriptions, MembersAreListedAndChangedByRequests) {
  const auto example =
      std::filesystem::path(CLEW_SOURCE_DIR) / "harness/systems/described/example/etcd.toml";
  const Description system = read_description(example);
  ASSERT_TRUE(system.members);
  EXPECT_EQ(system.members->node_at, "/peerURLs");
  EXPECT_EQ(system.members->changes.size(), 5U);
  const std::string client =
      "[service]\ncommand = [\"x\"]\n[client]\nport = 80\n"
      "read = { request = \"GET /{key}\" }\n";
  EXPECT_THROW(read(client + "[members]\nrequest = \"GET /m\"\nid = \"/id\"\nnode = \"/a\"\n"),
               UsageError);  // Nobody knows whom to ask.
}

TEST_F(Descriptions, WhatAnOptionPromisesIsSaidInTheFile) {
  const std::string text =
      "[options]\nfast = { flag = \"--fast\", help = \"reads ask one node\" }\n"
      "mode = { default = \"safe\", help = \"how\" }\n[service]\ncommand = [\"x\"]\n"
      "[client]\nport = 80\nread = { request = \"GET /{key}\" }\n[promises]\n";
  const Description system =
      read(text + "fast = \"stale-reads\"\nmode = { loose = \"lost-writes\" }\n");
  ASSERT_EQ(system.promises.size(), 2U);
  EXPECT_EQ(system.promises[0].promise,
            (Promise{Guaranteed::stale_reads, "with --fast, its TOML file declares stale-reads"}));
  EXPECT_EQ(system.promises[1].value, "loose");
  for (const char* wrong : {"fast = \"stale-read\"", "fats = \"stale-reads\"",
                            "mode = \"lost-writes\"", "always = true"})
    EXPECT_THROW(read(text + wrong + "\n"), UsageError) << wrong;
}

TEST_F(Descriptions, ARuleWithoutAStatusMatchesErrorsOnlyIfItNamesOne) {
  const auto statuses = [&](const std::string& key, const std::string& rule) {
    const Description system = read(
        "[service]\ncommand = [\"x\"]\n[client]\nport = 80\nread = { request = \"GET /\" "
        "}\n[client." +
        std::string(key == "absent" ? "dequeue" : "cas") + "]\nrequest = \"GET /\"\n" + key +
        " = " + rule);
    const DescribedVerb& verb = system.verbs.at(key == "absent" ? "dequeue" : "cas");
    const std::map<std::string, std::vector<AnswerRule>> rules{
        {"ok", verb.ok}, {"fail", verb.fail}, {"absent", verb.absent}, {"refused", verb.refused}};
    std::vector<int> matching;
    for (const int status : {200, 307, 403, 404, 429, 503})
      if (StoreAnswer(status, R"({"done":false,"code":100,"error":"no"})").fits(rules.at(key)))
        matching.push_back(status);
    return matching;
  };
  for (const char* key : {"ok", "fail", "absent", "refused"}) {
    for (const char* rule :
         {R"({ missing = "/kvs" })", R"({ at = "/done", is = false })", R"({ at = "/error" })"})
      EXPECT_EQ(statuses(key, rule), std::vector{200}) << key << rule;
    EXPECT_EQ(statuses(key, R"({ status = 503, missing = "/kvs" })"), std::vector{503}) << key;
  }
  for (const char* rule : {R"({ text = "no" })", R"({ at = "/code", is = 100 })"}) {
    EXPECT_EQ(statuses("ok", rule), std::vector{200});
    EXPECT_EQ(statuses("absent", rule), (std::vector{200, 404}));
    EXPECT_EQ(statuses("refused", rule), (std::vector{200, 404}));
    EXPECT_EQ(statuses("fail", rule), (std::vector{200, 307, 403, 404, 429, 503}));
  }
}

TEST(Answers, AMissingStatusIsSuggestedOnlyWhereItIsPlausible) {
  const std::vector<AnswerRule> rules{{.at = "/kvs", .missing = true}};
  EXPECT_TRUE(StoreAnswer(404, "{}").lacks_only_status(rules));
  EXPECT_FALSE(StoreAnswer(503, "{}").lacks_only_status(rules));
}

TEST(Templates, OnlyNamesInBracesAreVariables) {
  const Variables values{{"key", "k1"}, {"value", "7"}};
  EXPECT_EQ(Template(R"({"a": {}, "{key}": {value}})").fill(values), R"({"a": {}, "k1": 7})");
  EXPECT_EQ(Template("{{key}} {key:base64}{").fill(values), "{key} azE={");
  EXPECT_EQ(Template("{key}{{key}}{no}").names(), (std::vector<std::string>{"key", "no"}));
}

TEST(Templates, AnIPv6AddressHasBracketsInUrlsAndBeforePorts) {
  const Variables values{{"address", "fd00::7"}};
  EXPECT_EQ(Template("--bind={address} http://{address}/ {address}:80").fill(values),
            "--bind=fd00::7 http://[fd00::7]/ [fd00::7]:80");
  EXPECT_EQ(Template("{address}:80").fill({{"address", "10.0.0.7"}}), "10.0.0.7:80");
}

TEST(Answers, AValueIsReadAsWhatWasWritten) {
  const auto read = [](const std::string& body, const std::string& at = "", bool base64 = false) {
    return StoreAnswer(200, body).value({.value_at = at, .value_base64 = base64});
  };
  EXPECT_EQ(read("42\n"), Value(42));
  EXPECT_EQ(read("plain"), Value("plain"));
  EXPECT_EQ(read("null"), Value());
  EXPECT_EQ(read(R"({"a":[{"b/c":"42"}]})", "/a/0/b~1c"), Value(42));  // It keeps only texts.
  EXPECT_EQ(read(R"({"a":"042"})", "/a"), Value("042"));
  EXPECT_EQ(read(R"({"a":"NDI="})", "/a", true), Value(42));
  EXPECT_EQ(read(R"({"a":"?"})", "/a", true), std::nullopt);
  EXPECT_EQ(read(R"({"a":1})", "/b"), std::nullopt);
  EXPECT_EQ(read("not JSON", "/b"), std::nullopt);
}

TEST(Answers, ARuleFitsWhereAllOfItDoes) {
  const StoreAnswer answer(200, R"({"done":false,"why":"no leader"})");
  const auto fits = [&](const AnswerRule& rule) { return answer.fits(std::vector{rule}); };
  EXPECT_TRUE(fits({.status = 200, .text = "no leader", .at = "/done", .is = Value(false)}));
  EXPECT_FALSE(fits({.status = 503, .text = "no leader"}));
  EXPECT_FALSE(fits({.at = "/done", .is = Value(true)}));
  EXPECT_TRUE(fits({.at = "/value", .missing = true}));
  EXPECT_FALSE(fits({.at = "/value"}));
  EXPECT_FALSE(
      StoreAnswer(200, "oops").fits(std::vector<AnswerRule>{{.at = "/value", .missing = true}}));
}

TEST(Answers, AnErrorOfRedisMeansOnlyWhatIsSaidOfIt) {
  using Reply = RedisReply;
  const auto fits = [](const Reply& reply, const AnswerRule& rule) {
    return StoreAnswer(reply).fits(std::vector{rule});
  };
  const AnswerRule anything{.something = true}, nil{.is = Value()}, zero{.is = Value(0)};
  const Reply error{.kind = Reply::Kind::error, .text = "READONLY You can't write"};
  EXPECT_TRUE(fits(error, {.words = "READONLY"}));
  EXPECT_FALSE(fits(error, {.words = "LOADING"}));
  EXPECT_FALSE(fits(error, anything));
  EXPECT_FALSE(fits(error, nil));
  EXPECT_TRUE(fits({}, nil));
  EXPECT_FALSE(fits({}, anything));
  EXPECT_TRUE(fits({.kind = Reply::Kind::number, .text = "0"}, zero));
  EXPECT_FALSE(fits({.kind = Reply::Kind::text, .text = "0"}, zero));
  EXPECT_TRUE(fits({.kind = Reply::Kind::status, .text = "OK"}, anything));
  const Reply list{.kind = Reply::Kind::list,
                   .items = {{}, {.kind = Reply::Kind::text, .text = "7"}}};
  EXPECT_EQ(StoreAnswer(list).value({.value_at = "/1"}), Value(7));
}

TEST(StoreAnswer, ARegexReadsEachLineOfAText) {
  ResponsePlace place("^id=(\\w+)( learner)?$");
  place.regex.emplace(place.text, "");
  const StoreAnswer answer(200, "term=3\r\nid=7\r\nid=b learner\r\n");
  EXPECT_EQ(to_json(*answer.list_at(place)), R"([[7,""],["b"," learner"]])");
  const std::vector<AnswerRule> absent{{.at = place, .missing = true}};
  EXPECT_FALSE(answer.fits(absent));
  EXPECT_TRUE(StoreAnswer(200, "none").fits(absent));
  EXPECT_FALSE(StoreAnswer(200, "id=" + std::string(1'000'000, 'a')).fits(absent));
}

TEST(StoreAnswer, MovedNeedsNoSlot) {
  for (const char* text : {"MOVED 10.0.0.2:6379", "MOVED 12 10.0.0.2:6379"})
    EXPECT_EQ(redirect_in(RedisReply{.kind = RedisReply::Kind::error, .text = text}, "a:1")
                  .value()
                  .address,
              "10.0.0.2:6379");
}

}  // namespace
}  // namespace clew
