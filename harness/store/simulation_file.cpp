#include "harness/store/simulation_file.h"

#include <algorithm>

#include "harness/error.h"
#include "harness/io/atomic_file.h"
#include "harness/io/regular_file.h"
#include "harness/util/text.h"
#include "harness/value.h"

namespace clew {
namespace {

constexpr const char* simulation_schema = "clew.simulation/1";
constexpr std::size_t digits_per_node = 4, most_named_inputs = 3;

const Value& simulation_member(const Value& file, const char* name,
                               bool (Value::*has_type)() const) {
  const Value* value = file.is_object() ? file.find(name) : nullptr;
  if (value == nullptr || !(value->*has_type)())
    throw UsageError("\"" + std::string(name) + "\" is missing or has the wrong type");
  return *value;
}

std::vector<std::string> simulation_texts(const Value& file, const char* name) {
  std::vector<std::string> texts;
  for (const Value& each : simulation_member(file, name, &Value::is_list).as_list())
    texts.push_back(each.is_text() ? each.as_text() : "");
  return texts;
}

std::map<std::string, std::string> simulation_table(const Value& file, const char* name) {
  std::map<std::string, std::string> table;
  for (const auto& [key, each] : simulation_member(file, name, &Value::is_object).as_object())
    table[key] = each.is_text() ? each.as_text() : "";
  return table;
}

Value text_table_value(const std::map<std::string, std::string>& table) {
  return Value::object(Value::Object(table.begin(), table.end()));
}

std::vector<GuestView::Place> parse_places(const Value& view, const char* name) {
  std::vector<GuestView::Place> places;
  for (const Value& each : simulation_member(view, name, &Value::is_list).as_list())
    places.push_back({simulation_member(each, "host", &Value::is_text).as_text(),
                      simulation_member(each, "guest", &Value::is_text).as_text()});
  return places;
}

Value places_value(const std::vector<GuestView::Place>& places) {
  Value::List list;
  for (const auto& [host, guest] : places)
    list.push_back(Value::object({{"host", host}, {"guest", guest}}));
  return list;
}

Value guest_view_value(const GuestView& view) {
  return Value::object(
      {{"places", places_value(view.places)},
       {"programs", places_value(view.programs)},
       {"environment", Value::List(view.environment.begin(), view.environment.end())},
       {"unrecorded", Value::List(view.unrecorded.begin(), view.unrecorded.end())}});
}

SimulationRecord parse_simulation(const Value& file) {
  const auto text = [&](const char* name) {
    return simulation_member(file, name, &Value::is_text).as_text();
  };
  const auto number = [&](const char* name) {
    return simulation_member(file, name, &Value::is_int).as_int();
  };
  if (text("schema") != simulation_schema) throw UsageError("it is of a later version of clew");
  SimulationRecord record{.zero = Nanos(number("zero_ns")),
                          .end = Nanos(number("end_ns")),
                          .wall_time = Nanos(number("wall_ns")),
                          .calls = static_cast<std::uint64_t>(number("system_calls")),
                          .processors = static_cast<int>(number("processors")),
                          .trace = text("trace"),
                          .checkpoint_interval = Nanos(number("checkpoint_interval_ns")),
                          .clew = text("clew_sha256"),
                          .machine = text("machine")};
  if (record.checkpoint_interval <= Nanos{0}) throw UsageError("its interval is not positive");
  if (file.find("interrupted_ns") != nullptr)
    record.interrupted_at = Nanos(number("interrupted_ns"));
  if (file.find("inexact_from_ns") != nullptr)
    record.inexact_from = Nanos(number("inexact_from_ns"));
  record.checkpoints = simulation_texts(file, "checkpoints");
  record.inputs = simulation_table(file, "inputs");
  if (file.find("platform") != nullptr) record.platform = simulation_table(file, "platform");
  if (file.find("folder") != nullptr) record.folder = text("folder");
  if (file.find("unseeded_code") != nullptr)
    record.unseeded_code = simulation_texts(file, "unseeded_code");
  if (file.find("difference") != nullptr) record.difference = text("difference");
  if (const Value* view = file.find("view")) {
    record.view = {parse_places(*view, "places"), parse_places(*view, "programs"),
                   simulation_texts(*view, "environment"), simulation_texts(*view, "unrecorded")};
    record.guest_paths = simulation_table(file, "guest_paths");
  }
  return record;
}

const std::string* checkpoint_at(const SimulationRecord& record, Nanos time) {
  const auto number = static_cast<std::size_t>(time / record.checkpoint_interval);
  return number >= 1 && number <= record.checkpoints.size() ? &record.checkpoints[number - 1]
                                                            : nullptr;
}

std::string nodes_that_differ(const std::string& one, const std::string& other) {
  std::vector<std::string> names;
  for (std::size_t at = 0; at < std::min(one.size(), other.size()); at += digits_per_node)
    if (one.compare(at, digits_per_node, other, at, digits_per_node) != 0)
      names.push_back(at == 0 ? "the clients' side" : "n" + std::to_string(at / digits_per_node));
  return join(names, ", ");
}

// Empty if all that can be compared is equal.
std::string first_difference(const SimulationRecord& first, const SimulationRecord& again,
                             bool is_partial) {
  const Nanos step = std::max(first.checkpoint_interval, again.checkpoint_interval);
  const auto on_timeline = [&](Nanos time) {
    return format_duration(std::max(time - first.zero, Nanos{0}));
  };
  for (Nanos time = step;; time += step) {
    const std::string *one = checkpoint_at(first, time), *other = checkpoint_at(again, time);
    if (one == nullptr || other == nullptr)
      return is_partial || first.trace == again.trace ? "" : "after " + on_timeline(time - step);
    if (*one == *other) continue;
    return (time <= first.zero
                ? "while the cluster starts"
                : "between " + on_timeline(time - step) + " and " + on_timeline(time)) +
           ", on " + nodes_that_differ(*one, *other);
  }
}

std::string path_for_guests(const SimulationRecord& record, const std::string& input) {
  const auto found = record.guest_paths.find(input);
  return found == record.guest_paths.end() ? input : found->second;
}

std::string platform_fact(const SimulationRecord& record, const char* name) {
  const auto it = record.platform.find(name);
  return it == record.platform.end() ? "" : it->second;
}

std::string likely_cause(const SimulationRecord& first, const SimulationRecord& again) {
  std::vector<std::string> changed;
  if (first.clew != again.clew) changed.emplace_back("clew itself");
  std::map<std::string, std::string> sums;
  for (const auto& [path, sum] : first.inputs) sums[path_for_guests(first, path)] = sum;
  for (const auto& [path, sum] : again.inputs)
    if (const auto then = sums.find(path_for_guests(again, path));
        then != sums.end() && then->second != sum)
      changed.push_back(path);
  if (const std::size_t all = changed.size(); all > most_named_inputs) {
    changed.resize(most_named_inputs);
    changed.push_back(std::to_string(all - most_named_inputs) + " more files");
  }
  if (!changed.empty()) return "these have changed: " + join(changed, ", ");
  for (const SimulationRecord* run : {&first, &again})
    if (platform_fact(*run, isolation_fact) == without_namespaces)
      return "without namespaces, process ids, addresses and paths differ between runs, so rely on "
             "the rate in a bug file";
  if (first.machine != again.machine)
    return "the first ran on " + first.machine + ", and this one on " + again.machine;
  if (const auto time = first.inexact_from ? first.inexact_from : again.inexact_from)
    return "at " + format_duration(std::max(*time - first.zero, Nanos{0})) +
           " a thread computed for so long that it had to be preempted, which is not exact";
  if (platform_fact(first, cpuid_fact) != platform_fact(again, cpuid_fact))
    return "only one of the runs could trap the cpuid instruction";
  if (!again.unseeded_code.empty())
    return again.unseeded_code.front() +
           " may use rdrand or rdseed in bytes that clew cannot tell from data; build it with "
           "symbols or unwind tables";
  for (const auto& [path, sum] : again.inputs)
    if (!sums.contains(path_for_guests(again, path))) return "only this run has read " + path;
  return "no file that both read has changed; a schedule, an environment variable, the names in a "
         "folder, or something that is not simulated may differ, such as " +
         std::string(platform_fact(again, cpuid_fact) == native_cpuid
                         ? "the number of the core from cpuid, which is not trapped here, or "
                         : "") +
         "rdrand in code that a server generates (docs/guides/simulator.md)";
}

}  // namespace

void write_simulation_file(const std::filesystem::path& run_folder,
                           const SimulationRecord& record) {
  Value::Object file{
      {"schema", simulation_schema},
      {"zero_ns", record.zero.count()},
      {"end_ns", record.end.count()},
      {"wall_ns", record.wall_time.count()},
      {"system_calls", static_cast<std::int64_t>(record.calls)},
      {"processors", record.processors},
      {"trace", record.trace},
      {"clew_sha256", record.clew},
      {"machine", record.machine},
      {"inputs", text_table_value(record.inputs)},
      {"platform", text_table_value(record.platform)},
      {"folder", record.folder},
      {"checkpoint_interval_ns", record.checkpoint_interval.count()},
      {"checkpoints", Value::List(record.checkpoints.begin(), record.checkpoints.end())}};
  if (record.view) {
    file.emplace_back("view", guest_view_value(*record.view));
    file.emplace_back("guest_paths", text_table_value(record.guest_paths));
  }
  if (record.interrupted_at) file.emplace_back("interrupted_ns", record.interrupted_at->count());
  if (record.inexact_from) file.emplace_back("inexact_from_ns", record.inexact_from->count());
  if (!record.unseeded_code.empty())
    file.emplace_back("unseeded_code",
                      Value::List(record.unseeded_code.begin(), record.unseeded_code.end()));
  if (!record.difference.empty()) file.emplace_back("difference", record.difference);
  write_file_atomically(run_folder / simulation_file,
                        to_json(Value::object(std::move(file))) + "\n");
}

std::optional<SimulationRecord> read_simulation_file(const std::filesystem::path& run_folder) {
  const std::filesystem::path path = run_folder / simulation_file;
  if (std::error_code error; !std::filesystem::exists(path, error)) return std::nullopt;
  const std::string text = read_regular_file(path);
  try {
    return parse_simulation(parse_json(text));
  } catch (const UsageError& e) {
    throw UsageError(path.string() + ": " + e.what() + "; remove it to replay without comparing");
  }
}

std::string describe_difference(const SimulationRecord& first, const SimulationRecord& again,
                                bool is_partial) {
  const std::string where = first_difference(first, again, is_partial);
  return where.empty() ? "" : "it first differs " + where + "; " + likely_cause(first, again);
}

}  // namespace clew
