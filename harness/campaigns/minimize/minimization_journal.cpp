#include "harness/campaigns/minimize/minimization_journal.h"

#include "harness/campaigns/minimize/stored_plan.h"
#include "harness/error.h"
#include "harness/io/atomic_file.h"
#include "harness/io/json_fields.h"
#include "harness/io/regular_file.h"
#include "harness/io/sha256.h"
#include "harness/util/text.h"

namespace clew {
namespace {

struct SavedMinimization {
  std::string schema = "clew.minimization/1";
  StoredPlan plan{};
  Nanos margin{};
};
void fields(JsonFields& json, SavedMinimization& it) {
  json("schema", it.schema)("plan", it.plan)("margin_ns", it.margin);
}

}  // namespace

MinimizationJournal::MinimizationJournal(const std::filesystem::path& store,
                                         const std::string& batch, const RunInfo& run)
    : file_(store / ".minimizations" /
            (to_hex(sha256(batch + "\n" + run.started + run.repeat_command)) + ".json")) {
  if (std::error_code error; !std::filesystem::exists(file_, error)) return;
  try {
    SavedMinimization saved;
    JsonFields::decode(parse_json(read_regular_file(file_)), saved);
    smallest_.emplace(saved.plan.parse(run.nodes)).margin = saved.margin;
  } catch (const UsageError& error) {
    throw UsageError(file_.string() + ": " + error.what() + "; remove it, or give another --batch");
  }
}

void MinimizationJournal::save(const RunPlan& plan) {
  if (smallest_ && plan.schedule.size() > smallest_->schedule.size()) return;
  smallest_ = plan;
  std::error_code ignored;  // The write reports it.
  std::filesystem::create_directories(file_.parent_path(), ignored);
  write_file_atomically(file_, JsonFields::line(SavedMinimization{.plan = StoredPlan::of(plan),
                                                                  .margin = plan.margin}));
}

}  // namespace clew
