#include <algorithm>
#include <optional>
#include <stdexcept>

#include "harness/error.h"
#include "harness/io/json_fields.h"
#include "harness/io/regular_file.h"
#include "harness/value.h"
#include "reports/files/batch_line.h"
#include "reports/files/junit_suite.h"
#include "reports/files/markdown_text.h"
#include "reports/html/markup.h"
#include "reports/reporter.h"
#include "reports/results/batch.h"
#include "reports/results/story.h"
#include "reports/results/tolerated.h"
#include "reports/wording.h"

namespace clew {
namespace {

constexpr std::size_t most_rows = 300;

Value count(std::uint64_t number) { return static_cast<std::int64_t>(number); }

// nil where there is none.
const Value& member(const Value& object, const char* name) {
  static const Value nil;
  const Value* found = object.find(name);
  return found == nullptr ? nil : *found;
}

Value failures_of(const BatchRun& run) {
  Value::List list;
  for (const Failure& failure : run.failures)
    list.push_back(
        Value::object({{"fingerprint", failure.fingerprint},
                       {"novelty", std::string(to_string(failure.novelty))},
                       {"known_issue", failure.issue.empty() ? Value() : Value(failure.issue)},
                       {"expired", failure.expired},
                       {"cause", failure.cause.empty() ? Value() : Value(failure.cause)}}));
  return list;
}

Value reproduction_of(const BatchRun& run) {
  if (!run.reproduction) return {};
  const Reproduction& again = *run.reproduction;
  return Value::object({{"runs", again.runs},
                        {"decided", count(again.same.tries)},
                        {"same", count(again.same.hits)},
                        {"otherwise", again.otherwise},
                        {"low", again.same.low()},
                        {"high", again.same.high()}});
}

// Why the failures of an excused run do not count.
std::string excuse_of(const BatchRun& run) {
  std::string out;
  if (!run.excused()) return out;
  for (const Failure& failure : run.failures)
    if (out.find(failure.issue) == std::string::npos)
      out += (out.empty() ? "known issue: " : ", ") + failure.issue;
  return out;
}

std::string row(const BatchRun& run) {
  std::string failures;
  for (const Failure& failure : grouped_by_cause(run.failures)) {
    if (failures.size() > 600) continue;
    failures += (failures.empty() ? "" : "<br>") + std::string(to_string(failure.novelty)) + " " +
                literal(failure.fingerprint, 200);
    if (failure.excused()) failures += " (known issue: " + literal(failure.issue, 100) + ")";
    if (failure.expired) failures += " (known issue expired: " + literal(failure.issue, 100) + ")";
  }
  if (run.reproduction) failures += "<br>again in " + rate_text(run.reproduction->same);
  return "| " + std::to_string(run.number) + " | " + literal(run.title) + " | " +
         std::to_string(run.seed) + " | " + headline(run).words + " | " +
         std::to_string(run.exit_code) + " | " + failures + " |\n";
}

bool worth_telling(const BatchRun& run) { return run.counted_exit_code() != 0; }

}  // namespace

Value batch_run_value(const BatchRun& run) {
  Value::Object object{{"schema", "clew.batch-run/1"},
                       {"number", count(run.number)},
                       {"repetition", run.repetition},
                       {"job", run.job},
                       {"title", run.title},
                       {"seed", std::to_string(run.seed)},
                       {"exit", run.exit_code},
                       {"counted_exit", run.counted_exit_code()},
                       {"folder", run.folder.string()},
                       {"trouble", run.message.empty() ? Value() : Value(run.message)},
                       {"failures", failures_of(run)},
                       {"reproduction", reproduction_of(run)}};
  if (run.results) {
    object.emplace_back("verdict", std::string(to_string(run.results->outcome)));
    object.emplace_back("sentence", run.results->sentence);
    object.emplace_back("ops", count(run.results->ops.total()));
    object.emplace_back("repeat", run.results->repeat_command);
  }
  return Value::object(std::move(object));
}

std::string batch_run_json(const BatchRun& run) {
  Value::Object members = batch_run_value(run).as_object();
  const Value stamp = JsonFields::encode(run.stamp);
  members.insert(members.end(), stamp.as_object().begin(), stamp.as_object().end());
  return to_json(Value::object(std::move(members))) + "\n";
}

namespace {

std::optional<Results> results_of(BatchRun& run, const std::filesystem::path& store) {
  const std::filesystem::path folder = run.folder;
  std::error_code error;
  for (const std::filesystem::path& place :
       {folder, store / folder.parent_path().filename() / folder.filename()}) {
    if (run.folder.empty() || !std::filesystem::exists(place / "results.json", error)) continue;
    run.folder = place;
    return results_from_json(read_regular_file(place / "results.json"));
  }
  return std::nullopt;
}

Novelty novelty_of(const std::string& name) {
  for (const Novelty novelty : {Novelty::known, Novelty::returned})
    if (name == to_string(novelty)) return novelty;
  return Novelty::fresh;
}

Failure failure_in(const Value& told) {
  const Value& issue = member(told, "known_issue");
  const Value& cause = member(told, "cause");
  return {.fingerprint = member(told, "fingerprint").as_text(),
          .novelty = novelty_of(member(told, "novelty").as_text()),
          .issue = issue.is_nil() ? "" : issue.as_text(),
          .expired = member(told, "expired").as_bool(),
          .cause = cause.is_nil() ? "" : cause.as_text()};
}

Reproduction reproduction_in(const Value& told) {
  const auto number = [&](const char* name) { return member(told, name).as_int(); };
  return {.runs = static_cast<int>(number("runs")),
          .same = {.hits = static_cast<std::uint64_t>(number("same")),
                   .tries = static_cast<std::uint64_t>(number("decided"))},
          .otherwise = static_cast<int>(number("otherwise"))};
}

}  // namespace

BatchRun batch_run_of_line(const Value& told) {
  BatchRun run;
  try {
    run.number = static_cast<std::size_t>(member(told, "number").as_int());
    run.repetition = static_cast<int>(member(told, "repetition").as_int());
    run.job = member(told, "job").as_text();
    run.title = member(told, "title").as_text();
    run.seed = std::stoull(member(told, "seed").as_text());
    run.exit_code = static_cast<int>(member(told, "exit").as_int());
    run.folder = member(told, "folder").as_text();
    if (const Value& trouble = member(told, "trouble"); !trouble.is_nil())
      run.message = trouble.as_text();
    for (const Value& failure : member(told, "failures").as_list())
      run.failures.push_back(failure_in(failure));
    if (const Value& again = member(told, "reproduction"); !again.is_nil())
      run.reproduction = reproduction_in(again);
    JsonFields::decode(told, run.stamp);
  } catch (const std::exception&) {
    throw UsageError("a line that clew did not write: " + to_json(told).substr(0, 100));
  }
  return run;
}

BatchRun batch_run_from_json(const Value& line, const std::filesystem::path& store) {
  BatchRun run = batch_run_of_line(line);
  try {
    run.results = results_of(run, store);
  } catch (const UsageError& e) { run.message = e.what(); }
  if (!run.results && run.message.empty())
    run.message = "its results are not there: " + run.folder.string();
  return run;
}

std::string batch_totals_json(const Batch& batch) {
  const auto with = [&](int code) {
    return count(static_cast<std::uint64_t>(
        std::count_if(batch.runs.begin(), batch.runs.end(),
                      [&](const BatchRun& run) { return run.exit_code == code; })));
  };
  Value::List warnings;
  for (const std::string& warning : batch.warnings) warnings.emplace_back(warning);
  const auto excused = std::count_if(batch.runs.begin(), batch.runs.end(),
                                     [](const BatchRun& run) { return run.excused(); });
  return to_json(Value::object({{"schema", "clew.batch/1"},
                                {"batch", batch.name.empty() ? Value() : Value(batch.name)},
                                {"file", batch.file},
                                {"shard", batch.shard.empty() ? Value() : Value(batch.shard)},
                                {"started", batch.started},
                                {"seed", std::to_string(batch.seed)},
                                {"planned", count(batch.planned)},
                                {"runs", count(batch.runs.size())},
                                {"valid", with(0)},
                                {"violations", with(1)},
                                {"unknown", with(2)},
                                {"gates", with(3)},
                                {"environment", with(4)},
                                {"excused", std::int64_t{excused}},
                                {"warnings", std::move(warnings)},
                                {"tolerated", tolerated_value(tolerated_in(batch))},
                                {"exit", batch.exit_code}})) +
         "\n";
}

std::string batch_junit(const Batch& batch) {
  Markup xml;
  xml.raw("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n").open("testsuites").raw("\n");
  for (const BatchRun& run : batch.runs)
    // GitLab drops a second test of the same name.
    write_suite(
        xml, {.name = run.title + (run.repetition > 1 ? " #" + std::to_string(run.repetition) : ""),
              .exit_code = run.exit_code,
              .results = run.results ? &*run.results : nullptr,
              .trouble = run.message,
              .excuse = excuse_of(run),
              .attachment = run.results ? run.folder.string() + "/report.html" : ""});
  xml.close().raw("\n");
  return xml.take();
}

std::string batch_markdown(const Batch& batch) {
  std::string out =
      (batch.file.empty() ? "## clew test" : "## clew test-all " + literal(batch.file)) + "\n\n" +
      literal(batch_totals_text(batch), 1000) + "\n\n";
  for (const std::string& warning : batch.warnings)
    if (out.size() < 8000) out += "- Warning: " + literal(warning) + "\n";
  for (const std::string& line : tolerated_lines(tolerated_in(batch), 20))
    out += "- Tolerated " + literal(line, 500) + "\n";
  // The worst first: what wants somebody's eyes.
  std::vector<const BatchRun*> order;
  for (const BatchRun& run : batch.runs) order.push_back(&run);
  std::stable_sort(order.begin(), order.end(), [](const BatchRun* a, const BatchRun* b) {
    return std::pair(!worth_telling(*a), headline(*a).stands) <
           std::pair(!worth_telling(*b), headline(*b).stands);
  });
  out += "\n| run | plan | seed | verdict | exit | failures |\n|--:|---|--:|---|--:|---|\n";
  std::size_t rows = 0;
  for (const BatchRun* run : order) {
    const std::string text = row(*run);
    if (rows == most_rows || out.size() + text.size() > most_markdown / 2) break;
    out += text;
    ++rows;
  }
  out += "\n";
  if (rows < order.size())
    out += grouped(order.size() - rows) + " more runs are in batch.jsonl.\n\n";
  for (const BatchRun* run : order) {
    if (!worth_telling(*run)) break;
    const std::string text = "### Run " + std::to_string(run->number) + ": " + literal(run->title) +
                             "\n\n" +
                             (run->results ? fenced(text_summary(*run->results, {}, false, true))
                                           : literal(run->message, 2000) + "\n") +
                             "\n";
    if (out.size() + text.size() + 100 > most_markdown) {
      out += "Other failures are too long for this summary; see each run's report.html.\n";
      break;
    }
    out += text;
  }
  return out;
}

}  // namespace clew
