#include "harness/cli/check/quick_checks.h"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "harness/cli/check/check_file.h"
#include "harness/cli/deliver.h"

namespace clew {
namespace {

constexpr std::size_t inputs_at_once = 256;
constexpr std::uintmax_t small_file_bytes = std::uintmax_t{256} << 10;
constexpr Nanos longest_attempt = std::chrono::milliseconds(400);
constexpr int shortest_share = 8;  // No step of a check gets less of a time limit than 1/8.

}  // namespace

QuickChecks::QuickChecks(const CheckArguments& check, const Voice& voice, std::stop_token stop)
    : check_(check),
      voice_(voice),
      silent_{.json = voice.json, .quiet = true},
      stop_(std::move(stop)),
      pool_(check.check.threads) {}

std::optional<QuickChecks::Checked> QuickChecks::take(std::size_t input) {
  if (check_.inputs.size() == 1 || pool_.threads() == 1 || !check_.model_command.empty())
    return std::nullopt;
  if (input >= first_ + results_.size()) {
    first_ = input;
    results_.assign(std::min(inputs_at_once, check_.inputs.size() - input), std::nullopt);
    pool_.share(results_.size(),
                [&](std::size_t i) { results_[i] = attempt(check_.inputs[first_ + i]); });
  }
  return std::move(results_.at(input - first_));
}

std::optional<QuickChecks::Checked> QuickChecks::attempt(const std::string& path) const try {
  std::error_code error;  // Of a folder or a pipe.
  if (path == "-" || std::filesystem::file_size(path, error) > small_file_bytes || error)
    return std::nullopt;
  CheckArguments check = check_;
  if (check.expect == "promised") check.expect.clear();  // Only a run has a promise.
  Limits& limits = check.check;
  limits.threads = 1;
  limits.time = std::min(limits.time, longest_attempt);
  limits.explaining = std::min(limits.explaining, longest_attempt);
  const Nanos shortest =
      limits.explaining > Nanos{0} ? std::min(limits.time, limits.explaining) : limits.time;
  const Deadline in_time = Clock::now() + shortest / shortest_share;
  std::optional<Checked> found;
  check_file(std::move(check), silent_, path, stop_,
             [&](Results& results, const HistoryReference& /*reference*/) {
               if (results.outcome != Outcome::unknown)
                 found = Checked{results_text(results, {}, voice_), results.exit_code};
               return 0;
             });
  return Clock::now() < in_time && !stop_.stop_requested() ? std::move(found) : std::nullopt;
} catch (const std::exception&) { return std::nullopt; }  // The usual way reports it.

}  // namespace clew
