#include <cstdio>

#include "checkers/formats/import.h"
#include "harness/cli/bundle.h"
#include "harness/cli/exported_history.h"
#include "harness/cli/output.h"
#include "harness/cli/subcommand.h"
#include "harness/error.h"
#include "harness/io/input.h"
#include "harness/io/regular_file.h"
#include "harness/store/history_folder.h"
#include "harness/store/store.h"
#include "harness/util/memory_guard.h"
#include "nemesis/executor/journal.h"
#include "reports/files/spreadsheet.h"
#include "reports/files/trace.h"
#include "reports/results/results.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

struct ExportArguments {
  std::string input{}, to = "jsonl", output{}, store = "store", fail_means{}, fields{};
  bool independent = false;
};

ExportedHistory history_of_run(const RunDir& dir, const ImportOptions& options,
                               const std::string& name) {
  std::error_code error;
  int concurrency = 0;
  if (fs::exists(dir.file("run.json"), error))
    concurrency = run_info_from_json(read_regular_file(dir.file("run.json"))).concurrency;
  return ExportedHistory::of_run(dir.file("history.jsonl"), concurrency, options, name);
}

ExportedHistory::Writer trace_writer(const std::optional<RunDir>& run) {
  std::error_code error;
  std::vector<FaultRecord> faults;
  std::vector<LeaderSpan> leaders;
  if (run && fs::exists(run->file("schedule.jsonl"), error))
    faults = read_journal(run->file("schedule.jsonl"));
  if (run && fs::exists(run->file("results.json"), error))
    leaders = results_from_json(read_regular_file(run->file("results.json"))).leaders;
  return [=](const EventStream& paired, const History& outline, const OutputSink& sink) {
    write_chrome_trace(paired, outline, faults, leaders, sink);
  };
}

void write_csv(const EventStream& paired, const History& /*outline*/, const OutputSink& sink) {
  write_operations_csv(paired, sink);
}

int export_bundle(const ExportArguments& arguments, const RunDir& run, const Voice& voice) {
  fs::path output = arguments.output;
  if (output == "-") throw UsageError("--output: a bundle goes into a file, not into '-'");
  if (output.empty()) output = default_bundle_name(run.path());
  write_bundle(run.path(), output);
  if (is_standard_output(output)) return 0;
  const std::string told =
      voice.json ? to_json(Value::object({{"bundle", output.string()}})) : output.string();
  std::printf("%s\n", told.c_str());
  return 0;
}

void refuse_idle_options(const ExportArguments& given, const Invocation& call, bool file) {
  const auto typed = [&](const char* option) { return !call.from_file(option); };
  const bool to_stdout = given.output.empty() || given.output == "-";
  if (call.voice.json && typed("json") && to_stdout &&
      (given.to == "edn" || given.to == "porcupine" || given.to == "csv"))
    throw UsageError("--json: --to " + given.to + " writes no JSON; leave out one of the two");
  if (given.independent && typed("independent") && !file)
    throw UsageError("--independent: applies to history files; a run has its keys already");
  if (!given.fields.empty() && typed("fields") && !file)
    throw UsageError("--fields: applies to Porcupine's operations, not to a run");
  if (!given.fail_means.empty() && typed("fail-means") && given.to == "bundle")
    throw UsageError("--fail-means: a bundle holds the run's files unchanged; leave it out");
}

class ExportCommand final : public Subcommand {
 public:
  static constexpr std::string_view name = "export";
  static constexpr std::string_view summary =
      "export a run's operations for other tools, or pack the run into one file";
  static constexpr int rank = 7;

  void declare(OptionSet& options) override {
    options
        .add("run", &given_.input, "RUN_OR_FILE",
             "a run's folder, latest, or a history; - is standard input")
        .required();
    options
        .add("--to", &given_.to, "FORM",
             "the output format: edn is Jepsen's, chrome is a trace for ui.perfetto.dev, and "
             "bundle is the whole run as a .tar.gz file")
        .one_of({"jsonl", "edn", "porcupine", "chrome", "csv", "bundle"});
    options.add("-o,--output", &given_.output, "FILE",
                "the file to write; default: standard output, or NAME-TIME.tar.gz for a bundle");
    options.add_store(given_.store);
    options.add_import(given_.fail_means, given_.independent, given_.fields);
  }

  int run(const Invocation& call) override {
    guard_memory();
    const auto file = history_file_named(given_.input, given_.store);
    const std::string shown =
        given_.input == "-" ? std::string(standard_input) : file.value_or(given_.input).string();
    refuse_idle_options(given_, call, file.has_value());
    guard_input(shown);
    if (given_.to == "bundle") {
      if (file)
        throw UsageError("--to bundle: packs a run's folder, and " + given_.input + " is not one");
      return export_bundle(given_, RunDir::open(given_.store, given_.input), call.voice);
    }
    const ImportOptions options =
        import_options(given_.fail_means, given_.independent, given_.fields);
    std::optional<RunDir> run;
    if (!file) run = RunDir::open(given_.store, given_.input);
    ExportedHistory history = run ? history_of_run(*run, options, shown)
                                  : ExportedHistory::of_file(*file, options, shown);
    const std::string output = given_.output.empty() ? "-" : given_.output;
    if (given_.to == "chrome") {
      history.write(trace_writer(run), output, call.voice);
    } else if (given_.to == "csv") {
      history.write(write_csv, output, call.voice);
    } else {
      const Format format = given_.to == "edn"     ? Format::edn
                            : given_.to == "jsonl" ? Format::jsonl
                                                   : Format::porcupine;
      history.write(format, output, call.voice);
    }
    return 0;
  }

 private:
  ExportArguments given_{};
};

const Register<Subcommand, ExportCommand> export_registered;

}  // namespace
}  // namespace clew
