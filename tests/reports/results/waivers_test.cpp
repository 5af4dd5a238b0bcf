#include "reports/results/waivers.h"

#include <gtest/gtest.h>

#include "checkers/oracles/oracle.h"
#include "checkers/ruling/rules.h"
#include "checkers/ruling/verdict_of.h"
#include "harness/util/excerpt.h"
#include "harness/util/exit_codes.h"
#include "harness/util/lasting_pattern.h"
#include "reports/results/defects.h"
#include "reports/results/headline.h"
#include "tests/support/findings.h"

namespace clew {
namespace {

Results with_two_panics() {
  Results results{.system = "my", .workload = "register", .started = "20261231T010203.000Z"};
  testing::add_finding(results, {.checker = "server-health",
                                 .anomaly = "panicked",
                                 .signature = {.text = "panic: lease * is gone"},
                                 .sentence = "n1 said so"});
  testing::add_finding(results, {.checker = "server-health",
                                 .anomaly = "panicked",
                                 .signature = {.text = "panic: \"queue"},
                                 .sentence = "n2 said so"});
  return testing::ruled(results);
}

bool is_waived_once_stored(Results results, const Observation& seen) {
  std::vector<RuledFinding> found;
  verdict_of(*oracle_named("assertions"), seen,
             {.faults = results.faults, .waivers = {.issues = results.known_issues}}, &found);
  results.findings.clear();
  for (RuledFinding& it : found) {
    it.checker = "server-health";
    testing::add_finding(results, it);
  }
  return is_waived(results_from_json(results_to_json(testing::ruled(results))));
}

bool waives(const Waivers& waivers, const char* anomaly, const char* text,
            const char* diagnosis = "") {
  const OracleFinding finding{.anomaly = anomaly, .onset = {.diagnosis = diagnosis}, .text = text};
  return rule_on(finding, {.waivers = waivers}).waiver.has_value();
}

TEST(TextPattern, KeepsThePlaceInASourceFile) {
  EXPECT_EQ(text_pattern("thread 7 panicked at src/log.rs:41:9: none"),
            "thread * panicked at src/log.rs:41:9: none");
  EXPECT_EQ(text_pattern("dial db.example.com:2380 failed"), "dial db.example.com:* failed");
}

TEST(TextPattern, LeavesOutWhatDiffersFromRunToRun) {
  const std::string pattern =
      text_pattern("2026-01-02 12:00:01 open /tmp/abc/n1/raft.db: page 0x7f, 12 is bad\n");
  EXPECT_EQ(pattern, "open */raft.db: page * is bad");
  EXPECT_EQ(text_pattern(pattern), pattern);
  EXPECT_EQ(text_pattern("404 *"), "");
}

TEST(TextPattern, ASuggestedOneHasNoCutTextAndMatchesWhereverTheCutFalls) {
  const auto quoted = [](std::size_t folder) {
    return excerpt("could not load key file /" + std::string(folder, 'x') +
                       "/keys/5e1f.nks.json from the keystore: unexpected end of JSON input",
                   200) +
           "; exited with 1";
  };
  EXPECT_EQ(lasting_pattern(quoted(158)), "could not load key file*; exited with");
  for (std::size_t folder = 90; folder < 200; ++folder) {
    const std::string pattern = lasting_pattern(quoted(folder));
    EXPECT_EQ(pattern.find("..."), std::string::npos) << pattern;
    EXPECT_TRUE(has_quoted_part(quoted(folder), pattern)) << pattern;
    EXPECT_TRUE(quoted(folder).find("...") == std::string::npos ||
                has_quoted_part(quoted(folder + 20), pattern))
        << pattern;
    EXPECT_FALSE(has_quoted_part("could not open the log; exited with 1", pattern)) << pattern;
  }
  EXPECT_EQ(lasting_pattern("giving up...; exited with 1"), "giving up...; exited with");
  std::string long_text;
  while (long_text.size() < 300) long_text += "unreadable ";
  EXPECT_TRUE(lasting_pattern(long_text).ends_with(" unreadable"));
}

TEST(TextPattern, LeavesOutTheNamesInADate) {
  for (const char* date : {"15 Jan 2027 08:00:14.620", "Sun Feb  7 08:00:14 2027",
                           "Mon, 01 Mar 2027", "[03/Apr/2027:08:00:14]"})
    EXPECT_EQ(text_pattern(date + std::string(" # cannot load")), "cannot load") << date;
  EXPECT_EQ(text_pattern("May be lost: Marker 7, Set 2"), "May be lost: Marker *, Set");
  // As earlier releases suggested it.
  EXPECT_TRUE(has_quoted_part("9:M 01 Feb 2027 08:00:14 # cannot load", "M * Jan * # cannot load"));
}

TEST(TextPattern, KeepsANumberThatIsCalledACode) {
  for (const char* text : {R"(Fatal assertion","attr":{"msgid":40486)", "failed, errorCode=17",
                           "No space left (os error 28", "fatal: the library called exit(-21"})
    EXPECT_EQ(text_pattern(text), text);
  EXPECT_EQ(text_pattern("ERROR 4711 cannot decode 12 bytes"), "ERROR * cannot decode * bytes");
  EXPECT_EQ(text_pattern("error 12:00:01 stop"), "error * stop");
}

TEST(Waivers, QuotedNumbersMustBeTheSameButNotTimesAndIds) {
  const std::string said = "12:00:01 n1 member 8e9e05c5: check 40486 failed at raft.rs:12:5";
  for (const char* quoted : {"check 40486", "check * failed", "raft.rs:12:5",
                             "23:59:59 n3 member 1f00: check 40486 failed"})
    EXPECT_TRUE(has_quoted_part(said, quoted)) << quoted;
  for (const char* quoted : {"check 50853", "check 4048", "486 failed", "raft.rs:13:5"})
    EXPECT_FALSE(has_quoted_part(said, quoted)) << quoted;
}

TEST(Waivers, OneForANumberDoesNotHideAnotherInTheSameRun) {
  Results results = with_two_panics();
  results.known_issues.push_back({.fingerprint = "*", .text = "check 7 failed"});
  Observation seen;
  const auto is_waived_after = [&](const char* text) {
    seen.findings.push_back({.anomaly = "panicked", .text = text});
    return is_waived_once_stored(results, seen);
  };
  EXPECT_TRUE(is_waived_after("12:00:01 check 7 failed"));
  EXPECT_TRUE(is_waived_after("12:00:09 check 7 failed"));
  EXPECT_FALSE(is_waived_after("12:00:11 check 8 failed"));
}

TEST(Waivers, NarrowByTextAndDiagnosis) {
  const Waivers waivers{"my",
                        "register",
                        {{.fingerprint = "my:*:cannot-restart:-",
                          .text = "page * is bad",
                          .diagnosis = "empty-node"}}};
  EXPECT_TRUE(waives(waivers, "cannot-restart", "panic: page 12 is bad!", "empty-node"));
  EXPECT_FALSE(waives(waivers, "cannot-restart", "panic: page 12 is bad!"));
  EXPECT_FALSE(waives(waivers, "cannot-restart", "panic: no log", "empty-node"));
  EXPECT_FALSE(waives(waivers, "panicked", "panic: page 12 is bad!", "empty-node"));
}

TEST(Waivers, OneOfTheSystemCoversOnlyItsVersions) {
  const auto applies_to = [](const char* version) {
    std::vector<KnownIssue> issues{{.fingerprint = "*", .reason = "DB-1"}};  // A stored, wider one.
    add_default_waivers(issues, {{.fingerprint = "*", .reason = "DB-1", .last_version = "3.7.5"}},
                        version);
    return !issues.empty();
  };
  for (const char* version : {"3.4.23", "3.7.5", "3.6.18 to 3.8.0"})
    EXPECT_TRUE(applies_to(version)) << version;
  for (const char* version : {"3.7.10", "3.8.0-alpha.0", "", "main"})
    EXPECT_FALSE(applies_to(version)) << version;
}

TEST(Waivers, OneForARemovedMemberHidesNoOtherPanicWithItsWords) {
  using std::chrono::seconds;
  Results results = with_two_panics();
  results.known_issues = {{.fingerprint = "*", .text = "no local ID", .after_removal = true}};
  results.faults = {{.fault = "membership",
                     .kind = "remove",
                     .applied = seconds(5),
                     .healed = seconds(10),
                     .hit = Value::object({{"nodes", Value::List{"n2"}}})}};
  const auto is_waived_beside_the_first = [&](const char* node, int second) {
    Observation seen;
    for (const Onset& onset : {Onset{.first_symptom = seconds(6), .node = "n2"},
                               Onset{.first_symptom = seconds(second), .node = node}})
      seen.findings.push_back({.anomaly = "panicked", .onset = onset, .text = "no local ID"});
    return is_waived_once_stored(results, seen);
  };
  EXPECT_TRUE(is_waived_beside_the_first("n2", 7));
  EXPECT_FALSE(is_waived_beside_the_first("n1", 7));
  EXPECT_FALSE(is_waived_beside_the_first("n2", 4));
  EXPECT_FALSE(is_waived_beside_the_first("n2", 30));
}

TEST(Waivers, OneForAStaleReadDoesNotHideALostWrite) {
  const auto matches = [](const char* fingerprint, const char* diagnosis) {
    return issue_matching({{fingerprint}},
                          {"my:register:cas-register:stale-read:kill", "", diagnosis}) != nullptr;
  };
  EXPECT_TRUE(matches("my:*:stale-read:*", ""));
  EXPECT_TRUE(matches("my:*:stale-read:*", "stale-read"));
  EXPECT_FALSE(matches("my:*:stale-read:*", "lost-write"));
  EXPECT_TRUE(matches("my:*", "lost-write"));
  EXPECT_EQ(issue_matching({{"*:double-cas:*"}}, {"my:register:-:double-cas:-", "", "lost-write"}),
            nullptr);
}

TEST(Waivers, KnowWhichCannotBeAboutTheHistory) {
  const auto may = [](const char* fingerprint) {
    return Waivers{"my", "register", {{fingerprint}}}.may_waive_history();
  };
  EXPECT_TRUE(may("*"));
  EXPECT_TRUE((Waivers{"my", "register", {{.fingerprint = "*", .diagnosis = "stale-read"}}}
                   .may_waive_history()));
  EXPECT_TRUE(may("my:register:cas-register:stale-read:*"));
  EXPECT_FALSE(may("my:lock:*"));
  EXPECT_FALSE(may("my:register:-:crashed:-"));
}

TEST(Defects, AQuoteThatALongerPathHasCutIsTheSameMessage) {
  const auto saying = [](std::size_t folder, const std::string& end) {
    return RuledFinding{
        .checker = "crash-states",
        .signature = {.text = "cannot load /" + std::string(folder, 'x') + "/key " + end}};
  };
  EXPECT_TRUE(may_be_one_defect(saying(5, "from the store"), saying(250, "fro")));
  EXPECT_FALSE(may_be_one_defect(saying(5, "from the store"), saying(250, "into")));
  EXPECT_FALSE(may_be_one_defect(saying(5, "from the store"), saying(5, "from")));
}

TEST(Waivers, OneThatMatchesTwoDefectsIsNamedOnce) {
  Results results = with_two_panics();
  results.known_issues.push_back({.fingerprint = "*", .reason = "DB-1"});
  rule_findings(results);
  EXPECT_EQ(waived_sentences(results),
            (std::vector<std::string>{"Waived as known (DB-1): n1 said so.",
                                      "results.json has 1 more waived finding."}));
}

TEST(Waivers, AKnownIssueExplainsOnlyTheEarlyEndThatItCaused) {
  const auto explains = [](const std::string& why, const std::string& waived_words) {
    Results results = with_two_panics();
    results.known_issues.push_back({.fingerprint = "*", .reason = "DB-1", .text = waived_words});
    rule_findings(results);
    results.exit_code = exit_unknown;
    results.cause = {cause_code::incomplete_run, why + "; the last event is at 5 s of 40 s"};
    results.verdicts.push_back({.checker = std::string(completion_checker),
                                .outcome = Outcome::unknown,
                                .cause = results.cause});
    return was_ended_by_known_issue(results);
  };
  EXPECT_TRUE(explains(std::string(ended_by_finding), "panic"));
  EXPECT_FALSE(explains(std::string(ended_by_finding), "lease"));
  EXPECT_FALSE(explains("it was interrupted", "panic"));
}

TEST(Waivers, ARunIsWaivedOnlyWithAllItsFindings) {
  Results results = with_two_panics();
  results.known_issues.push_back({.fingerprint = "*", .reason = "DB-1", .text = "lease"});
  rule_findings(results);
  EXPECT_FALSE(is_waived(results));
  EXPECT_EQ(waived_sentences(results),
            std::vector<std::string>{"Waived as known (DB-1): n1 said so."});
  EXPECT_TRUE(leading_findings(results).at(0).sentence.starts_with("n2 said so"));
  EXPECT_EQ(suggested_waivers(results),
            (std::vector<std::string>{
                "[[known_issue]]", R"(fingerprint = "my:register:-:panicked:-")",
                R"(text = "panic: \"queue")", R"(reason = "TODO")", "expires = 2027-03-31"}));
  results.known_issues.push_back({.fingerprint = "*", .reason = "DB-2", .text = "queue"});
  rule_findings(results);
  results.exit_code = 0;
  const Results stored = results_from_json(results_to_json(results));
  EXPECT_TRUE(is_waived(stored));
  EXPECT_EQ(headline(stored).words, "KNOWN ISSUES ONLY");
}

TEST(Waivers, ASuggestedOneQuotesNoCutText) {
  Results results = with_two_panics();
  for (RuledFinding& finding : results.findings)
    finding.signature.text =
        "cannot load /" + std::string(150, 'x') + "/key.nks.jso...; exited with 1";
  EXPECT_EQ(suggested_waivers(results).at(2), R"(text = "cannot load*; exited with")");
}

TEST(Waivers, HideNoCheckThatWasLeftUndecided) {
  Results results = with_two_panics();
  results.known_issues.push_back({.fingerprint = "*", .reason = "DB-1"});
  results.vacuous = {"no write succeeded"};
  rule_findings(results);
  EXPECT_EQ(fingerprints(results), (std::vector<std::string>{"my:register:-:panicked:-",
                                                             "my:register:-:unknown-vacuous:-"}));
  EXPECT_EQ(headline(results).stands, Standing::unknown);
}

}  // namespace
}  // namespace clew
