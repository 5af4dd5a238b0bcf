#include "reports/results/node_logs.h"

#include <algorithm>
#include <array>
#include <fstream>
#include <limits>
#include <optional>

#include "harness/error.h"
#include "harness/fault_effects.h"
#include "harness/io/activity_file.h"
#include "harness/records/masking.h"
#include "reports/results/defects.h"
#include "reports/results/log_dates.h"
#include "reports/wording.h"

namespace clew {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr Nanos margin = seconds(5);
constexpr std::size_t most_characters = 400;
// Dating a line takes microseconds, so in a longer log only the lines of interest are dated.
constexpr std::uintmax_t long_log_bytes = 4U << 20U;
constexpr std::uintmax_t log_block_bytes = 256U << 10U;

struct Written {
  std::optional<Nanos> date{};
  std::string level{}, text{};
};

// One JSON object a line, as etcd and many others write: level, ts, msg and the rest.
std::optional<Written> structured(const std::string& line, Nanos zero) {
  if (line.empty() || line.front() != '{') return std::nullopt;
  Value value;
  try {
    value = parse_json(line);
  } catch (const UsageError&) { return std::nullopt; }
  if (!value.is_object()) return std::nullopt;
  Written out;
  std::string rest;
  for (const auto& [name, member] : value.as_object()) {
    const bool text = member.is_text();
    if (text && (name == "ts" || name == "time" || name == "timestamp")) {
      out.date = date_in(member.as_text(), zero);
    } else if (text && name == "level") {
      out.level = plain(member.as_text(), 10);
    } else if (text && (name == "msg" || name == "message")) {
      out.text = member.as_text();
    } else if (name != "caller" && name != "logger") {
      rest += " " + name + "=" + (text ? member.as_text() : to_json(member));
    }
  }
  out.text = plain(out.text + rest, most_characters);
  return out;
}

// "[WRN]", "[Warning]", " ERROR " near the start of a line.
std::string level_in(std::string_view line) {
  static constexpr std::array<std::pair<std::string_view, std::string_view>, 11> marks{
      {{"[INF", "info"},
       {"[Note]", "info"},
       {" INFO ", "info"},
       {"[WRN]", "warn"},
       {"[Warning]", "warn"},
       {"WARN", "warn"},
       {"[ERR", "error"},
       {" ERROR ", "error"},
       {" ERROR:", "error"},
       {" FATAL:", "fatal"},
       {"[FTL]", "fatal"}}};
  for (const auto& [mark, level] : marks)
    if (line.substr(0, 60).find(mark) != std::string_view::npos) return std::string(level);
  return {};
}

Written written(const std::string& line, Nanos zero) {
  if (auto out = structured(line, zero)) return *out;
  return {date_in(line, zero), level_in(without_thread_name(line)), plain(line, most_characters)};
}

// How a clock fault bent one node's clock.
struct Bend : ClockSkew {
  Nanos from{}, to{};
};

std::vector<Bend> bends_of(const std::string& node, const Results& results) {
  std::vector<Bend> bends;
  for (const FaultRecord& fault : results.faults) {
    const auto skew = effects_of(fault).clock_skew;
    if (!skew || !fault.verified || fault.applied == never) continue;
    const auto hit = nodes_hit(fault.hit);
    if (std::find(hit.begin(), hit.end(), node) == hit.end()) continue;
    bends.push_back(
        {*skew, fault.applied, fault.healed == never ? Nanos::max() / 2 : fault.healed});
  }
  return bends;
}

// When a line was written whose date says `raw`, given that the line before it was at `last`: of
// what is possible the earliest that is not before that.
Nanos corrected(Nanos raw, Nanos last, const std::vector<Bend>& bends) {
  std::vector<Nanos> possible;
  bool surely_bent = false;
  for (const Bend& bend : bends) {
    Nanos at = raw - bend.by;
    if (bend.rate != 0)
      at = bend.from + Nanos(static_cast<std::int64_t>(
                           static_cast<double>((raw - bend.from).count()) / (1 + bend.rate)));
    if (at >= bend.from && at <= bend.to) possible.push_back(at);
    surely_bent = surely_bent || (bend.always && raw >= bend.from && raw <= bend.to);
  }
  if (!surely_bent) possible.push_back(raw);
  std::sort(possible.begin(), possible.end());
  for (const Nanos at : possible)
    if (at >= last - milliseconds(5)) return at;
  return possible.empty() ? raw : possible.back();
}

// Servers start just before the run, so a first line that is whole quarter hours off is in local
// time.
Nanos zone_of(Nanos first_line) {
  using Quarters = std::chrono::duration<std::int64_t, std::ratio<900>>;
  const Nanos zone = std::chrono::round<Quarters>(first_line);
  return std::chrono::abs(zone) <= std::chrono::hours(14) && first_line - zone < margin ? zone
                                                                                        : Nanos{0};
}

using DatedVisitor = std::function<void(LogLine dated)>;

// Puts the lines of one log on the run's clock.
class LogClock {
 public:
  LogClock(const std::string& node, const Results& results)
      : node_(node), zero_(results.zero), bends_(bends_of(node, results)) {}

  // A line without a date has that of the line before.
  LogLine date(const std::string& line) {
    Written one = written(line, zero_);
    if (one.date) {
      if (!zone_) zone_ = zone_of(*one.date - zero_);
      const Nanos raw = *one.date - zero_ - *zone_;
      last_ = corrected(raw, last_, bends_);
      offset_ = raw - last_;
      ++dated_;
    }
    return {node_, zone_ ? last_ : never, offset_, std::move(one.level), std::move(one.text)};
  }
  // Of a line that is known to have been written `at`. Its own date may be coarse or missing, and
  // counts only if the server has kept the line in a buffer.
  LogLine date(const std::string& line, Nanos at) {
    const std::size_t before = dated_;
    zone_ = Nanos{0};
    last_ = at - seconds(1);
    LogLine it = date(line);
    const bool was_buffered = dated_ > before && bends_.empty() && it.at < at - seconds(1) &&
                              it.at > at - std::chrono::minutes(10);
    if (!was_buffered) it.at = at;
    return it;
  }
  std::size_t dated() const { return dated_; }

 private:
  std::string node_;
  Nanos zero_;
  std::vector<Bend> bends_;
  std::optional<Nanos> zone_;
  Nanos last_ = Nanos::min() / 4, offset_{};
  std::size_t dated_ = 0;
};

bool is_long_log(const std::filesystem::path& path) {
  std::error_code error;
  return std::filesystem::file_size(path, error) > long_log_bytes && !error;
}

// A node with several services has a log for each.
std::vector<std::filesystem::path> logs_of(const std::filesystem::path& run_dir,
                                           const std::string& node) {
  std::vector<std::filesystem::path> files;
  if (node.find('/') != std::string::npos || node == "..") return files;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(run_dir / "nodes" / node, error))
    if (entry.is_regular_file(error) &&
        (entry.path().filename() == "log" || entry.path().extension() == ".log"))
      files.push_back(entry.path());
  std::sort(files.begin(), files.end());
  return files;
}

std::string service_of_log(const std::filesystem::path& log) {
  return log.extension() == ".log" ? plain(log.stem().string(), 40) : "";
}

// Visits the lines in order. Of a long log it skips the blocks whose time, from their first dated
// line to that of the next block, is not `wanted`.
void read_log(const std::filesystem::path& path, LogClock clock,
              const std::function<bool(Nanos from, Nanos to)>& wanted, const DatedVisitor& visit) {
  std::ifstream in(path, std::ios::binary);
  const bool skims = is_long_log(path);
  std::vector<std::string> block;
  Nanos block_begin = never;
  std::size_t bytes = 0;
  const auto end_block = [&](Nanos end) {
    if (block_begin == never || wanted(std::min(block_begin, end), std::max(block_begin, end)))
      for (const std::string& line : block) visit(clock.date(line));
    block.clear();
    bytes = 0;
  };
  LogClock probe = clock;
  for (std::string line; std::getline(in, line);) {
    if (!skims) {
      visit(clock.date(line));
      continue;
    }
    if (block_begin == never || bytes >= log_block_bytes) {
      const std::size_t dated = probe.dated();
      const Nanos at = probe.date(line).at;
      if (probe.dated() > dated || bytes >= 2 * log_block_bytes) {
        end_block(at);
        if (block_begin == never) clock = probe;  // The first date tells the time zone.
        block_begin = at;
      }
    }
    bytes += line.size() + sizeof line;
    block.push_back(line);
  }
  end_block(never);
}

// Visits each line with the time at which its first byte was written. False if those were not
// recorded, or the log has been trimmed.
bool read_timed_log(const std::filesystem::path& run_dir, const std::filesystem::path& log,
                    Nanos zero, const std::function<void(const std::string&, Nanos)>& visit) {
  std::error_code error;
  if (!std::filesystem::is_regular_file(log_times_file(run_dir, log), error)) return false;
  std::vector<std::pair<std::uintmax_t, std::int64_t>> writes;
  std::ifstream times(log_times_file(run_dir, log));
  for (std::pair<std::uintmax_t, std::int64_t> it; times >> it.first >> it.second && it.second > 0;)
    writes.push_back(it);
  if (writes.empty() || !std::ranges::is_sorted(writes) ||
      writes.back().first != std::filesystem::file_size(log, error))
    return false;
  std::ifstream in(log, std::ios::binary);
  auto write = writes.begin();
  std::uintmax_t offset = 0;
  for (std::string line; std::getline(in, line); offset += line.size() + 1) {
    while (write->first <= offset && write + 1 != writes.end()) ++write;
    visit(line, Nanos(write->second) - zero);
  }
  return true;
}

void read_wanted_lines(const std::filesystem::path& log, LogClock clock,
                       const std::function<bool(const std::string&)>& wanted,
                       const std::function<void(const std::string&, Nanos)>& visit) {
  std::ifstream in(log, std::ios::binary);
  const bool skims = is_long_log(log);
  for (std::string line, before; std::getline(in, line); before.swap(line)) {
    const bool found = wanted(line);
    const bool skipping = skims && clock.dated() > 0;
    if (skipping && !found) continue;
    if (skipping) clock.date(before);
    const Nanos at = clock.date(line).at;
    if (found) visit(line, at);
  }
}

// Where something happened: the windows of the findings, else faults at even distances through the
// run, else the whole.
std::vector<LogStretch> stretches_of(const Results& results) {
  constexpr int max_faults = 12;
  std::vector<LogStretch> stretches;
  for (const RuledFinding& finding : leading_findings(results))
    stretches.push_back({finding.window.from, finding.window.to, finding.window.to});
  if (!stretches.empty()) return stretches;
  std::vector<Nanos> starts;
  for (const FaultRecord& fault : results.faults)
    if (fault.verified && fault.applied != never) starts.push_back(fault.applied);
  if (starts.empty()) return {{Nanos{0}, results.duration, results.duration / 2}};
  std::ranges::sort(starts);
  const Nanos distance = (starts.back() - starts.front()) / (max_faults - 1);
  for (const Nanos at : starts)
    if (stretches.empty() || at > stretches.back().focus + distance || at == starts.back())
      stretches.push_back({at, at, at});
  return stretches;
}

std::size_t count_lines(const std::filesystem::path& log) {
  std::ifstream in(log, std::ios::binary);
  std::size_t count = 0;
  while (in.ignore(std::numeric_limits<std::streamsize>::max(), '\n').gcount() > 0) ++count;
  return count;
}

// Lines inside a stretch come first, then those nearest to a focus.
std::pair<Nanos, Nanos> remoteness(Nanos at, const std::vector<LogStretch>& stretches) {
  std::pair nearest{never, never};
  for (const LogStretch& each : stretches)
    nearest = std::min(nearest, {std::max({each.from - at, at - each.to, Nanos{0}}),
                                 std::chrono::abs(at - each.focus)});
  return nearest;
}

void keep_nearest(NodeLogs& logs, const std::vector<LogStretch>& stretches, std::size_t most) {
  if (logs.lines.size() > most) {
    std::vector<std::pair<std::pair<Nanos, Nanos>, std::size_t>> order;
    order.reserve(logs.lines.size());
    for (const LogLine& line : logs.lines)
      order.emplace_back(remoteness(line.at, stretches), order.size());
    std::ranges::sort(order);
    std::vector<LogLine> nearest;
    nearest.reserve(most);
    for (std::size_t i = 0; i < most; ++i)
      nearest.push_back(std::move(logs.lines[order[i].second]));
    logs.left_out += logs.lines.size() - most;
    logs.lines = std::move(nearest);
  }
  std::stable_sort(logs.lines.begin(), logs.lines.end(),
                   [](const LogLine& a, const LogLine& b) { return a.at < b.at; });
}

}  // namespace

std::string without_thread_name(std::string line) {
  constexpr std::size_t latest_begin = 48, shortest = 24;
  const std::size_t begin = line.find('[');
  if (begin > latest_begin) return line;
  int depth = 0;
  for (std::size_t end = begin; end + 1 < line.size(); ++end) {
    depth += line[end] == '[' ? 1 : line[end] == ']' ? -1 : 0;
    if (depth > 0) continue;
    // Other loggers put the date there, or part of the message.
    const bool has_level_next = !level_in(std::string_view(line).substr(end + 1, 7)).empty();
    if (end - begin >= shortest && has_level_next) line.erase(begin, end + 2 - begin);
    break;
  }
  return line;
}

std::vector<std::string> services_of(const std::filesystem::path& run_dir,
                                     const std::string& node) {
  std::vector<std::string> names;
  for (const auto& log : logs_of(run_dir, node)) names.push_back(service_of_log(log));
  return names;
}

void each_log_line(const std::filesystem::path& run_dir, const Results& results,
                   const std::string& node, const std::string& words,
                   const std::function<void(const std::string& line, Nanos at)>& visit) {
  const auto has_words = [&](const std::string& line) { return line.find(words) != line.npos; };
  each_log_line(run_dir, results, node, has_words, visit);
}

void each_log_line(const std::filesystem::path& run_dir, const Results& results,
                   const std::string& node, const std::function<bool(const std::string&)>& wanted,
                   const std::function<void(const std::string& line, Nanos at)>& visit) {
  if (results.zero == Nanos{0}) return;
  for (const auto& path : logs_of(run_dir, node))
    read_wanted_lines(path, LogClock(node, results), wanted, visit);
}

void each_timed_log_line(const std::filesystem::path& run_dir, const Results& results,
                         const std::string& node,
                         const std::function<bool(const std::string&)>& wanted,
                         const std::function<void(const std::string& line, Nanos at)>& visit) {
  if (results.zero == Nanos{0}) return;
  for (const auto& path : logs_of(run_dir, node)) {
    LogClock clock(node, results);
    const auto visit_if_wanted = [&](const std::string& line, Nanos at) {
      if (wanted(line)) visit(line, clock.date(line, at).at);
    };
    if (!read_timed_log(run_dir, path, results.zero, visit_if_wanted))
      read_wanted_lines(path, clock, wanted, visit);
  }
}

NodeLogs read_node_logs(const std::filesystem::path& run_dir, const Results& results,
                        std::size_t most) {
  const std::vector<LogStretch> stretches = stretches_of(results);
  NodeLogs logs = read_node_logs(run_dir, results, stretches, most);
  if (!leading_findings(results).empty()) logs.symptom = stretches.front().focus;
  for (const std::string& node : results.nodes)
    for (const auto& path : logs_of(run_dir, node)) logs.total += count_lines(path);
  return logs;
}

NodeLogs read_node_logs(const std::filesystem::path& run_dir, const Results& results,
                        const std::vector<LogStretch>& stretches, std::size_t most) {
  NodeLogs logs{.from = never};
  for (const LogStretch& each : stretches) {
    logs.from = std::min(logs.from, std::max(Nanos{0}, each.from - margin));
    logs.to = std::max(logs.to, each.to + margin);
  }
  if (results.zero == Nanos{0}) {
    logs.missing = "the wall-clock time of the run's start was not recorded";
    return logs;
  }
  if (std::error_code error; std::filesystem::exists(run_dir / unmasked_file, error)) {
    logs.missing = "the run ended before its secrets were masked";
    return logs;
  }
  const auto is_near = [&](Nanos from, Nanos to) {
    return std::ranges::any_of(stretches, [&](const LogStretch& each) {
      return from - margin <= each.to && to >= each.from - margin;
    });
  };
  constexpr std::size_t most_waiting = 50'000;
  bool any = false;
  for (const std::string& node : results.nodes) {
    bool dated = false, written = false;
    std::string service;
    const auto take = [&](LogLine line) {
      line.service = service;
      written = true;
      if (line.at == never) return;
      dated = true;
      if (line.at >= logs.from && remoteness(line.at, stretches).first <= margin)
        logs.lines.push_back(std::move(line));
      if (logs.lines.size() > most + most_waiting) keep_nearest(logs, stretches, most);
    };
    for (const auto& path : logs_of(run_dir, node)) {
      any = true;
      service = service_of_log(path);
      LogClock clock(node, results);
      const auto take_if_near = [&](const std::string& line, Nanos at) {
        if (is_near(at, at)) take(clock.date(line, at));
      };
      if (!read_timed_log(run_dir, path, results.zero, take_if_near))
        read_log(path, clock, is_near, take);
    }
    if (written && !dated) logs.undated.push_back(node);
  }
  keep_nearest(logs, stretches, most);
  if (!any) {
    logs.missing = "the run's folder holds no logs of its nodes";
  } else if (logs.lines.empty()) {
    logs.missing = logs.undated.empty()
                       ? "the servers logged nothing in " + span(logs.from, logs.to)
                       : "the logs in nodes/ have no timestamps that clew can read";
  }
  return logs;
}

}  // namespace clew
