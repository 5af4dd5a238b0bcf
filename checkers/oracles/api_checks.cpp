// Compares the responses of `check-api` with those that its client expected.

#include <map>

#include "checkers/models/arguments.h"
#include "checkers/oracles/excuses.h"
#include "checkers/oracles/scanning_oracle.h"
#include "checkers/oracles/symptoms.h"
#include "harness/records/key_kinds.h"

namespace clew {
namespace {

class ApiCheckScan final : public EventOracleScan {
 public:
  void see(const ClientEvent& event) override {
    const Op& op = event.op;
    if (op.kind != Kind::ok || op.f != "check-api" || kind_of_key(op.key) != KeyKind::directory)
      return;
    if (!op.value.is_list()) bad_value(op, form);
    for (const Value& result : op.value.as_list()) {
      if (!result.is_list() || result.as_list().size() != 3 || !result.as_list()[0].is_text())
        bad_value(op, form);
      const Value::List& parts = result.as_list();
      ++checked_;
      if (parts[1] == Value("sometimes")) {
        see_try(event, parts[0].as_text(), parts[2] == Value(true));
        continue;
      }
      if (parts[1] == parts[2]) continue;
      add_symptom(
          wrong_,
          {.anomaly = "wrong-response",
           .text = parts[0].as_text(),
           .sentence = op.server() + " gave a wrong response for " + parts[0].as_text() + ": " +
                       to_json(parts[2]) + " instead of " + to_json(parts[1]),
           .onset = {.first_symptom = op.time, .node = op.server(), .op = event.invocation.index}});
    }
  }

  bool has_violation() const override { return !wrong_.empty(); }

  std::optional<Verdict> verdict(const History& /*outline*/, const RunEvidence& run) override {
    if (checked_ == 0) return std::nullopt;
    for (const auto& [what, tries] : tries_)
      if (!tries.succeeded && tries.count >= enough_tries)
        add_symptom(wrong_, {.anomaly = "missing-response",
                             .text = what,
                             .sentence = "No node sent " + what + " in any of " +
                                         std::to_string(tries.count) + " tries",
                             .onset = tries.first});
    if (wrong_.empty())
      return Verdict{.reason = std::to_string(checked_) +
                               " responses to rare and invalid requests were right"};
    Verdict finding{.outcome = Outcome::invalid,
                    .reason = wrong_.front().sentence,
                    .anomaly = wrong_.front().anomaly,
                    .onset = wrong_.front().onset};
    finding.symptoms = wrong_;
    return unless_data_was_corrupted(finding, {"wrong-response", "a response was wrong"},
                                     run.faults);
  }

 private:
  static constexpr const char* form = "a list of [what, expected, actual]";
  // One response that is missing may only be late.
  static constexpr std::size_t enough_tries = 12;

  struct Tries {
    std::size_t count = 0;
    bool succeeded = false;
    Onset first{};
  };

  void see_try(const ClientEvent& event, const std::string& what, bool succeeded) {
    Tries& tries = tries_[what];
    if (++tries.count == 1)
      tries.first = {
          .first_symptom = event.op.time, .node = event.op.server(), .op = event.invocation.index};
    tries.succeeded = tries.succeeded || succeeded;
  }

  std::size_t checked_ = 0;
  std::map<std::string, Tries> tries_;
  std::vector<Symptom> wrong_;
};

struct ApiChecksOracle final : EventOracle {
  static constexpr std::string_view name = "api-checks";
  static constexpr std::string_view summary = "rare and invalid requests get the right response";
  static constexpr int rank = 7;

  std::unique_ptr<EventOracleScan> scan_events() const override {
    return std::make_unique<ApiCheckScan>();
  }
  std::string_view headline(const Verdict& invalid) const override {
    return invalid.anomaly == "missing-response" ? "A REQUEST NEVER GETS ITS RESPONSE"
                                                 : "A REQUEST GOT A WRONG RESPONSE";
  }
  bool fails_if_writes_are_lost() const override { return true; }
};

const Register<Oracle, ApiChecksOracle> api_checks_oracle_registered;

}  // namespace
}  // namespace clew
