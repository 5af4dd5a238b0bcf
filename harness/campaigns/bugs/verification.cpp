#include "harness/campaigns/bugs/verification.h"

#include <algorithm>
#include <array>

#include "harness/util/exit_codes.h"
#include "reports/wording.h"

namespace clew {

Verification::Verification(const RecordedRate& recorded, std::uint64_t runs, Goal goal)
    : unapplied(recorded.faults),
      recorded_(recorded.rate),
      needed_(std::max(runs, recorded.runs_to_verify())),
      goal_(goal) {
  if (recorded_.tries > 0 && recorded_.hits == 0)
    doubt("the old build failed under none of " + counted(recorded_.tries, "new seed") +
          " either; give clew minimize more time on it");
}

// An edit may have turned the failures into runs without a verdict. At the recorded rate, several
// of the needed runs would be.
bool Verification::has_too_many_unknown() const {
  return static_cast<double>(unknown) > recorded_.low() * static_cast<double>(needed_) / 2;
}

bool Verification::wants_run(std::uint64_t under_way) const {
  // One bug can have several symptoms, so the first other failure does not settle it.
  constexpr std::uint64_t most_other_failures = 3;
  if (is_settled() || error_code != 0) return false;
  if (goal_ == Goal::sighting || goal_ == Goal::rate) return runs() + under_way < needed_;
  if (has_too_many_unknown()) return false;
  if (goal_ == Goal::this_bug)
    return other_failures < most_other_failures * needed_ && passed + under_way < needed_;
  return other_failures < most_other_failures && passed + other_failures + under_way < needed_;
}

void Verification::see(std::uint64_t seed, const RunRecord& run, bool shows_bug) {
  if (run.results &&
      (shows_bug || run.outcome == RunOutcome::failed || run.exit_code == exit_gate_failed)) {
    if (!failure || (shows_bug && reproduced == 0)) failure = {seed, *run.results, run.folder};
    ++(shows_bug ? reproduced : other_failures);
  } else if (run.results && run.outcome == RunOutcome::passed) {
    ++passed;
    for (const std::string& name : applied_fault_names(run.results->faults)) unapplied.erase(name);
  } else if (run.outcome != RunOutcome::stopped) {
    ++unknown;
    const std::string which = "seed " + std::to_string(seed);
    last_unknown_ = which + ": " + plain(run.results ? run.results->sentence : run.message, 400);
    if (run.outcome == RunOutcome::overdue)
      doubt("the run with " + which + " " + describe_unfinished(run));
    if (run.outcome == RunOutcome::failed) doubt("the run with " + which + " lost its results");
    if (run.outcome == RunOutcome::not_started && passed == 0) error_code = run.exit_code;
  }
}

std::optional<Nanos> Verification::time_needed() const {
  if (passed == 0 || passed >= needed_ || reproduced > 0 || fails_otherwise()) return std::nullopt;
  return took / static_cast<std::int64_t>(passed) * static_cast<std::int64_t>(needed_);
}

std::string Verification::obstacle() const {
  if (is_interrupt(error_code)) return "interrupted after " + progress();
  if (error_code != 0 || has_too_many_unknown())
    return counted(unknown, "run") + " had no verdict; " + last_unknown_;
  if (!doubt_.empty()) return doubt_;
  if (passed < needed_ && other_failures > passed)
    return counted(other_failures, "run") +
           " failed in another way, which may hide this bug; waive that";
  if (const std::optional<Nanos> time = time_needed()) {
    const auto minutes = std::chrono::ceil<std::chrono::minutes>(*time + *time / 4);
    return "the budget ended after " + progress() + "; all need about --budget " +
           std::to_string(minutes.count()) + "m";
  }
  if (passed < needed_)
    return "the budget ended before the first of " + counted(needed_, "run") + "; raise --budget";
  if (!unapplied.empty())
    return "no run applied the fault '" + plain(*unapplied.begin()) +
           "', which each failure of the old build had";
  return {};
}

Verification::Answer Verification::answer() const {
  if (reproduced > 0) return Answer::still_fails;
  if (fails_otherwise()) return Answer::other_failure;
  return obstacle().empty() ? Answer::not_seen : Answer::cannot_tell;
}

int Verification::exit_code() const {
  if (reproduced > 0 || fails_otherwise()) return 1;
  if (error_code != 0) return error_code;
  return answer() == Answer::not_seen ? 0 : 2;
}

std::string Verification::progress() const {
  return grouped(passed) + " of " + counted(needed_, "run");
}

std::string Verification::sentence() const {
  const std::string of_runs = " of " + counted(runs(), "run") + ": ";
  switch (answer()) {
    case Answer::still_fails:
      return "still fails, in " + grouped(reproduced) + of_runs +
             plain(failure->results.sentence, 400);
    case Answer::other_failure:
      return "fails in another way, in " + grouped(other_failures) + of_runs +
             plain(failure->results.sentence, 400);
    case Answer::cannot_tell: return "cannot tell: " + obstacle();
    case Answer::not_seen: break;
  }
  return "not seen in " + counted(passed, "run") +
         (recorded_.hits == 0 ? ", which shows little: the file has no recorded rate"
                              : ", where the old build failed " + grouped(recorded_.hits) + " of " +
                                    grouped(recorded_.tries)) +
         (other_failures == 0 ? ""
                              : "; " + grouped(other_failures) + " more failed in another way") +
         (unknown == 0 ? "" : "; " + grouped(unknown) + " more had no verdict, " + last_unknown_);
}

Reproduction Verification::reproduction() const {
  return {
      static_cast<int>(runs()), {reproduced, runs() - unknown}, static_cast<int>(other_failures)};
}

Value Verification::to_value() const {
  static constexpr std::array names{"still-fails", "other-failure", "not-seen", "cannot-tell"};
  const auto number = [](std::uint64_t count) { return static_cast<std::int64_t>(count); };
  const std::optional<Nanos> time = time_needed();
  return Value::object(
      {{"answer", names.at(static_cast<std::size_t>(answer()))},
       {"sentence", sentence()},
       {"recorded_failed", number(recorded_.hits)},
       {"recorded_runs", number(recorded_.tries)},
       {"needed", number(needed_)},
       {"passed", number(passed)},
       {"reproduced", number(reproduced)},
       {"other_failures", number(other_failures)},
       {"unknown", number(unknown)},
       {"time_needed_ns", time ? Value(time->count()) : Value()},
       {"folder",
        failure && !failure->folder.empty() ? Value(failure->folder.string()) : Value()}});
}

}  // namespace clew
