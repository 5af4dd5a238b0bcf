// A few operations of each workload that a search would draw.

#include <map>
#include <memory>
#include <variant>

#include "harness/defaults.h"
#include "harness/doctor/stages.h"
#include "harness/util/text.h"
#include "workloads/fit.h"

namespace clew::doctor {
namespace {

constexpr int operations_of_a_workload = 40;

// Gives a workload keys of its own, which no other has filled with values of another type.
class TrialClient final : public Client {
 public:
  TrialClient(Caller& caller, std::string prefix) : caller_(caller), prefix_(std::move(prefix)) {}

  Completion invoke(const Op& op, Deadline deadline) override {
    Op own = op;
    if (!own.key.empty()) own.key.insert(0, prefix_);
    return caller_.invoke(own, deadline);
  }

 private:
  Caller& caller_;
  const std::string prefix_;
};

// The last exchange of a type of operation that has never worked; nothing if all have.
std::optional<Exchange> try_workload(Checkup& checkup, Workload& workload) {
  Caller& caller = checkup.caller(checkup.writer);
  const auto client =
      workload.adapt(std::make_unique<TrialClient>(caller, checkup.fresh_key() + "-"));
  Rng rng(1);
  Context context{.node = checkup.writer.name, .rng = rng};
  std::map<std::string, std::optional<Exchange>> failures;  // By operation.
  const auto play = [&](const Gen& generator) {
    for (int i = 0; generator && i < operations_of_a_workload; ++i) {
      const Next next = generator->next(context);
      if (const Wait* wait = std::get_if<Wait>(&next)) context.now = wait->until;
      const Op* op = std::get_if<Op>(&next);
      if (op == nullptr) continue;
      const Completion done = client->invoke(*op, Clock::now() + request_timeout);
      Op completion = *op;
      std::tie(completion.kind, completion.error) = std::tie(done.kind, done.error);
      if (done.kind == Kind::ok) completion.value = done.value;
      generator->update(*op, completion);
      if (done.kind == Kind::ok || done.error == compare_failed) {
        failures[op->f].reset();
      } else {
        failures.try_emplace(op->f, caller.last());
      }
      if (done.kind == Kind::info) return;  // It may have waited for its whole timeout.
    }
  };
  play(workload.setup());
  play(workload.load());
  for (auto& [name, failure] : failures)
    if (failure) return failure;
  return std::nullopt;
}

}  // namespace

void check_workloads(Checkup& checkup) {
  if (checkup.is_existing() || !checkup.file.leader || checkup.system.promise(true).weaker())
    return;
  std::vector<std::string> names = drawn_workloads(checkup.system);
  std::erase(names, "register");  // The trial of the tables stands for it.
  for (const std::string& name : names) {
    const auto& entry = WorkloadRegistry::instance().find("workload", name);
    std::optional<Exchange> failure;
    // A leader may change at any time, so a failure counts only if it repeats.
    eventually(settling_time, [&] {
      if (failure && checkup.has_registers()) checkup.find_writer();
      return !(failure = try_workload(checkup, *entry.make(defaults_of(entry.options))));
    });
    checkup.need_running();
    if (!failure) continue;
    Line line =
        checkup.wrong("workloads", "client." + failure->op.f,
                      "a search draws " + name + ", whose " + failure->op.f + " does not succeed");
    line.evidence = {failure->text()};
    return checkup.report(std::move(line));
  }
  if (!names.empty())
    checkup.works("workloads", "client",
                  "these workloads, which a search also runs, work too: " + join(names, ", "));
}

}  // namespace clew::doctor
