#include "harness/campaigns/bugs/verification_journal.h"

#include <algorithm>
#include <vector>

#include "harness/cli/simulated/input_hashes.h"
#include "harness/io/atomic_file.h"
#include "harness/io/json_fields.h"
#include "harness/io/regular_file.h"
#include "harness/io/sha256.h"
#include "harness/util/text.h"

namespace clew {
namespace {

struct ReadFile {
  std::string path{}, hash{};
};
void fields(JsonFields& json, ReadFile& it) { json("path", it.path)("hash", it.hash); }

struct SavedPasses {
  std::string schema = "clew.verification/1";
  std::uint64_t passed = 0, begun = 0;
  Nanos took{};
  std::vector<std::string> unapplied{};
  std::vector<ReadFile> inputs{};
};
void fields(JsonFields& json, SavedPasses& it) {
  json("schema", it.schema)("passed", it.passed)("begun", it.begun)("took_ns", it.took);
  json("unapplied", it.unapplied)("inputs", it.inputs);
}

}  // namespace

VerificationJournal::VerificationJournal(const std::filesystem::path& store,
                                         const std::string& batch, const std::string& subject)
    : file_(store / ".verifications" / (to_hex(sha256(batch + "\n" + subject)) + ".json")) {}

void VerificationJournal::resume(Verification& verification) {
  if (std::error_code error; !std::filesystem::exists(file_, error)) return;
  SavedPasses saved;
  try {
    JsonFields::decode(parse_json(read_regular_file(file_)), saved);
  } catch (const UsageError& error) {
    throw UsageError(file_.string() + ": " + error.what() + "; remove it, or give another --batch");
  }
  if (!std::ranges::all_of(saved.inputs, [](const auto& it) { return has_hash(it.path, it.hash); }))
    return;
  for (const ReadFile& it : saved.inputs) inputs_[it.path] = it.hash;
  verification.passed = saved.passed;
  verification.begun = saved.begun;
  verification.took = saved.took;
  verification.unapplied = {saved.unapplied.begin(), saved.unapplied.end()};
}

void VerificationJournal::save(const Verification& verification,
                               const std::map<std::string, std::string>& inputs) {
  std::error_code ignored;  // The write reports it.
  // Only passes are kept, so a later try must not go on as if nothing else had happened.
  if (!verification.can_resume()) return void(std::filesystem::remove(file_, ignored));
  inputs_.insert(inputs.begin(), inputs.end());
  SavedPasses saved{.passed = verification.passed,
                    .begun = verification.begun,
                    .took = verification.took,
                    .unapplied = {verification.unapplied.begin(), verification.unapplied.end()}};
  for (const auto& [path, hash] : inputs_) saved.inputs.push_back({path, hash});
  std::filesystem::create_directories(file_.parent_path(), ignored);
  write_file_atomically(file_, JsonFields::line(std::move(saved)));
}

}  // namespace clew
