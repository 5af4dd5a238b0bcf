#include "harness/campaigns/certify/seal.h"
#include "harness/cli/subcommand.h"
#include "harness/io/regular_file.h"
#include "harness/util/memory_guard.h"

namespace clew {
namespace {

class ReportCommand final : public Subcommand {
 public:
  static constexpr std::string_view name = "report";
  static constexpr std::string_view summary = "write a run's reports again from its results.json";
  static constexpr int rank = 8;

  void declare(OptionSet& options) override {
    options.add("run", &run_, "RUN", "a run's folder, or latest").required();
    options.add_store(store_);
    options.add_report_size();
  }

  int run(const Invocation& call) override {
    guard_memory();
    const RunDir dir = RunDir::open(store_, run_);
    guard_input(dir.path().string());
    Results results{};
    try {
      results = results_from_json(read_regular_file(dir.file("results.json")));
    } catch (const UsageError& e) {
      throw UsageError(std::string(e.what()) + "; clew check " + dir.path().string() +
                       " makes it anew");
    }
    return deliver_unless_sealed(results, dir, call.voice);
  }

 private:
  std::string run_{}, store_ = "store";
};

const Register<Subcommand, ReportCommand> report_registered;

}  // namespace
}  // namespace clew
