#include <algorithm>
#include <cstdio>

#include "harness/campaigns/certify/campaign.h"
#include "harness/campaigns/certify/verify.h"
#include "harness/cli/options/quantities.h"
#include "harness/cli/options/tested_options.h"
#include "harness/cli/subcommand.h"
#include "harness/error.h"
#include "harness/value.h"
#include "reports/wording.h"

namespace clew {
namespace {

void print_dossier_check(const DossierCheck& check) {
  constexpr std::size_t most_shown = 20;
  for (std::size_t i = 0; i < std::min(check.problems.size(), most_shown); ++i)
    std::printf("%s\n", plain(check.problems[i], 500).c_str());
  if (!check.problems.empty()) {
    std::printf("NOT INTACT: %s%s\n", counted(check.problems.size(), "problem").c_str(),
                check.problems.size() > most_shown ? "; --json lists them all" : "");
    return;
  }
  std::printf(
      "intact: %s match their hashes, the dossier follows from the runs, and clew-verify confirms "
      "the certificates of %zu of %s; %s without one checked again\nresult  %s\ndigest  %s\n"
      "Hashes do not show who made this folder. Compare the digest with the one that was signed.\n",
      counted(check.files, "file").c_str(), check.certificates, counted(check.runs, "run").c_str(),
      counted(check.rechecked, "run").c_str(), check.result.c_str(), check.digest.c_str());
  if (check.edition == first_dossier_edition)
    std::puts(
        "An earlier clew made this dossier: it ran no published bugs and needed no scenarios.");
}

std::string dossier_check_json(const DossierCheck& check) {
  Value::List problems;
  for (const std::string& problem : check.problems) problems.emplace_back(plain(problem, 500));
  return to_json(Value::object({{"schema", "clew.verification/1"},
                                {"intact", check.problems.empty()},
                                {"problems", std::move(problems)},
                                {"result", check.result},
                                {"digest", check.digest},
                                {"files", static_cast<std::int64_t>(check.files)},
                                {"runs", static_cast<std::int64_t>(check.runs)},
                                {"certificates", static_cast<std::int64_t>(check.certificates)},
                                {"rechecked", static_cast<std::int64_t>(check.rechecked)},
                                {"edition", check.edition}}));
}

class CertifyCommand final : public Subcommand {
 public:
  static constexpr std::string_view name = "certify";
  static constexpr std::string_view summary =
      "test a system's guarantees within a time budget, and write a report for sign-off (the "
      "dossier)";
  static constexpr int rank = 3;

  void declare(OptionSet& options) override {
    options.add("system", &campaign_.system, "SYSTEM",
                "the system and its options, as for clew test; etcd@3.4.23..3.5.16 also tests the "
                "upgrade");
    options.add("options", &campaign_.options, "OPTION",
                "after --: further options of clew test for every run, such as --nodes-file");
    options.add(
        "--budget", &budget_, "DURATION",
        "the running time of each shard. A resumed shard counts the time that it has already used");
    options.add("--simulate", &simulate_, "DURATION",
                "spend this much of the budget on a search in the simulator, before the other "
                "runs; 0 skips the search; default: up to a fifth of the budget, once each claim "
                "has enough evidence");
    options.add("--nodes", &nodes_, "NODES",
                "the nodes, as for clew test; default: 3, 4 and 5 nodes in turn");
    campaign_.shards.declare(options);
    options.add("--seed", &campaign_.seed, "NUMBER",
                "the seed from which the seeds of all runs are derived; default: one derived from "
                "the campaign's name");
    options
        .add(
            "--matrix", &campaign_.matrices, "NAME",
            "take the violations of the matrix with this --batch name, which ran on the same build "
            "and in the same store folder, into the dossier")
        .repeated();
    options
        .add("--waive", &waivers_, "WHAT=REASON",
             "accept a published bug, the violations that match a fingerprint, or a claim that "
             "cannot be tested in full. The dossier lists each waiver with its reason")
        .repeated();
    options.add_store(campaign_.store);
    options.flag("--dry-run", dry_run_,
                 "print the kinds of run that the campaign chooses from, and start none");
    options.add("--verify", &verify_, "FOLDER",
                "check the hashes and certificates of a campaign's folder, and run nothing");
    options.add("--digest", &digest_, "SHA256",
                "with --verify: also check that the campaign has this digest, which is the one "
                "that was signed");
    options.add_progress();
    options.footer(
        "The exit code is 0 if every claim that applies was tested and held, or is waived. It is 1 "
        "if a claim was violated, and 2 if one was not tested. With --verify it is 0 if the folder "
        "is intact, and 1 if not. See docs/guides/certify.md.");
  }

  void understand(const OptionSet& options) override {
    campaign_.shards.resolve();
    campaign_.shards.need_batch();
    campaign_.budget = need_duration("--budget", budget_);
    if (simulate_)
      campaign_.simulate = *simulate_ == "0" ? Nanos{0} : need_duration("--simulate", *simulate_);
    if (!verify_ && campaign_.system.empty())
      throw UsageError("name a system, as in clew certify etcd, or give --verify FOLDER");
    if (digest_ && !verify_) throw UsageError("--digest: applies to --verify only");
    if (digest_ && digest_->size() != 64)
      throw UsageError("--digest: give all 64 hexadecimal digits of the SHA-256");
    for (const std::string& text : waivers_) campaign_.waivers.push_back(parse_waiver(text));
    std::vector<OptionRow> rows = options.rows();
    std::erase_if(rows, [](const OptionRow& row) {
      return row.name != "nodes" && !row.group.starts_with("Options of the system");
    });
    for (std::string& word : words_of(rows)) campaign_.options.push_back(std::move(word));
  }

  int run(const Invocation& call) override {
    if (verify_) {
      if (!campaign_.system.empty() && !call.from_file("system"))
        throw UsageError("--verify: takes a folder and no system; leave out " + campaign_.system);
      const DossierCheck check = verify_dossier(*verify_, digest_.value_or(""));
      if (call.voice.json) {
        std::printf("%s\n", dossier_check_json(check).c_str());
      } else {
        print_dossier_check(check);
      }
      return check.problems.empty() ? 0 : 1;
    }
    if (!dry_run_) return run_campaign(campaign_, call.voice);
    print_campaign_plan(campaign_, call.voice.json);
    return 0;
  }

 private:
  std::optional<std::string> simulate_{};
  CampaignArguments campaign_{};
  std::string budget_ = "20m", nodes_{};
  std::optional<std::string> verify_{}, digest_{};
  std::vector<std::string> waivers_{};
  bool dry_run_ = false;
};

const Register<Subcommand, CertifyCommand> certify_registered;

}  // namespace
}  // namespace clew
