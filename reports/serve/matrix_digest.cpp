#include <algorithm>
#include <charconv>
#include <map>

#include "harness/util/exit_codes.h"
#include "harness/util/text.h"
#include "reports/files/batch_line.h"
#include "reports/serve/batch_digest.h"
#include "reports/serve/json_members.h"
#include "reports/wording.h"

namespace clew {
namespace {

// What one folder says.
struct MatrixPart {
  std::vector<BatchRun> runs{};  // Their results have only the sentence.
  Value about{};                 // Its totals, or until it has ended its plan.
  bool has_ended = false;
};

MatrixPart read_matrix_part(const MatrixFiles& files) {
  MatrixPart part{.about = files.plan.empty() ? Value() : parse_json(files.plan)};
  for (const std::string& line : split_by(files.lines, "\n")) {
    if (line.empty()) continue;
    Value told = parse_json(line);
    if (const std::string schema = json_members::text(told, "schema"); schema == "clew.batch/1") {
      part.about = std::move(told);
      part.has_ended = true;
    } else if (schema == "clew.batch-run/1") {
      BatchRun& run = part.runs.emplace_back(batch_run_of_line(parse_json(line)));
      if (told.find("verdict") != nullptr)
        run.results.emplace().sentence = json_members::text(told, "sentence");
    }
  }
  return part;
}

Headline headline_by_exit_code(int exit_code) {
  if (exit_code == exit_valid) return {Standing::pass, "PASSED"};
  if (exit_code == exit_violation) return {Standing::violation, "VIOLATION"};
  return headline(nullptr, exit_code);
}

// "stale-read in etcd register", of the fingerprint "etcd:register:cas-register:stale-read:kill".
std::string failure_title(const Failure& failure) {
  const std::vector<std::string> parts = split_by(failure.fingerprint, ":");
  if (parts.size() < 4) return failure.fingerprint;
  return (failure.cause.empty() ? parts[3] : failure.cause) + " in " + parts[0] + " " + parts[1];
}

std::vector<ListedFinding> findings_of_run(const BatchRun& run) {
  const RunPlace place = RunPlace::of(run.folder);
  if (!run.results) {
    const std::string title = "no results of " + run.title;
    return {{.title = title, .sentence = run.message, .cause = title, .runs = 1, .run = place}};
  }
  std::vector<ListedFinding> findings;
  for (const Failure& failure : grouped_by_cause(run.failures))
    findings.push_back(
        {.title = failure_title(failure),
         .sentence = failure.excused() ? failure.issue : run.title + ": " + run.results->sentence,
         .cause = failure_title(failure),
         .novelty = failure.novelty,
         .is_waived = failure.excused(),
         .runs = 1,
         .run = place});
  return findings;
}

void add_matrix_run(BatchDigest& matrix, const BatchRun& run) {
  std::vector<std::string> failures;
  for (ListedFinding& finding : findings_of_run(run)) {
    std::string label = finding.sentence;
    if (finding.novelty)
      label = std::string(finding.is_waived ? "waived" : to_string(*finding.novelty)) + ": " +
              finding.title;
    if (std::ranges::count(failures, label) > 0) continue;  // The same under other faults.
    failures.push_back(std::move(label));
    const auto same = std::ranges::find_if(matrix.findings, [&](const ListedFinding& it) {
      return it.title == finding.title && it.novelty == finding.novelty &&
             it.is_waived == finding.is_waived;
    });
    if (same == matrix.findings.end())
      matrix.findings.push_back(std::move(finding));
    else
      ++same->runs;
  }
  matrix.rows.push_back({.number = run.number,
                         .plan = run.title,
                         .seed = run.seed,
                         .above = run.excused() ? Headline{Standing::pass, "KNOWN ISSUES ONLY"}
                                                : headline_by_exit_code(run.exit_code),
                         .failures = join(failures, "; "),
                         .run = RunPlace::of(run.folder)});
}

// The shards, unless clew collect has seen all their runs.
std::vector<MatrixPart> fullest_parts(const MatrixFiles& whole,
                                      const std::vector<MatrixFiles>& shards) {
  std::vector<MatrixPart> parts;
  std::size_t runs = 0;
  for (const MatrixFiles& shard : shards) {
    parts.push_back(read_matrix_part(shard));
    for (const BatchRun& run : parts.back().runs) runs += is_interrupt(run.exit_code) ? 0U : 1U;
  }
  MatrixPart all = read_matrix_part(whole);
  if (parts.empty() || (all.has_ended && all.runs.size() >= runs)) return {std::move(all)};
  return parts;
}

// The 5 of "2/5".
std::size_t shard_count_of(const MatrixPart& part) {
  const std::string shard = json_members::text(part.about, "shard");
  std::size_t count = 1;
  if (const std::size_t slash = shard.find('/'); slash != shard.npos)
    std::from_chars(shard.data() + slash + 1, shard.data() + shard.size(), count);
  return count;
}

// `worst` may be of the matrix itself, such as a budget that left a plan out.
void judge_matrix(BatchDigest& matrix, Standing worst, bool is_complete) {
  std::map<std::pair<Standing, std::string>, std::uint64_t> ends;
  std::uint64_t failed = 0;
  for (const MatrixRow& row : matrix.rows) {
    ++ends[{row.above.stands, row.above.words}];
    worst = std::min(worst, row.above.stands);
    failed += row.above.stands == Standing::pass ? 0U : 1U;
  }
  std::vector<std::string> parts;
  parts.reserve(ends.size());
  for (const auto& [end, count] : ends) parts.push_back(grouped(count) + " " + end.second);
  matrix.sentence =
      counted(matrix.runs, "run") + (parts.empty() ? "" : ": ") + join(parts, ", ") + ".";
  const std::string all = grouped(matrix.runs) + (matrix.runs == 1 ? " RUN" : " RUNS");
  if (failed > 0)
    matrix.above = {worst, grouped(failed) + " OF " + all + " DID NOT PASS"};
  else if (worst != Standing::pass || !is_complete)
    matrix.above = {std::min(worst, Standing::unknown), "NOT FINISHED"};
  else
    matrix.above = {worst, matrix.findings.empty() ? all + " PASSED" : "KNOWN ISSUES ONLY"};
}

}  // namespace

BatchDigest matrix_digest(const MatrixFiles& whole, const std::vector<MatrixFiles>& shards) {
  const std::vector<MatrixPart> parts = fullest_parts(whole, shards);
  BatchDigest out;
  Standing worst = Standing::pass;
  std::size_t shard_count = 1;
  for (const MatrixPart& part : parts) {
    for (const BatchRun& run : part.runs) add_matrix_run(out, run);
    if (const std::string file = json_members::text(part.about, "file"); !file.empty())
      out.title = std::filesystem::path(file).filename();
    if (const std::string started = json_members::text(part.about, "started"); !started.empty())
      out.started = out.started.empty() ? started : std::min(out.started, started);
    for (const Value& warning : json_members::list(part.about, "warnings"))
      if (warning.is_text()) out.notes.push_back(warning.as_text());
    const auto exit_code = static_cast<int>(json_members::count(part.about, "exit"));
    worst = std::min(worst, headline_by_exit_code(exit_code).stands);
    shard_count = std::max(shard_count, shard_count_of(part));
  }
  out.series = out.title;
  out.runs = out.rows.size();
  std::ranges::sort(out.rows, {}, &MatrixRow::number);
  const bool has_ended = std::ranges::all_of(parts, &MatrixPart::has_ended);
  if (!has_ended) out.notes.emplace_back("It is still running, or was killed.");
  if (parts.size() < shard_count)
    out.notes.push_back("This store has " + grouped(parts.size()) + " of its " +
                        counted(shard_count, "shard") + ".");
  judge_matrix(out, worst, has_ended && parts.size() >= shard_count);
  return out;
}

}  // namespace clew
