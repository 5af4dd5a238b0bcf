// register: independent registers that are read, written and compared-and-swapped.
//
// Every value is written to a key at most once, so that each read names the
// write it saw: that makes anomalies visible at once and the check near-linear.

#include <algorithm>
#include <array>
#include <memory>
#include <string>
#include <utility>

#include "checkers/directories/by_family.h"
#include "checkers/directories/key_history.h"
#include "checkers/linearizable.h"
#include "checkers/models/cas_register.h"
#include "harness/capabilities/routine_values.h"
#include "harness/error.h"
#include "harness/util/text.h"
#include "workloads/directory_client.h"
#include "workloads/families.h"
#include "workloads/mixed_load.h"
#include "workloads/optional_cas.h"
#include "workloads/reaches_groups.h"
#include "workloads/reads_after_crashes.h"
#include "workloads/register_canaries.h"
#include "workloads/register_load.h"
#include "workloads/with_stats.h"
#include "workloads/workload.h"

namespace clew {
namespace {

class RegisterWorkload final : public Workload,
                               public ReadsAfterCrashes,
                               public ReachesGroups,
                               public TranslatesVerbs,
                               public WritesRoutineValues,
                               public HasOptionalCas,
                               public HasCanaries {
 public:
  static constexpr std::string_view name = "register";
  static constexpr std::string_view summary =
      "clients read, write and compare-and-set independent registers. Each register must be "
      "linearizable";
  static constexpr std::array<OptionSpec, 8> options{{
      {"keys", OptionSpec::Kind::number, "5",
       "the number of keys that clients use at the same time"},
      {"ops-per-key", OptionSpec::Kind::number, "200",
       "replace a key with a new one after this many operations"},
      {"cold-keys", OptionSpec::Kind::number, "150",
       "the number of extra keys that are rarely written, so that no later write hides a lost one"},
      {"largest-value", OptionSpec::Kind::number, "1000000",
       "the size in bytes of the large values that clients occasionally write, if the system "
       "accepts them"},
      {"mix", OptionSpec::Kind::text, "2:2:1", "the ratio of reads to writes to CAS"},
      {"writers", OptionSpec::Kind::number, "4",
       "the number of clients for each node that follow --mix; any further clients only read"},
      {"operations", OptionSpec::Kind::text, "none",
       "further kinds of operation, which use separate keys: all, none, or a list of counters, "
       "sums, lists, deletes, ranges, scans, range-deletes, transactions, leases, overwrites, "
       "invalid-transactions, nested-transactions, expiry, api-checks, old-revisions, queries, "
       "watches, progress, filters, backlog, crowds, compaction, unusual-keys, unusual-values, "
       "empty-ranges, repeated-writes, repeated-values; default: all that the system supports in a "
       "run with the default faults and no --workload, otherwise none"},
      {"patient-writers", OptionSpec::Kind::number, "0",
       "the number of clients for each node that wait the whole --op-timeout for a write. The "
       "others give up once a write takes much longer than usual"},
  }};

  explicit RegisterWorkload(const Options& given)
      : load_({.keys = static_cast<std::size_t>(at_least(1, given, "keys")),
               .ops_per_key = at_least(1, given, "ops-per-key"),
               .mix = parse_mix(given.text("mix")),
               .cold_keys = at_least(0, given, "cold-keys"),
               .writers = at_least(1, given, "writers"),
               .patient_writers =
                   given.has("patient-writers") ? at_least(0, given, "patient-writers") : 0,
               .reaches_groups = true}),
        largest_value_(at_least(1, given, "largest-value")),
        takes_all_(given.has("operations") && given.text("operations") == "all"),
        families_(given.has("operations") ? parse_families(given.text("operations")) : Families()) {
    if (adds_operations(families_)) mixed_.emplace(load_, families_);
    if (families_.contains("deletes")) load_.compare_with_absence();
    if (families_.contains("unusual-values")) load_.use_unusual_values();
  }

  std::vector<Verb> verbs() const override {
    std::vector<Verb> all{{.name = "read", .shows = true},
                          {.name = "write", .changes = true},
                          {.name = "cas", .shows = true, .changes = true}};
    if (uses_directories(families_))
      all.insert(all.end(), {{.name = "get", .shows = true}, {.name = "put", .changes = true}});
    for (const Family& family : families())
      if (families_.contains(family.name))
        all.insert(all.end(), family.verbs.begin(), family.verbs.end());
    return all;
  }
  std::vector<std::string> client_operations() const override {
    std::vector<std::string> all{"read", "write", "cas"};
    // A run narrows `all` to what its system supports.
    for (const Family& family : families())
      if (families_.contains(family.name) && !takes_all_)
        all.insert(all.end(), family.needs.begin(), family.needs.end());
    return all;
  }
  std::unique_ptr<Client> adapt(std::unique_ptr<Client> client) const override {
    if (!uses_directories(families_)) return client;
    return with_directories(std::move(client), families_.contains("unusual-keys"));
  }
  bool allow_large(std::size_t bytes) override {
    load_.allow_large(std::min(bytes, static_cast<std::size_t>(largest_value_)));
    return load_.has_large_values();
  }
  void see_crash() override { load_.see_crash(); }
  void limit_routine_values(std::size_t bytes) override { load_.limit_routine_values(bytes); }
  void leave_out_cas() override {
    load_.leave_out_cas();
    if (mixed_) mixed_->leave_out_cas();
  }
  Gen load() override { return mixed_ ? borrow(*mixed_) : borrow(load_); }

  Canaries* canaries() override {
    const RegisterLoad::Mix& mix = load_.mix();
    if (mix.read == 0 || mix.write == 0) return nullptr;
    if (!canaries_) canaries_.emplace(families_, mix.cas > 0, load_.largest_routine_value());
    return &*canaries_;
  }

  Gen final_reads() override {
    std::vector<Gen> parts;
    parts.push_back(mixed_ ? mixed_->final_reads() : load_.final_reads());
    if (canaries_) parts.push_back(once_each(canaries_->final_reads()));
    return phases(std::move(parts));
  }
  std::vector<Op> reads_of_all_keys() const override {
    return mixed_ ? mixed_->reads_of_all_keys() : load_.reads_of_all_keys();
  }

  std::vector<std::unique_ptr<Checker>> checkers() const override {
    if (families_.empty()) return with_stats(linearizable<CasRegister>(), {"cas"});
    std::set<std::string> conditional;  // A rare operation may never succeed in a short run.
    for (const Verb& verb : verbs())
      if (verb.name != "read" && verb.name != "write") conditional.insert(verb.name);
    auto all = with_stats(linearizable_by_key_name(), std::move(conditional));
    if (uses_directories(families_)) all.push_back(key_history());
    return all;
  }

 private:
  static std::int64_t at_least(int least, const Options& given, std::string_view option) {
    const std::int64_t number = given.number(option);
    if (number < least || number > 1'000'000)
      throw UsageError("--" + std::string(option) + ": must be between " + std::to_string(least) +
                       " and 1000000, not " + std::to_string(number));
    return number;
  }

  static RegisterLoad::Mix parse_mix(const std::string& text) {
    std::array<std::uint64_t, 3> weights{};
    const std::vector<std::string> parts = split_by(text, ":");
    for (std::size_t i = 0; i < weights.size(); ++i) {
      const std::string part = parts.size() == weights.size() ? parts[i] : "";
      if (part.empty() || part.size() > 6 ||
          part.find_first_not_of("0123456789") != std::string::npos)
        throw UsageError("--mix: '" + text + "' is not a read:write:cas, such as 2:2:1");
      weights[i] = std::stoull(part);
    }
    if (weights[0] + weights[1] + weights[2] == 0) throw UsageError("--mix: all weights are 0");
    return {.read = weights[0], .write = weights[1], .cas = weights[2]};
  }

  RegisterLoad load_;
  std::int64_t largest_value_;
  bool takes_all_;
  Families families_;
  std::optional<MixedLoad> mixed_;
  std::optional<RegisterCanaries> canaries_;
};

const Register<Workload, RegisterWorkload> register_workload_registered;

}  // namespace
}  // namespace clew
