#include "harness/cli/check/model_command.h"

#include <algorithm>
#include <unordered_map>

#include "checkers/custom/custom_model.h"
#include "harness/cli/check/model_process.h"
#include "harness/util/excerpt.h"

namespace clew {
namespace {

// Nil, which has no members, if it is not JSON.
Value json_or_nil(const std::string& line) try {
  return parse_json(line);
} catch (const UsageError&) { return {}; }

class ModelProtocol {
 public:
  ModelProtocol(const std::string& command, Nanos time_limit)
      : process_(command), time_limit_(time_limit) {}

  // Reads the first line, and returns the initial state.
  CustomState::Ptr start(const History& history, const std::stop_token& stop) {
    constexpr std::chrono::seconds to_start{60};  // It may compile itself first.
    const std::string line = process_.exchange({}, timeout(to_start), {.stop = stop});
    const Value hello = json_or_nil(line);
    const Value *version = hello.find("clew"), *verbs = hello.find("verbs");
    const Value* initial = hello.find("initial");
    if (version == nullptr || *version != Value(1) || initial == nullptr || verbs == nullptr ||
        !verbs->is_list())
      process_.reject(
          "printed '" + excerpt(line) +
          R"('; its first line must be like {"clew":1,"verbs":["read"],"initial":null})");
    const Value::List& known = verbs->as_list();
    for (const Op& op : history.ops())
      if (op.process >= 0 && std::ranges::find(known, Value(op.f)) == known.end())
        process_.reject("has no operation '" + excerpt(op.f) + "', only " +
                        excerpt(to_json(*verbs)));
    return std::make_shared<State>(*this, *initial);
  }

 private:
  using States = std::vector<CustomState::Ptr>;
  static constexpr std::size_t allocations = 128;  // Bytes beside a text.

  class State final : public CustomState {
   public:
    // The program gets back what it sent, so states whose members differ in order stay apart.
    State(ModelProtocol& model, const Value& value) : model_(model), json_(to_json(value)) {
      hash = std::hash<std::string>{}(json_);
      bytes = allocations + json_.size();
    }
    States step(const CustomCall& call, const Budget& budget) const override {
      return model_.step(json_, call, budget);
    }
    bool equals(const CustomState& other) const override {
      return json_ == static_cast<const State&>(other).json_;
    }
    std::string text() const override { return json_; }

   private:
    ModelProtocol& model_;
    std::string json_;
  };

  // A program that hangs should be named before the check runs out of time.
  Nanos timeout(Nanos usual) const {
    return std::clamp<Nanos>(time_limit_ / 2, std::chrono::seconds(1), usual);
  }

  // The engines take the same steps many times, and a round trip is slow.
  States step(const std::string& state, const CustomCall& call, const Budget& budget) {
    constexpr std::size_t most_cached = std::size_t{64} << 20;
    std::string members = "\"state\":" + state + ",\"f\":" + to_json(call.request->f) +
                          ",\"value\":" + to_json(call.request->value) + R"(,"type":")" +
                          std::string(to_string(call.outcome)) + '"';
    if (call.response != nullptr) members += ",\"result\":" + to_json(call.response->value);
    if (const auto found = cache_.find(members); found != cache_.end()) return found->second;
    States next = request(members, budget);
    if (cached_bytes_ > std::min(most_cached, budget.memory_bytes / 4)) {
      cache_.clear();
      cached_bytes_ = 0;
    }
    cached_bytes_ += allocations + members.capacity();
    for (const CustomState::Ptr& each : next) cached_bytes_ += each->bytes;
    cache_.emplace(std::move(members), next);
    return next;
  }

  States request(const std::string& members, const Budget& budget) {
    constexpr std::chrono::seconds to_respond{10};
    const std::string start = "{\"id\":" + std::to_string(++id_) + ",";
    const std::string line =
        process_.exchange(start + members + "}\n", timeout(to_respond), budget);
    const Value response = json_or_nil(line);
    const Value *id = response.find("id"), *states = response.find("states");
    if (id == nullptr || *id != Value(id_) || states == nullptr || !states->is_list())
      process_.reject("printed '" + excerpt(line) + "' instead of " + start + "\"states\":[...]}");
    States next;
    next.reserve(states->as_list().size());
    for (const Value& each : states->as_list())
      next.push_back(std::make_shared<State>(*this, each));
    return next;
  }

  ModelProcess process_;
  Nanos time_limit_;
  std::int64_t id_ = 0;
  std::unordered_map<std::string, States> cache_;
  std::size_t cached_bytes_ = 0;
};

class CommandChecker final : public Checker {
 public:
  CommandChecker(std::string command, FailMeans fail_means)
      : command_(std::move(command)), fail_means_(fail_means) {}

  Verdict check(const History& history, const Limits& limits, std::stop_token stop) const override {
    try {
      ModelProtocol model(command_, limits.time);
      return check_custom_model(history, model.start(history, stop), fail_means_, limits, stop);
    } catch (const BudgetSpent& spent) {
      return {.checker = "linearizable",
              .outcome = Outcome::unknown,
              .cause = Cause::from_code(spent.cause),
              .reason = "The check stopped before the model had started."};
    }
  }

 private:
  std::string command_;
  FailMeans fail_means_;
};

}  // namespace

std::unique_ptr<Checker> linearizable_by_command(std::string command, FailMeans fail_means) {
  return std::make_unique<CommandChecker>(std::move(command), fail_means);
}

}  // namespace clew
