// What releases stored and offered (tests/data/released) keeps working.

#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <ostream>
#include <set>
#include <thread>

#include "harness/campaigns/explore/corpus.h"
#include "harness/net/dial.h"
#include "harness/net/http.h"
#include "harness/util/text.h"
#include "harness/value.h"
#include "reports/exploration/exploration.h"
#include "tests/cli/command.h"
#include "tests/cli/released_stores.h"
#include "tests/support/debian_package.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

struct ReleasedJob {
  std::string commit, job;
  int exit_code = 0;
  std::int64_t operations = 0;
  std::string folder = "latest";
};
std::ostream& operator<<(std::ostream& out, const ReleasedJob& run) {
  return out << run.commit << "_" << run.job << (run.folder == "latest" ? "" : "_earlier");
}

std::int64_t occurrences(const std::string& text, const std::string& part) {
  std::int64_t count = 0;
  for (auto at = text.find(part); at != std::string::npos; at = text.find(part, at + 1)) ++count;
  return count;
}

// Each member of `before` is in `now` with the same type, at any depth.
void expect_fields_kept(const Value& before, const Value& now, const std::string& path) {
  if (before.is_nil() || now.is_nil()) return;
  ASSERT_EQ(before.is_text(), now.is_text()) << path;
  ASSERT_EQ(before.is_list(), now.is_list()) << path;
  ASSERT_EQ(before.is_object(), now.is_object()) << path;
  if (before.is_list() && !before.as_list().empty() && !now.as_list().empty())
    expect_fields_kept(before.as_list().front(), now.as_list().front(), path + "[0]");
  if (!before.is_object()) return;
  for (const auto& [name, value] : before.as_object()) {
    const Value* kept = now.find(name);
    ASSERT_NE(kept, nullptr) << path << "." << name;
    expect_fields_kept(value, *kept, path + "." + name);
  }
}

class ReleasedRun : public ::testing::TestWithParam<ReleasedJob> {
 protected:
  CommandResult clew(const std::vector<std::string>& words) const {
    return testing::clew(words, home_);
  }
  Value json(const char* file) const { return parse_json(testing::whole(run_ / file)); }

  TemporaryFolder folder_;
  const fs::path home_ = testing::unpack_release(GetParam().commit, folder_.path());
  const fs::path run_ = fs::canonical(home_ / "store" / GetParam().job / GetParam().folder);
};

TEST_P(ReleasedRun, IsCheckedWithTheSameVerdictAndEveryOperation) {
  const Value recorded = json("results.json");
  const CommandResult result = clew({"check", run_});
  EXPECT_EQ(result.exit_code, GetParam().exit_code) << result.out << result.err;
  const Value now = json("results.json");
  std::int64_t operations = 0;
  for (const char* kind : {"ok", "fail", "info"})
    operations += now.find("ops")->find(kind)->as_int();
  EXPECT_EQ(operations, GetParam().operations);
  // That release left out a panic of etcd that is now reported as a known issue.
  const bool has_waiver =
      GetParam().commit == std::string("9e40eaa") && GetParam().job == std::string("steered");
  if (const Value* fingerprints = recorded.find("fingerprints")) {
    EXPECT_EQ(to_json(*now.find("fingerprints")),
              has_waiver ? R"(["etcd:register:-:panicked:-"])" : to_json(*fingerprints));
  }
  expect_fields_kept(recorded, now, "results");
}

TEST_P(ReleasedRun, IsReported) {
  fs::remove(run_ / "junit.xml");
  const CommandResult result = clew({"report", run_});
  EXPECT_EQ(result.exit_code, GetParam().exit_code) << result.out << result.err;
  EXPECT_EQ(occurrences(testing::whole(run_ / "report.html"), "</html>"), 1);
  EXPECT_EQ(occurrences(testing::whole(run_ / "junit.xml"), "<failure"), GetParam().exit_code);
}

TEST_P(ReleasedRun, IsExportedWithEveryOperation) {
  const auto exported = [this](const std::string& form) {
    const CommandResult result = clew({"export", run_, "--to", form, "-o", "exported"});
    EXPECT_EQ(result.exit_code, 0) << form << ": " << result.err;
    return testing::whole(home_ / "exported");
  };
  EXPECT_EQ(occurrences(exported("csv"), "\n"), GetParam().operations + 1);
  EXPECT_EQ(occurrences(exported("edn"), ":type :invoke"), GetParam().operations);
  EXPECT_GE(parse_json(exported("chrome")).find("traceEvents")->as_list().size(),
            static_cast<std::size_t>(GetParam().operations));
  exported("bundle");
  const CommandResult history =
      run_command({"tar", "-xzOf", "exported", "--wildcards", "*/history.jsonl"},
                  Clock::now() + std::chrono::seconds(60), home_);
  EXPECT_EQ(history.out, testing::whole(run_ / "history.jsonl"));
}

TEST_P(ReleasedRun, IsServed) {
  const fs::path said = folder_.path() / "said";
  const Process server(
      {.argv = {CLEW_BINARY, "serve", "--port", "0", "--store", home_ / "store"}, .log = said});
  const Deadline deadline = Clock::now() + std::chrono::seconds(60);
  while (!testing::whole(said).ends_with("/\n") && Clock::now() < deadline)
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  const std::string url = testing::whole(said);
  const auto port = static_cast<std::uint16_t>(std::stoi(url.substr(url.rfind(':') + 1)));
  const auto get = [&](const std::string& path) {
    int error = 0;
    return HttpConnection(dial_tcp("127.0.0.1", port, deadline, error),
                          "127.0.0.1:" + std::to_string(port))
        .send({.path = path}, deadline);
  };
  const std::string page = "/run/" + GetParam().job + "/" + run_.filename().string() + "/";
  EXPECT_GE(occurrences(get("/").body, page), 1);
  EXPECT_EQ(get(page + "results.json").body, testing::whole(run_ / "results.json"));
}

TEST_P(ReleasedRun, IsReplayed) {
  if (const std::string why = testing::missing_for_clusters(); !why.empty()) GTEST_SKIP() << why;
  // A description names the folder of its programs, which was the user's.
  if (std::string toml = testing::whole(run_ / "system.toml"); !toml.empty()) {
    const std::size_t recorded_folder = std::min(toml.find("/home/qa"), toml.find("/opt/example"));
    toml.replace(recorded_folder, toml.find('"', recorded_folder) - recorded_folder,
                 home_.string());
    std::ofstream(run_ / "system.toml") << toml;
  }
  for (const char* file : {"run.json", "simulation.json"})
    if (const std::string text = testing::whole(run_ / file); !text.empty())
      std::ofstream(run_ / file) << replace_all(
          text, "/opt/example/bin",
          (fetch_debian_package("etcd-server", cache()) / "usr/bin").string());
  const CommandResult result = clew({"replay", run_, "--store", "again", "-q"});
  // Whether a read is stale depends on timing.
  EXPECT_TRUE(result.exit_code == 0 ||
              ((GetParam().job == "stale" || GetParam().exit_code == 1) && result.exit_code == 1))
      << result.exit_code << result.out << result.err;
  // The replay is the first run: if it is not identical and passes, others try new seeds.
  std::set<fs::path> runs;
  for (const auto& run :
       fs::directory_iterator(fs::canonical(home_ / "again/latest").parent_path()))
    if (fs::exists(run.path() / "run.json")) runs.insert(run.path());
  ASSERT_FALSE(runs.empty());
  const Value again = parse_json(testing::whole(*runs.begin() / "run.json"));
  for (const char* name : {"system", "workload", "seed", "nodes", "concurrency", "time_limit_ns"})
    EXPECT_EQ(to_json(*again.find(name)), to_json(*json("run.json").find(name))) << name;
}

INSTANTIATE_TEST_SUITE_P(
    Stores, ReleasedRun,
    ::testing::Values(
        ReleasedJob{"9b1660c", "valid", 0, 388}, ReleasedJob{"9b1660c", "stale", 0, 447},
        ReleasedJob{"9b1660c", "lock", 0, 198}, ReleasedJob{"9b1660c", "watch", 0, 211},
        ReleasedJob{"54d633f", "valid", 0, 433}, ReleasedJob{"54d633f", "stale", 1, 472},
        ReleasedJob{"54d633f", "bank", 0, 210}, ReleasedJob{"54d633f", "described", 0, 317},
        ReleasedJob{"9e40eaa", "steered", 0, 1470}, ReleasedJob{"9e40eaa", "stale", 1, 578},
        ReleasedJob{"9e40eaa", "txn", 0, 238}, ReleasedJob{"9e40eaa", "described", 0, 341},
        ReleasedJob{"04ced59", "steered", 0, 363}, ReleasedJob{"04ced59", "simulated", 0, 523},
        ReleasedJob{"04ced59", "etcd-register", 1, 128},
        ReleasedJob{"04ced59", "described", 0, 284}, ReleasedJob{"c5516dd", "steered", 0, 465},
        ReleasedJob{"c5516dd", "simulated", 0, 535}, ReleasedJob{"c5516dd", "etcd-register", 1, 95},
        ReleasedJob{"c5516dd", "described", 0, 275}, ReleasedJob{"1171891", "steered", 0, 445},
        ReleasedJob{"1171891", "simulated", 0, 561}, ReleasedJob{"1171891", "etcd-register", 1, 60},
        ReleasedJob{"1171891", "described", 0, 283}, ReleasedJob{"b1c5c80", "steered", 0, 832},
        ReleasedJob{"b1c5c80", "simulated", 0, 551},
        ReleasedJob{"b1c5c80", "etcd-register", 1, 42, "20270105T181958.022Z"},
        ReleasedJob{"b1c5c80", "described", 0, 280},
        ReleasedJob{"b1c5c80", "etcd-register", 1, 427},
        ReleasedJob{"4c354c2", "simulated", 0, 533},
        ReleasedJob{"4c354c2", "etcd-register", 1, 131}, ReleasedJob{"4c354c2", "groups", 0, 266},
        ReleasedJob{"4c354c2", "described", 0, 189}));

TEST(ReleasedCompressedRun, IsCheckedReportedAndExportedWithEveryOperation) {
  const TemporaryFolder folder;
  const fs::path home = testing::unpack_release("9e40eaa-compressed", folder.path());
  ASSERT_FALSE(fs::exists(home / "store/latest/history.jsonl"));
  for (const char* command : {"check", "report"}) {
    const CommandResult result = testing::clew({command, "store/latest"}, home);
    EXPECT_EQ(result.exit_code, 0) << command << ": " << result.out << result.err;
  }
  EXPECT_EQ(occurrences(testing::whole(home / "store/latest/report.html"), "</html>"), 1);
  EXPECT_EQ(occurrences(testing::clew({"export", "store/latest", "--to", "edn"}, home).out,
                        ":type :invoke"),
            250);
}

TEST(ReleasedCampaign, IsVerifiedWithItsDigestUntilAFileChanges) {
  const TemporaryFolder folder;
  const fs::path campaign =
      testing::unpack_release("9e40eaa-campaign", folder.path()) / "store/test-all/release";
  const std::vector<std::string> verify{
      "certify", "--verify", campaign,
      "--digest=4e926ed86121669a20d9b094c466c22b76b6f6ca497bb912a570cba156660987"};
  const CommandResult result = testing::clew(verify);
  EXPECT_EQ(result.exit_code, 0) << result.out << result.err;
  EXPECT_EQ(occurrences(result.out, "0 violated, 3 not tested and 4 held"), 1) << result.out;
  fs::resize_file(campaign / "1-of-1/runs/003-partitions/20261231T045753.948Z/history.jsonl", 0);
  EXPECT_EQ(testing::clew(verify).exit_code, 1);
}

TEST(ReleasedCampaign, OfTheFourthEditionIsVerifiedAndItsBatchCollected) {
  const TemporaryFolder folder;
  const fs::path store = testing::unpack_release("4c354c2", folder.path()) / "store";
  const CommandResult verified =
      testing::clew({"certify", "--verify", store / "test-all/release",
                     "--digest=fd8270e9fbfe4682b04b0be4882e70cecf4fbcef188d048382a0e0165d77b77c"});
  EXPECT_EQ(verified.exit_code, 0) << verified.out << verified.err;
  const CommandResult collected = testing::clew({"collect", store, "--batch=twice"});
  EXPECT_EQ(occurrences(collected.out, "2 runs: 2 LINEARIZABLE"), 1) << collected.err;
}

void expect_corpus_kept(const fs::path& file, const std::string& subject) {
  const Value stored = parse_json(testing::whole(file));
  explore::CorpusFile(file, subject).update([](explore::Corpus& corpus) { corpus.build("new"); });
  const Value again = parse_json(testing::whole(file));
  for (const auto& [name, member] : stored.as_object()) EXPECT_TRUE(member == *again.find(name));
  EXPECT_EQ(again.find("builds")->as_list().size(), 1U);
}

TEST(ReleasedSearch, IsReadWithItsFindingAndItsCorpus) {
  const TemporaryFolder folder;
  const fs::path home = testing::unpack_release("04ced59", folder.path());
  const std::string stored = testing::whole(home / "store/explore/latest/exploration.json");
  const Exploration search = exploration_from_json(stored);
  EXPECT_EQ(search.findings.size(), 1U);
  expect_fields_kept(parse_json(stored), parse_json(exploration_json(search)), "exploration");
  expect_corpus_kept(home / "corpus.json", "etcd register --nodes 3 --nemesis partition");
}

TEST(ReleasedSearch, KeepsItsFieldsAndItsBugFile) {
  const TemporaryFolder folder;
  const fs::path home = testing::unpack_release("c5516dd", folder.path());
  const std::string stored = testing::whole(home / "store/explore/latest/exploration.json");
  expect_fields_kept(parse_json(stored),
                     parse_json(exploration_json(exploration_from_json(stored))), "exploration");
  const CommandResult result = testing::clew(
      {"reproduce", "store/etcd-register/latest/bug.toml", "--bin=/bin/true", "--dry-run"}, home);
  EXPECT_EQ(result.exit_code, 0) << result.err;
  EXPECT_EQ(occurrences(result.out, "--bursts=647ms"), 1) << result.out;
}

TEST(ReleasedSearch, KeepsItsIncidentsAndItsFunctions) {
  const TemporaryFolder folder;
  const fs::path home = testing::unpack_release("1171891", folder.path());
  const Value stored = parse_json(testing::whole(home / "store/explore/latest/exploration.json"));
  const Exploration search = exploration_from_json(to_json(stored));
  EXPECT_FALSE(search.tolerated.empty());
  EXPECT_FALSE(search.code.functions.empty());
  const Value again = parse_json(exploration_json(search));
  expect_fields_kept(stored, again, "exploration");
  EXPECT_TRUE(*stored.find("code") == *again.find("code"));
}

TEST(ReleasedSearch, KeepsItsSweep) {
  const TemporaryFolder folder;
  const fs::path home = testing::unpack_release("b1c5c80", folder.path());
  for (const char* search : {"20270105T181948.233Z", "latest"}) {
    const std::string text = testing::whole(home / "store/explore" / search / "exploration.json");
    const Value stored = parse_json(text);
    const Value again = parse_json(exploration_json(exploration_from_json(text)));
    expect_fields_kept(stored, again, "exploration");
    EXPECT_TRUE(*stored.find("sweep") == *again.find("sweep")) << search;
  }
  expect_corpus_kept(home / "corpus.json", "etcd register");
}

using Names = std::vector<std::string>;

// Each way to type something that `clew manual --json` lists: "test", "test --data=disk".
Names offers_of(const Value& manual) {
  Names offers;
  for (const Value& command : manual.find("commands")->as_list()) {
    const std::string name = command.find("name")->as_text();
    offers.push_back(name);
    for (const Value& option : command.find("options")->as_list()) {
      const bool takes_value = !option.find("value")->as_text().empty();
      for (const Value& flag : option.find("flags")->as_list()) {
        offers.push_back(name + " " + flag.as_text() + (takes_value ? " VALUE" : ""));
        for (const Value& choice : option.find("choices")->as_list())
          offers.push_back(name + " " + flag.as_text() + "=" + choice.as_text());
      }
    }
  }
  std::sort(offers.begin(), offers.end());
  return offers;
}

TEST(ReleasedOptions, NoCommandFlagOrChoiceDisappears) {
  const Names now = offers_of(parse_json(testing::clew({"manual", "--json"}).out));
  for (const char* file : {"54d633f-options.json", "9e40eaa-options.json", "04ced59-options.json",
                           "c5516dd-options.json", "1171891-options.json", "b1c5c80-options.json",
                           "4c354c2-options.json"}) {
    const Names released = offers_of(parse_json(testing::whole(testing::released_data() / file)));
    ASSERT_GT(released.size(), 200U);
    for (const std::string& offer : released)
      EXPECT_TRUE(std::binary_search(now.begin(), now.end(), offer))
          << "clew " << offer << " is gone";
  }
}

}  // namespace
}  // namespace clew
