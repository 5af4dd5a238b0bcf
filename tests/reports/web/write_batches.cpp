// clew_write_batches STORE: three nights of searches and matrices, and two dossiers.

#include <cstdio>
#include <exception>
#include <filesystem>
#include <fstream>

#include "harness/analysis/assemble.h"
#include "reports/certification/dossier.h"
#include "reports/exploration/exploration.h"
#include "reports/reporter.h"
#include "reports/results/batch.h"
#include "tests/support/sample_results.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

void write(const fs::path& file, const std::string& text) {
  fs::create_directories(file.parent_path());
  std::ofstream(file, std::ios::binary) << text;
}

fs::path write_run(const fs::path& folder, const Results& results) {
  write(folder / "results.json", results_to_json(results));
  write(folder / "report.html",
        ReporterRegistry::instance().find("report", "html").make(Options{})->render(results));
  return folder;
}

std::string stamp(int night, int minute) {
  return "2026112" + std::to_string(night) + "T03" + std::to_string(10 + minute) + "00.000Z";
}

// Its waiver covers the counterexample, and with `covers_all` also the key that has none.
Results waived_run(bool covers_all) {
  Results results = samples::invalid();
  results.verdicts.resize(1);
  results.verdicts[0].keys.front().outcome = Outcome::invalid;
  results.known_issues = {{.fingerprint = "*:partition", .reason = "DB-412"}};
  if (covers_all) results.known_issues.push_back({.fingerprint = "*:-", .reason = "DB-412"});
  conclude(results, true);
  return results;
}

SweepGrid sweep_with_failed_cell() {
  SweepGrid grid;
  for (const char* name : {"transfer", "join"}) {
    SweptOperation& operation = grid.operations.emplace_back();
    operation.name = name;
    for (const char* fault : {"kill", "pause", "isolate", "power-loss", "disk-full", "hold"})
      operation.faults.push_back({.fault = fault, .cells = 40, .played = 5});
  }
  grid.operations[1].faults[3].failed = 1;
  return grid;
}

void write_search(const fs::path& store, int night) {
  Exploration search{.system = "etcd",
                     .system_version = "3.7." + std::to_string(night),
                     .workload = "register",
                     .started = stamp(night, 30),
                     .program = "clew",
                     .took = std::chrono::minutes(20),
                     .is_finished = true,
                     .passed = 400};
  const fs::path folder = store / "explore" / search.started;
  const auto add_finding = [&](const std::string& cause, const Results& results) {
    const int number = static_cast<int>(++search.failed);
    search.findings.push_back(
        {.cause = cause,
         .results = results,
         .folder = write_run(store / "etcd-register" / stamp(night, 30 + number), results)});
    write(folder / ("finding-" + std::to_string(number) + ".json"), results_to_json(results));
  };
  if (night >= 2) add_finding("stale-read", samples::invalid());
  if (night == 3) {
    add_finding("panicked: index out of range", samples::many_failing());
    add_finding("<img src=x onerror=alert(1)>", samples::hostile());
    search.sweep = sweep_with_failed_cell();
    search.waived = {{"DB-7", 2}};
  }
  write(folder / "exploration.json", exploration_json(search));
  write(folder / "report.html", exploration_page(search, folder));
}

void write_matrix(const fs::path& store, int night) {
  Batch matrix{.file = "ci/nightly.toml", .started = stamp(night, 0)};
  const auto add_run = [&](const std::string& faults, const Results& results,
                           const std::vector<Failure>& failures) {
    const std::size_t number = ++matrix.planned;
    const fs::path folder = fs::path("etcd-register") / stamp(night, static_cast<int>(number));
    write_run(store / folder, results);
    matrix.runs.push_back({{.exit_code = failures.empty() ? 0 : 1,
                            .folder = "/another/machine" / folder,
                            .results = results},
                           number,
                           1,
                           "etcd register × " + faults,
                           "",
                           0,
                           failures});
  };
  const auto failure = [](const std::string& cause, Novelty novelty, const char* issue = "") {
    return Failure{.fingerprint = "etcd:register:cas-register:" + cause + ":partition",
                   .novelty = novelty,
                   .issue = issue,
                   .cause = cause};
  };
  add_run("kill", samples::valid(), {});
  if (night == 3) {
    add_run("pause", waived_run(true), {failure("stale-read", Novelty::known, "DB-412")});
    add_run("clock", waived_run(false),
            {failure("dirty-read", Novelty::known),
             {"etcd:register:-:dirty-read:kill", Novelty::known}});
    add_run("partition", samples::invalid(), {failure("lost-write", Novelty::fresh)});
    matrix.exit_code = 1;
  }
  std::string lines;
  for (const BatchRun& run : matrix.runs) lines += batch_run_json(run);
  write(store / "test-all" / matrix.started / "batch.jsonl", lines + batch_totals_json(matrix));
}

void write_dossier(const fs::path& store, int night, ClaimStatus durability) {
  const std::string run = "1-of-1/runs/001-power-loss/" + stamp(night, 41);
  const std::string long_name = "go.etcd.io/etcd/server/v3/etcdserver/api/membership/RaftCluster";
  Dossier dossier{
      .batch = "release-" + std::to_string(night),
      .system = "etcd",
      .version = "3.7." + std::to_string(night),
      .shards = {{.name = "1/1", .state = "finished", .started = stamp(night, 40)}},
      .claims = {{.name = "linearizability",
                  .statement = "Every history is linearizable.",
                  .status = ClaimStatus::held,
                  .counts = {{"operations", "operations that were checked", 1'200'000, 10'000}}},
                 {.name = "durability",
                  .statement = "No acknowledged write is lost.",
                  .status = durability,
                  .reasons = {"run 1: a panic in " + long_name},
                  .violations = {"1"}}},
      .runs = {{.id = "1", .recipe = "power-loss", .folder = run, .has_report = true}},
      .bugs = {{.name = "etcd-14370",
                .title = "A single node loses an acknowledged write",
                .link = "https://example.org/etcd-io/etcd/issues/14370",
                .claims = {"durability"},
                .outcome = "reproduced"}},
      .simulated = {"400 simulated runs."},
      .sweep = sweep_with_failed_cell()};
  if (durability == ClaimStatus::waived)
    dossier.waivers = {{{"etcd:register:cas-register:lost-write:*", "accepted in DB-9"}, {"1"}}};
  const fs::path folder = store / "test-all" / dossier.batch;
  write_run(folder / run, samples::invalid());
  write(folder / "1-of-1/campaign.json",
        R"({"schema":"clew.campaign/1","subject":{"system":"etcd"},"started":")" +
            stamp(night, 40) + "\"}");
  write(folder / "certification.json", dossier_json(dossier));
  write(folder / "certification.html", dossier_page(dossier, std::string(64, 'a')));
}

}  // namespace
}  // namespace clew

int main(int argc, char** argv) {
  if (argc != 2) {
    std::fprintf(stderr, "usage: clew_write_batches STORE\n");
    return 254;
  }
  try {
    for (int night = 1; night <= 3; ++night) {
      clew::write_search(argv[1], night);
      clew::write_matrix(argv[1], night);
    }
    clew::write_dossier(argv[1], 1, clew::ClaimStatus::violated);
    clew::write_dossier(argv[1], 2, clew::ClaimStatus::waived);
  } catch (const std::exception& e) {
    std::fprintf(stderr, "%s\n", e.what());
    return 255;
  }
  return 0;
}
