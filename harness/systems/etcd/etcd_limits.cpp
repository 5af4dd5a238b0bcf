#include "harness/systems/etcd/etcd_limits.h"

#include <algorithm>
#include <array>

#include "harness/error.h"
#include "harness/node/program_variables.h"
#include "harness/util/text.h"

namespace clew {
namespace {

struct EtcdLimit {
  const char* symbol = "";
  const char* values = "";     // To draw from; an empty one is etcd's own.
  std::int64_t initially = 0;  // See ProgramVariable.
  bool delays_watchers = false;
};

constexpr EtcdLimit wal_segment_limit{"wal.SegmentSizeBytes", "131072,524288", 64'000'000};
constexpr EtcdLimit restore_limit{"mvcc.restoreChunkKeys", "100,37"};
// Most defragmentations keep to one batch, as defragment-crash counts their fsyncs.
constexpr EtcdLimit defragment_limit{"backend.defragLimit", "2000"};
constexpr std::int64_t own_version_batch = 10'000;  // Of both.
constexpr auto etcd_limits = std::to_array<EtcdLimit>({
    wal_segment_limit,
    restore_limit,
    defragment_limit,
    {.symbol = "mvcc.watchBatchMaxRevs", .values = ",,4", .delays_watchers = true},
    {.symbol = "mvcc.maxWatchersPerSync", .values = ",200", .delays_watchers = true},
    {.symbol = "mvcc.chanBufLen", .values = ",,2", .delays_watchers = true},
});

}  // namespace

void EtcdLimits::prepare(const Servers& servers) {
  for (const std::filesystem::path& program : servers.programs())
    for (const EtcdLimit& limit : etcd_limits)
      if (auto why = why_cannot_set(program, {limit.symbol, 1, limit.initially}); !why.empty())
        obstacles_[limit.symbol] = std::move(why);
}

std::vector<ServerSetting> EtcdLimits::settings(const EtcdKnownBugs& avoided) const {
  std::vector<ServerSetting> all;
  for (const EtcdLimit& limit : etcd_limits)
    if (!obstacles_.contains(limit.symbol) && !(limit.delays_watchers && avoided.full_watch_stream))
      all.push_back({.name = limit.symbol,
                     .values = {""},
                     .in_scenarios = split_by(limit.values, ","),
                     .per_node = true});
  return all;
}

std::vector<Untested> EtcdLimits::untested() const {
  std::vector<Untested> gaps;
  for (const auto& [symbol, why] : obstacles_) {
    auto same = std::ranges::find(gaps, why, &Untested::why);
    if (same == gaps.end()) same = gaps.insert(same, {.why = why});
    same->what += (same->what.empty() ? "lower values of " : ", ") + symbol;
  }
  return gaps;
}

void EtcdLimits::apply(const std::vector<std::string>& settings, Command& command) const {
  for (const std::string& setting : settings) {
    const std::string name = setting.substr(0, setting.find('='));
    const auto* limit = std::ranges::find_if(
        etcd_limits, [&](const EtcdLimit& each) { return name == each.symbol; });
    if (limit == etcd_limits.end()) {
      command.argv.push_back(setting);
    } else if (!obstacles_.contains(name)) {  // A replay may use another build.
      command.variables.push_back(parse_variable(name, setting.substr(setting.find('=') + 1)));
      command.variables.back().initially = limit->initially;
      if (command.variables.back().value < 1) throw UsageError(name + " must be at least 1");
    }
  }
}

std::optional<std::int64_t> EtcdLimits::value_of(const std::string& symbol,
                                                 const std::vector<std::string>& settings) const {
  Command command;
  apply(settings, command);
  std::optional<std::int64_t> value;
  for (const ProgramVariable& variable : command.variables)
    if (variable.symbol == symbol) value = variable.value;
  return value;
}

std::size_t EtcdLimits::wal_segment(const std::vector<std::string>& settings) const {
  return static_cast<std::size_t>(
      value_of(wal_segment_limit.symbol, settings).value_or(wal_segment_limit.initially));
}

std::int64_t EtcdLimits::version_batch(const std::vector<std::string>& settings) const {
  return std::max(value_of(restore_limit.symbol, settings).value_or(own_version_batch),
                  value_of(defragment_limit.symbol, settings).value_or(own_version_batch));
}

}  // namespace clew
