#include "harness/campaigns/bugs/repetition.h"

namespace clew {

void repeat(RunLoop& loop, const Repetition& how, Verification& verification) {
  const Deadline start = Clock::now() - verification.took;
  std::stop_source done;
  const std::stop_callback stopped(loop.stop(), [&] { done.request_stop(); });
  std::uint64_t under_way = 0;
  const auto learn = [&](std::uint64_t number, const RunRecord& run) {
    --under_way;
    verification.see(how.seed_of(number), run, run.results && how.shows_bug(*run.results));
    verification.took = Clock::now() - start;
    if (how.on_run) how.on_run(run);
    if (verification.is_settled()) done.request_stop();
  };
  const auto planner = [&]() -> std::optional<RunLoop::Turn> {
    if (!verification.wants_run(under_way) || done.stop_requested()) return std::nullopt;
    const std::uint64_t number = verification.begun++;
    ++under_way;
    return RunLoop::Turn{[&, number] { return how.run(number, done.get_token()); },
                         std::bind_front(learn, number)};
  };
  loop.run(how.limits, planner, how.on_tick);
  if (loop.interrupt() != 0) verification.error_code = loop.interrupt();
}

}  // namespace clew
