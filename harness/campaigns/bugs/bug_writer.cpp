#include "harness/campaigns/bugs/bug_writer.h"

#include "harness/campaigns/bugs/published_bug.h"
#include "harness/cli/images.h"
#include "harness/cli/options/masked_options.h"
#include "harness/cli/options/test_arguments.h"
#include "harness/cli/shell.h"
#include "harness/io/toml_file.h"
#include "harness/util/text.h"
#include "nemesis/schedule/schedule_file.h"
#include "reports/results/causes.h"
#include "reports/results/fingerprint.h"
#include "reports/results/waivers.h"
#include "reports/wording.h"

namespace clew {
namespace {

template <class Texts>
std::string toml_items(const Texts& texts, const char* separator) {
  std::string items;
  for (const std::string& text : texts)
    items += (items.empty() ? "" : separator) + toml_string(text);
  return items;
}

std::set<std::string> symptoms_of(const Results& results) {
  std::set<std::string> names;
  for (const RuledFinding& finding : results.findings)
    if (!finding.waiver) names.insert({finding.anomaly, finding.diagnosis});
  names.erase("");
  return names;
}

}  // namespace

std::string bug_file_text(const TestArguments& test, const RunPlan& plan, const Results& example,
                          const RecordedRate& rate) {
  const auto stored = command_for(test, plan, "-").erase({"seed", "schedule"}).stored_options();
  const auto options = OptionMasker(shell_command(stored)).words(stored, test);
  std::filesystem::path system = test.asked_system();
  if (system.is_absolute()) system = system.filename();
  std::string text =
      "# A regression test: clew reproduce THIS-FILE --fixed\n[bug]\ntitle = " +
      toml_string(plain(identity_of(example).name)) +
      "\nexplanation = " + toml_string("In one run: " + plain(example.sentence, 600)) +
      "\nsystem = " + toml_string(system) + "\noptions = [\n  " + toml_items(options, ",\n  ") +
      ",\n]\nfindings = [" + toml_items(symptoms_of(example), ", ") + "]\n";
  if (const std::vector<std::string> images = images_in(example.environment); !images.empty())
    text += "images = [\n  " + toml_items(images, ",\n  ") + ",\n]\n";
  const std::string faults = (plan.schedule.empty() ? "" : "\n") + schedule_to_toml(plan.schedule);
  if (rate.is_known())
    text +=
        "\n# Measured on new seeds. It holds only for these options and faults.\n[bug.rate]\n"
        "failed = " +
        std::to_string(rate.rate.hits) + "\nruns = " + std::to_string(rate.rate.tries) +
        "\nplan = " + toml_string(parse_bug(text + faults, bug_file_name).plan) + "\n" +
        (rate.faults.empty() ? "" : "faults = [" + toml_items(rate.faults, ", ") + "]\n");
  return text + faults;
}

}  // namespace clew
