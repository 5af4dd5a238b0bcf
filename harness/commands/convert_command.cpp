#include "checkers/formats/import.h"
#include "harness/cli/exported_history.h"
#include "harness/cli/subcommand.h"
#include "harness/error.h"
#include "harness/io/input.h"
#include "harness/store/compressed_run.h"
#include "harness/store/history_folder.h"
#include "harness/util/memory_guard.h"

namespace clew {
namespace {

Format format_named(const std::string& name) {
  for (const Format format : {Format::edn, Format::porcupine, Format::jepsen_log, Format::plume})
    if (to_string(format) == name) return format;
  return Format::jsonl;
}

std::string file_to_convert(const std::filesystem::path& input) {
  std::error_code error;
  if (input == "-") return input;
  if (!std::filesystem::is_directory(input, error))
    return history_file_named(input, {}).value_or(input);
  if (std::filesystem::exists(input / recording_archive, error))
    return open_run_folder(input) / "history.jsonl";
  if (std::filesystem::exists(input / "history.jsonl", error)) return input / "history.jsonl";
  return foreign_history_in(input).value_or(input);
}

class ConvertCommand final : public Subcommand {
 public:
  static constexpr std::string_view name = "convert";
  static constexpr std::string_view summary = "convert a history to another format";
  static constexpr int rank = 6;

  void declare(OptionSet& options) override {
    options
        .add("input", &input_, "FILE",
             "a history, plain or gzipped, or its folder; - is standard input")
        .required();
    options.add("-o,--output", &output_, "FILE", "the file to write; - is standard output");
    options.add("--from", &from_, "FORMAT", "the input format; default: detected from the contents")
        .one_of({"jsonl", "edn", "porcupine", "jepsen-log", "plume"});
    options.add("--to", &to_, "FORMAT", "the output format").one_of({"jsonl", "edn", "porcupine"});
    options.add_import(fail_means_, independent_, fields_);
  }

  int run(const Invocation& call) override {
    guard_memory();
    const Format to = format_named(to_);
    ImportOptions options = import_options(fail_means_, independent_, fields_);
    if (!from_.empty()) options.format = format_named(from_);
    if (call.voice.json && !call.from_file("json") && to != Format::jsonl && output_ == "-")
      throw UsageError("--json: --to " + to_ + " writes no JSON; leave out one of the two");
    const std::string input = file_to_convert(input_);
    const std::string shown = input == "-" ? std::string(standard_input) : input;
    guard_input(shown);
    ExportedHistory history = ExportedHistory::of_file(input, options, shown);
    if (to == Format::jsonl) history.restore_clients();
    history.write(to, output_, call.voice);
    return 0;
  }

 private:
  std::string input_{}, output_ = "-", from_{}, to_ = "jsonl", fail_means_{}, fields_{};
  bool independent_ = false;
};

const Register<Subcommand, ConvertCommand> convert_registered;

}  // namespace
}  // namespace clew
