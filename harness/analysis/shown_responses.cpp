#include "harness/analysis/shown_responses.h"

#include <algorithm>
#include <set>
#include <utility>

#include "harness/store/response_journal.h"
#include "harness/util/text.h"
#include "reports/results/story.h"

namespace clew {

void add_shown_responses(Results& results, const std::filesystem::path& run_folder) try {
  results.responses.clear();
  std::set<std::int64_t> calls;
  // An aborted read leaves out the failed write, whose classification is the likeliest mistake.
  std::set<std::pair<std::string, std::string>> aborted_values;
  for (const Counterexample* shown : counterexamples(results))
    for (const ShownCall& call : shown->calls) {
      calls.insert(call.index);
      if (shown->anomaly == "aborted-read")
        for (const std::string& word : split_by(replace_all(call.text, ":", " "), " "))
          aborted_values.emplace(shown->key, word);
    }
  if (calls.empty()) return;
  read_json_lines(run_folder / response_journal_file, [&](const Value& line) {
    ResponseRecord record;
    JsonFields::decode(line, record);
    const bool is_call = calls.contains(record.op);
    if (!is_call &&
        (record.written.empty() || !aborted_values.contains({record.key, record.written})))
      return;
    results.responses.push_back(
        {.op = record.op,
         .response = record.raw.response,
         .place = record.raw.place,
         .rule = record.raw.rule,
         .key = is_call ? "" : record.key,
         .text = is_call ? "" : record.f + " of " + record.written + ", failed"});
  });
  std::ranges::sort(results.responses, {}, &ShownResponse::op);
} catch (const UsageError& e) {
  results.warnings.push_back("the raw responses are not known: " + std::string(e.what()));
}

}  // namespace clew
