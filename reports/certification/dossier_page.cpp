#include <algorithm>
#include <map>

#include "harness/io/base64.h"
#include "harness/io/sha256.h"
#include "harness/util/text.h"
#include "reports/certification/dossier.h"
#include "reports/certification/dossier_style.h"
#include "reports/exploration/function_list.h"
#include "reports/exploration/sweep_report.h"
#include "reports/html/frame.h"
#include "reports/html/markup.h"
#include "reports/results/coverage_text.h"
#include "reports/results/tolerated.h"
#include "reports/wording.h"

namespace clew {
namespace {

const char* css_class(ClaimStatus status) {
  if (status == ClaimStatus::held) return "good";
  if (status == ClaimStatus::violated || status == ClaimStatus::waived) return "bad";
  return status == ClaimStatus::not_tested ? "open" : "none";
}

const char* css_class(RunStatus status) {
  if (status == RunStatus::valid) return "good";
  if (status == RunStatus::violation || status == RunStatus::waived) return "bad";
  return status == RunStatus::control_red || status == RunStatus::no_evidence ? "none" : "open";
}

// Always relative, whatever the path holds.
std::string relative_link(const std::string& path) {
  std::string link = ".";
  for (const std::string& part : split_by(path, "/")) link += "/" + percent_encoded(part);
  return link;
}

class DossierPage {
 public:
  DossierPage(const Dossier& dossier, const std::string& digest)
      : dossier_(dossier), digest_(digest) {
    for (const DossierRun& run : dossier.runs) runs_[run.id] = &run;
  }

  std::string all() {
    const std::string title = "Certification tests of " + dossier_.system + " " + dossier_.version;
    // A sealed dossier is verified by writing its page again, so an earlier one must not change.
    std::string style(dossier_style());
    if (!dossier_.sweep.operations.empty()) style += sweep_style();
    if (dossier_.edition > third_dossier_edition) style += narrow_style();
    if (dossier_.edition > fourth_dossier_edition) style += screen_style();
    const std::string policy =
        "default-src 'none'; style-src 'sha256-" + base64_encode(sha256(style)) + "'";
    page_.raw("<!DOCTYPE html>\n").open("html", {{"lang", "en"}}).open("head");
    page_.leaf("meta", {{"charset", "utf-8"}});
    page_.leaf("meta", {{"http-equiv", "Content-Security-Policy"}, {"content", policy}});
    page_.leaf("meta", {{"name", "viewport"}, {"content", "width=device-width, initial-scale=1"}});
    page_.element("title", title).open("style").raw(style).close().close();
    page_.open("body").open("main").element("h1", title);
    summary();
    if (!is_first_edition()) {  // Whatever qualifies the result stands above the signature.
      published_bugs();
      waivers();
      simulated();
      write_function_list(page_, dossier_.code);
      tolerated();
      not_tested();
    }
    subject();
    signature();
    if (!begins_with_defects()) failures();
    claims();
    controls();
    coverage();
    runs();
    page_.close().close().close().raw("\n");
    return page_.take();
  }

 private:
  bool is_first_edition() const { return dossier_.edition == first_dossier_edition; }

  bool begins_with_defects() const { return dossier_.edition > fourth_dossier_edition; }

  void summary() {
    const int code = dossier_.exit_code();
    const bool is_clean = code == 0 && dossier_.waivers.empty();
    const std::string style = is_clean ? "good" : code == 1 ? "bad" : "open";
    if (begins_with_defects()) {
      page_.element("p", dossier_.can_it_ship(), {{"class", "result " + style}});
      failures();
      page_.element("h2", "Claims").element("p", dossier_.result());
    } else {
      page_.element("p", dossier_.result(), {{"class", "result " + style}});
    }
    page_.element("p", dossier_limits().front());
    if (const std::string advice = dossier_.budget_advice(); !advice.empty())
      page_.element("p", advice);
    table({"Claim", "Status"});
    for (const DossierClaim& claim : dossier_.claims) {
      page_.open("tr").open("td").element("a", claim.statement, {{"href", "#" + claim.name}});
      if (!is_first_edition()) chief_reasons(claim);
      page_.close().element("td", status_words(to_string(claim.status)),
                            {{"class", css_class(claim.status)}});
      page_.close();
    }
    page_.close().close();
  }

  void chief_reasons(const DossierClaim& claim) {
    const std::size_t most = claim.violations.empty() ? 1 : claim.known_upstream.size() + 2;
    for (std::size_t i = 0; i < std::min(most, claim.reasons.size()); ++i) {
      const std::size_t more = i + 1 == most ? claim.reasons.size() - most : 0;
      page_.element("div", claim.reasons[i] + (more > 0 ? " (and " + grouped(more) + " more)" : ""),
                    {{"class", "note"}});
    }
  }

  void published_bugs() {
    page_.element("h2", "Published bugs");
    if (dossier_.bugs.empty()) {
      page_.element("p", "clew has no published bug that breaks a claim in this version.");
      return;
    }
    table({"Bug", "Breaks", "Outcome"});
    for (const DossierBug& bug : dossier_.bugs) {
      page_.open("tr").open("td").text(bug.name + ": " + bug.title);
      page_.element("div", bug.link, {{"class", "note"}}).close();
      page_.element("td", join(bug.claims, ", ")).open("td").text(bug.outcome);
      run_links("Runs: ", bug.runs);
      page_.close().close();
    }
    page_.close().close();
  }

  void waivers() {
    page_.element("h2", "Waivers");
    if (dossier_.waivers.empty()) {
      page_.element("p", "None.");
      return;
    }
    page_.element("p", "The signer accepts these failures. They do not count in the exit code.");
    table({"Waived", "Reason", "Violations"});
    for (const DossierWaiver& it : dossier_.waivers) {
      page_.open("tr").open("td").element("code", it.waiver.what).close();
      page_.element("td", it.waiver.reason).open("td").text(it.runs.empty() ? "none" : "");
      run_links("Runs: ", it.runs);
      page_.close().close();
    }
    page_.close().close();
  }

  void simulated() {
    if (dossier_.simulated.empty()) return;
    page_.element("h2", "Simulated");
    page_.element("p",
                  "The evidence for each claim is from runs in real time. A search in the "
                  "simulator adds none, but what it finds is a violation.");
    for (const std::string& search : dossier_.simulated) page_.element("p", search);
    write_sweep(page_, dossier_.sweep);
  }

  void tolerated() {
    if (dossier_.tolerated.empty()) return;
    page_.element("h2", "Tolerated");
    page_.element("p",
                  "The runs that count as evidence had these incidents, each under the rule that "
                  "lets it pass:");
    list(tolerated_lines(dossier_.tolerated));
  }

  void not_tested() {
    page_.element("h2", "Not tested");
    page_.element("p", "The runs that count as evidence covered " + shares_text(dossier_) +
                           ". They say nothing about:");
    gaps();
  }

  void gaps() {
    std::vector<std::string> lines;
    for (const Untested& gap : joined_gaps(dossier_.untested))
      lines.push_back(gap.what + ": " + gap.why);
    list(lines);
  }

  void subject() {
    page_.element("h2", "What was tested").open("dl");
    term("System", dossier_.system + " " + dossier_.version + " " + dossier_.options);
    for (const HashedFile& file : dossier_.files)
      page_.element("dt", "SHA-256")
          .open("dd")
          .element("code", file.sha256)
          .leaf("br")
          .element("span", file.path, {{"class", "note"}})
          .close();
    if (dossier_.files.empty()) term("SHA-256", "No program of the servers was found to hash.");
    term("Campaign", dossier_.batch + ", seed " + std::to_string(dossier_.seed) + ", clew " +
                         dossier_.clew_version);
    std::map<RunStatus, std::uint64_t> counts;
    for (const DossierRun& run : dossier_.runs) ++counts[run.status];
    std::vector<std::string> parts;
    parts.reserve(counts.size());
    for (const auto& [status, count] : counts)
      parts.push_back(grouped(count) + " " + status_words(to_string(status)));
    term("Runs", parts.empty() ? "none" : join(parts, ", "));
    for (const DossierShard& shard : dossier_.shards)
      term(dossier_.shards.size() > 1 ? "Shard " + shard.name : "Execution",
           shard.started.empty() ? shard.state
                                 : shard.state + "; started " + time_text(shard.started) +
                                       " UTC; used " + format_duration(shard.spent) + " of " +
                                       format_duration(shard.budget) + "; " + shard.machine);
    page_.close();
  }

  void signature() {
    page_.open("section").element("h2", "Digest to sign");
    page_.open("p").element("code", digest_).close();
    page_.open("p").text(
        "This is the SHA-256 of certification.json, which holds that of SHA256SUMS, which lists "
        "every file of every run. To check a copy of the folder: ");
    page_.element("code", "clew certify --verify FOLDER --digest DIGEST").close();
    for (std::size_t i = 1; i < dossier_limits().size(); ++i)
      page_.element("p", dossier_limits()[i], {{"class", "note"}});
    page_.open("div", {{"class", "signature"}});
    for (const char* field : {"Name", "Date", "Signature"}) page_.element("span", field);
    page_.close().close();
  }

  void failures() {
    if (!dossier_.failures.empty())
      page_.element("h2", begins_with_defects() ? "Defects" : "Violations");
    for (const DossierFailure& failure : dossier_.failures) {
      page_.open("section").element("h3", join(failure.anomalies, ", "), {{"class", "bad"}});
      page_.element("p", failure.sentence).element("p", "Violates: " + join(failure.claims, ", "));
      run_links("Runs: ", failure.runs);
      if (!failure.repeat.empty())
        page_.open("p")
            .text("To repeat it, in this folder: ")
            .element("code", failure.repeat)
            .close();
      page_.open("p").text(!failure.known_upstream.empty()
                               ? "The known bug " + failure.known_upstream + "."
                           : failure.minimized.empty() ? "Not minimized."
                                                       : "Minimizing: " + failure.minimized + ". ");
      if (!failure.schedule.empty())
        page_.element("a", "Schedule", {{"href", relative_link(failure.schedule)}});
      page_.close().close();
    }
  }

  void claims() {
    page_.element("h2", "Claims and evidence");
    page_.element("p",
                  dossier_.waivers.empty()
                      ? "Only runs that were complete and valid are counted."
                      : "Only runs that were complete, and valid but for the waivers, are counted.",
                  {{"class", "note"}});
    for (const DossierClaim& claim : dossier_.claims) {
      page_.open("section", {{"id", claim.name}}).open("h3").text(claim.name + ": ");
      page_.element("span", status_words(to_string(claim.status)),
                    {{"class", css_class(claim.status)}});
      page_.close().element("p", claim.statement);
      list(claim.reasons);
      run_links("Violated in runs: ", claim.violations);
      if (claim.status != ClaimStatus::not_applicable) evidence(claim);
      page_.close();
    }
  }

  void evidence(const DossierClaim& claim) {
    table({"Evidence", "#Count", "#Needed"});
    for (const ClaimCount& count : claim.counts) {
      page_.open("tr").element("td", count.what);
      page_.element("td", grouped(count.count),
                    {{"class", count.count < count.needed ? "number open" : "number"}});
      number(grouped(count.needed));
      page_.close();
    }
    page_.close().close();
    if (!claim.experiments.empty())
      page_.element("p", "Experiments met: " + join(claim.experiments, ", "));
    run_links("Runs: ", claim.evidence);
    page_.element("p",
                  claim.controls.empty() ? "No control tests the check behind this claim."
                                         : "Controls: " + join(claim.controls, ", "),
                  {{"class", "note"}});
  }

  void controls() {
    page_.element("h2", "Controls");
    page_.element("p",
                  "In these runs clew breaks a guarantee on purpose, to show that the test can "
                  "fail. They must be red, and say nothing against the system.");
    for (const DossierControl& control : dossier_.controls) {
      const bool sharded = dossier_.shards.size() > 1;
      page_.open("section").element("h3",
                                    control.name + (sharded ? ", shard " + control.shard : ""));
      page_.element("p", control.what);
      page_.element("p", control.outcome, {{"class", control.red ? "good" : "open"}});
      if (!control.run.empty()) run_links("Run: ", {control.run});
      page_.close();
    }
  }

  void coverage() {
    const bool names_scope = dossier_.edition > third_dossier_edition;
    page_.element("h2", "Coverage");
    if (names_scope) {
      std::uint64_t all = 0;
      for (const DossierRun& run : dossier_.runs) all += run.faults;
      page_.element("p",
                    "This counts only the runs that are evidence for a claim. In all runs, "
                    "including controls and published bugs, " +
                        counted(all, "fault") + " took effect.");
    }
    page_.open("dl");
    std::vector<std::string> faults, reached, missed;
    faults.reserve(dossier_.faults.size());
    for (const Reached& each : dossier_.faults)
      faults.push_back(each.name + " " + grouped(each.count));
    for (const Reached& each : dossier_.situations) {
      if (each.count > 0) reached.push_back(each.name + " " + grouped(each.count));
      if (each.count == 0) missed.push_back(each.name);
    }
    term(names_scope ? "Faults in the evidence" : "Faults with effect",
         faults.empty() ? "none" : join(faults, ", "));
    term("Situations reached", reached.empty() ? "none" : join(reached, ", "));
    if (!missed.empty()) term("Not reached", join(missed, ", "));
    page_.close();
    if (!is_first_edition()) return;
    page_.element("h3", "Not tested");
    gaps();
  }

  void runs() {
    page_.element("h2", "Runs").open("div", {{"class", "wide"}});
    table({"Run", "Recipe", "Status", "#Nodes", "#Load", "#Operations", "#Faults",
           "Seed, settings and notes"});
    for (const DossierRun& run : dossier_.runs) {
      page_.open("tr").open("td");
      run_link(run.id);
      page_.close().element("td", run.recipe);
      page_.element("td", status_words(to_string(run.status)), {{"class", css_class(run.status)}});
      number(std::to_string(run.nodes));
      number(format_duration(run.load));
      number(grouped(run.operations));
      number(grouped(run.faults));
      page_.open("td").element("code", "seed " + std::to_string(run.seed) + " " + run.settings);
      if (!run.detail.empty()) page_.element("p", run.detail);
      page_.element("div", "Certificate: " + (run.certificate.empty() ? "none" : run.certificate),
                    {{"class", "note"}});
      page_.close().close();
    }
    page_.close().close().close();
  }

  // Leaves the table and its body open. A heading that begins with '#' is that of numbers.
  void table(std::initializer_list<std::string_view> headings) {
    page_.open("table").open("thead").open("tr");
    for (const std::string_view heading : headings) {
      if (heading.starts_with('#')) {
        page_.element("th", heading.substr(1), {{"class", "number"}});
      } else {
        page_.element("th", heading);
      }
    }
    page_.close().close().open("tbody");
  }

  void number(const std::string& text) { page_.element("td", text, {{"class", "number"}}); }
  void term(const std::string& name, const std::string& text) {
    page_.element("dt", name).element("dd", text);
  }

  void list(const std::vector<std::string>& items) {
    if (items.empty()) return;
    page_.open("ul");
    for (const std::string& item : items) page_.element("li", item);
    page_.close();
  }

  void run_link(const std::string& id) {
    const DossierRun& run = *runs_.at(id);
    if (run.has_report) {
      page_.element("a", id, {{"href", relative_link(run.folder + "/report.html")}});
    } else {
      page_.text(id);
    }
  }

  void run_links(const char* label, const std::vector<std::string>& ids) {
    if (ids.empty()) return;
    page_.open("p");
    for (const std::string& id : ids) {
      page_.text(&id == &ids.front() ? label : ", ");
      run_link(id);
    }
    page_.close();
  }

  const Dossier& dossier_;
  const std::string& digest_;
  std::map<std::string, const DossierRun*> runs_{};
  Markup page_{};
};

}  // namespace

std::string dossier_page(const Dossier& dossier, const std::string& digest) {
  return DossierPage(dossier, digest).all();
}

}  // namespace clew
