#include "harness/cli/check/large_transactions.h"

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <fstream>

#include "checkers/formats/edn.h"
#include "checkers/formats/import_formats.h"
#include "checkers/formats/time_unit.h"
#include "checkers/models/initial_value.h"
#include "checkers/transactions/initial_state.h"
#include "checkers/transactions/level.h"
#include "checkers/transactions/quick_reader.h"
#include "checkers/transactions/txn_verdict.h"
#include "harness/analysis/assemble.h"
#include "harness/cli/check/check_hints.h"
#include "harness/cli/options/isolation_option.h"
#include "harness/error.h"
#include "reports/results/outage_scan.h"
#include "reports/results/performance.h"
#include "reports/wording.h"

namespace clew {
namespace {

constexpr std::size_t large = 1 << 20;  // Bytes.

constexpr std::size_t piece_bytes = std::size_t{256} << 10;

// Registers are not recognized without an option.
bool is_wanted(const CheckArguments& check, std::optional<Datatype> datatype) {
  if (!datatype) return true;
  if (check.initial && datatype == Datatype::list_append) return false;  // It is refused later.
  if (!check.model.empty()) return check.model == txn::model_name(*datatype);
  return datatype == Datatype::list_append || !check.isolation.empty();
}

class TextBuffer : public std::streambuf {
 public:
  explicit TextBuffer(std::string& text) {
    setg(text.data(), text.data(), text.data() + text.size());
  }
};

bool feed(txn::QuickReader& reader, const CheckArguments& check, std::istream& in,
          const ReadLimits& limits) {
  std::string buffer(piece_bytes + 1, ' ');
  txn::ParsedLines piece;
  for (std::size_t size = 0; in;) {
    in.read(buffer.data() + size, static_cast<std::streamsize>(piece_bytes - size));
    size += static_cast<std::size_t>(in.gcount());
    if (in.eof()) buffer[size++] = '\n';
    const std::size_t whole = buffer.rfind('\n', size - 1) + 1;
    if (!txn::parse_lines({buffer.data(), whole}, piece) || !reader.add(piece) ||
        !is_wanted(check, reader.datatype()))
      return false;
    std::memmove(buffer.data(), buffer.data() + whole, size -= whole);
    limits.check();
  }
  return in.eof();
}

// As Op::error has it.
std::string error_text(const std::string& written, bool json) {
  Value error;
  std::string_view rest;
  try {
    if (json && !written.empty()) error = parse_json(written);
    if (const auto form = json ? std::nullopt : form_in(written, rest)) error = to_value(*form);
  } catch (const UsageError&) { error = written; }
  const std::string text = error.is_nil() ? "" : error.is_text() ? error.as_text() : to_json(error);
  return text.empty() ? "(no text)" : plain(text);
}

void add_errors(Results& results, const txn::QuickReader& reader) {
  constexpr std::size_t most_texts = 48;
  std::vector<std::pair<std::uint64_t, const std::string*>> errors;
  for (const auto& [written, count] : reader.errors()) errors.emplace_back(count, &written);
  std::stable_sort(errors.begin(), errors.end(),
                   [](const auto& a, const auto& b) { return a.first > b.first; });
  std::uint64_t open = results.ops.fail + results.ops.info;
  for (std::size_t i = 0; i < errors.size(); ++i) {
    const auto& [count, written] = errors[i];
    results.errors[i < most_texts ? error_text(*written, reader.is_json()) : "(other texts)"] +=
        count;
    open -= count;
  }
  if (open > 0) results.errors["never came back"] = open;
}

void add_statistics(Results& results, const txn::TxnHistory& history, bool timed) {
  std::vector<Tally> by_node(history.nodes.size());
  Nanos from = Nanos::max(), to = Nanos::min();
  for (const txn::Txn& each : history.txns) {
    for (Tally* tally : {&results.ops, &by_node[each.node]})
      ++(each.outcome == Kind::ok     ? tally->ok
         : each.outcome == Kind::fail ? tally->fail
                                      : tally->info);
    from = std::min(from, each.invoked);
    to = std::max(to, each.completed == Nanos::max() ? each.invoked : each.completed);
  }
  results.by_function["txn"] = results.ops;
  for (std::size_t i = 1; i < by_node.size(); ++i)
    results.by_node[plain(history.nodes[i], 60)] = by_node[i];
  results.duration = to - from;
  if (const auto warning = time_unit_warning({from, to}); timed && warning)
    results.warnings.push_back(*warning);
}

void add_latencies(Results& results, const txn::TxnHistory& history) {
  std::vector<Nanos> latencies;
  latencies.reserve(history.acknowledged.size());
  for (const txn::Id id : history.acknowledged)
    latencies.push_back(history.txns[id].completed - history.txns[id].invoked);
  Performance& performance = results.performance;
  const std::size_t count = latencies.size();
  performance.p50 = percentile(latencies, 0.50);
  performance.p95 = percentile(latencies, 0.95, count / 2);
  performance.p99 = performance.p99_quiet = percentile(latencies, 0.99, count * 9 / 10);
  performance.max = percentile(latencies, 1, count * 98 / 100);
  if (results.duration > Nanos{0})
    performance.ok_per_second =
        static_cast<double>(count) / std::chrono::duration<double>(results.duration).count();
}

// Each transaction counts as a write.
void add_outage(Performance& performance, const txn::TxnHistory& history) {
  std::vector<std::pair<Nanos, Kind>> events;
  for (const txn::Txn& each : history.txns) {
    events.emplace_back(each.invoked, Kind::invoke);
    if (each.completed != Nanos::max()) events.emplace_back(each.completed, each.outcome);
  }
  std::ranges::stable_sort(events, {}, &std::pair<Nanos, Kind>::first);
  OutageScan scan({}, never);
  Op op;
  for (const auto& [time, kind] : events) {
    op.time = time;
    op.kind = kind;
    scan.see({.op = op, .invocation = op, .changes = true});
  }
  if (events.size() < 2 * history.txns.size())
    scan.see_unanswered({.op = op, .invocation = op, .changes = true});
  const Outage longest = scan.writes().longest();
  performance.longest_outage = longest.to - longest.from;
  performance.outage_from = longest.from;
}

std::optional<Results> check_stream(const CheckArguments& check, std::istream& in,
                                    std::size_t bytes, const ReadLimits& limits,
                                    bool with_latencies) {
  if (bytes < large || !(check.model.empty() || has_isolation_level(check.model)) ||
      !check.workload.empty() || !check.certificate.empty() || !check.gates.empty() || check.key ||
      check.independent)
    return std::nullopt;
  txn::QuickReader reader(bytes);
  if (!feed(reader, check, in, limits)) return std::nullopt;
  std::optional<txn::TxnHistory> history = reader.finish();
  if (!history) return std::nullopt;
  if (check.initial) txn::start_with(*history, parse_initial(*check.initial));

  Results results{.workload = txn::model_name(history->datatype),
                  .verbs = {{.name = "txn", .shows = true, .changes = true}}};
  if (!reader.is_timed()) results.warnings.emplace_back(untimed_warning);
  std::vector<std::string> lost;
  tell_unknown(reader.unknown_members(), lost);
  for (const std::string& what : lost) results.warnings.push_back("passed over: " + what);
  add_statistics(results, *history, reader.is_timed());
  if (with_latencies) {
    add_latencies(results, *history);
    add_outage(results.performance, *history);
  }
  add_errors(results, reader);
  results.verdicts.push_back(txn::verdict_of(*history, chosen_isolation(check.isolation, false, {}),
                                             check.check, limits.stop));
  conclude(results, false);
  if (results.outcome == Outcome::invalid && !check.initial) add_initial_hint(results, *history);
  return results;
}

}  // namespace

std::optional<Results> check_large_file(const CheckArguments& check, const std::string& path,
                                        const ReadLimits& limits, bool with_latencies) {
  std::error_code error;
  const std::uintmax_t bytes = std::filesystem::file_size(path, error);
  if (error || path == "-" || bytes < large) return std::nullopt;  // A pipe can be read only once.
  std::ifstream in(path, std::ios::binary);
  return check_stream(check, in, bytes, limits, with_latencies);
}

std::optional<Results> check_large_text(const CheckArguments& check, std::string& text,
                                        const ReadLimits& limits, bool with_latencies) {
  TextBuffer buffer(text);
  std::istream in(&buffer);
  return check_stream(check, in, text.size(), limits, with_latencies);
}

}  // namespace clew
