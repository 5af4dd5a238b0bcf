#include "harness/cli/options/option_set.h"

#include <CLI/CLI.hpp>
#include <algorithm>

#include "harness/cli/options/quantities.h"
#include "harness/cli/status/progress.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"

namespace clew {

OptionSet& OptionSet::add(const char* flags, Target target, const char* placeholder,
                          const char* help) {
  std::visit(
      [&]<class T>(T* value) {
        last_ = command_.add_option(flags, *value, help);
        if (std::is_integral_v<T> || std::is_same_v<T, std::string>) last_->capture_default_str();
      },
      target);
  last_->type_name(placeholder)->group(group_);
  return *this;
}

OptionSet& OptionSet::flag(const char* flags, bool& target, const char* help) {
  last_ = command_.add_flag(flags, target, help)->group(group_);
  return *this;
}

OptionSet& OptionSet::required() {
  last_->required();
  return *this;
}

OptionSet& OptionSet::repeated() {
  last_->expected(1)->allow_extra_args(false)->take_all();
  return *this;
}

OptionSet& OptionSet::one_of(std::vector<std::string> choices) {
  const std::string described = "{" + join(choices, ",") + "}";
  last_->check(
      [choices = std::move(choices)](const std::string& given) {
        const bool known = std::find(choices.begin(), choices.end(), given) != choices.end();
        return known ? std::string() : unknown_name("value", given, choices);
      },
      described);
  return *this;
}

OptionSet& OptionSet::between(long long low, long long high) {
  const std::string limits = std::to_string(low) + " to " + std::to_string(high);
  last_->check(
      [=](const std::string& given) {
        long long number = 0;
        const bool fits =
            CLI::detail::lexical_cast(given, number) && number >= low && number <= high;
        return fits ? std::string() : "'" + given + "' is not an integer from " + limits;
      },
      limits);
  return *this;
}

OptionSet& OptionSet::excludes(const char* flag) {
  last_->excludes(flag);
  return *this;
}

OptionSet& OptionSet::shown_default(const char* text) {
  last_->default_str(text);
  return *this;
}

void OptionSet::allow_others() { command_.allow_extras(); }
void OptionSet::alias(const char* name) { command_.alias(name); }
void OptionSet::footer(const char* text) { command_.footer(text); }

void OptionSet::add_store(std::string& store) {
  add("--store", &store, "FOLDER", "the folder in which runs are stored");
}

void OptionSet::add_import(std::string& fail_means, bool& independent, std::string& fields) {
  add("--fail-means", &fail_means, "MEANING",
      "what a failed CAS means: absent if it never ran, or observed if it ran and found another "
      "value; default: observed if its error is compare-failed or the input is a console log, "
      "otherwise absent")
      .one_of({"absent", "observed"});
  flag("--independent", independent,
       "treat values as the [key value] tuples of jepsen.independent. If the history has reads, "
       "clew detects this by itself");
  add("--fields", &fields, "MAPPING",
      "what the fields of Porcupine's operations mean, such as Input.Kind=op,Op.0=put. If a file "
      "needs this, clew proposes a mapping");
}

void OptionSet::add_report_size() {
  group("Output");
  add("--report-max-mb", &voice_.report_max_mb, "NUMBER",
      "the size limit of report.html in megabytes. To fit, the report leaves out values, then "
      "logs, then operations; the operations of failing keys go last")
      .between(1, 100'000);
  add_verbose();
}

void OptionSet::add_progress() {
  group("Output");
  add("--progress", &progress_, "STYLE",
      "how progress is shown on stderr: terminal redraws a few lines, lines suits log files, and "
      "json suits programs. auto picks terminal on a terminal outside CI, and otherwise lines")
      .one_of({"auto", "terminal", "lines", "json", "none"});
  add("--progress-interval", &progress_interval_, "DURATION",
      "the time between two progress lines");
  add_verbose();
}

void OptionSet::add_verbose() {
  if (command_.get_option_no_throw("--verbose") != nullptr) return;
  flag("--verbose", voice_.verbose,
       "print more: the proof of a violation, the coverage and the waivers, and during the run "
       "each fault and each new leader");
}

void OptionSet::add_common() {
  group("Output");
  flag("--json", voice_.json, "print JSON instead of text");
  flag("-q,--quiet", voice_.quiet, "print no progress; the same as --progress none");
  add("--color", &colour_, "WHEN",
      "whether to use colour on stdout; auto uses it only on a terminal")
      .one_of({"auto", "always", "never"});
  group("Configuration");
  add("--config", &config_, "FILE",
      "read default options from this TOML file; none reads no file; default: clew.toml, if it "
      "exists");
  flag("--print-config", print_config,
       "print the value of each option and where it comes from, and exit");
}

bool OptionSet::given(const char* flag) const {
  const CLI::Option* option = command_.get_option_no_throw(flag);
  return option != nullptr && option->count() > 0;
}

std::vector<OptionRow> OptionSet::rows() const {
  CommandRow command = row_of(command_);
  command.positionals.insert(command.positionals.end(), command.options.begin(),
                             command.options.end());
  return std::move(command.positionals);
}

Voice OptionSet::voice() const {
  Voice voice = voice_;
  if (colour_ != "auto") voice.colour = colour_ == "always" ? When::always : When::not_at_all;
  voice.progress = Progress::choose(voice.quiet ? "none" : progress_);
  voice.quiet = voice.progress == ProgressStyle::none;
  voice.progress_interval = need_duration("--progress-interval", progress_interval_);
  return voice;
}

}  // namespace clew
