#include "harness/store/coverage_file.h"

#include <utility>

#include "harness/error.h"
#include "harness/io/atomic_file.h"
#include "harness/store/json_lines.h"

namespace clew {
namespace {

constexpr const char* coverage_file_name = "coverage.json";

Calibration calibration_in(const Value& object) {
  const auto time = [&](const char* name) {
    return Nanos(needed(object, name, &Value::is_int).as_int());
  };
  const auto real = [&](const char* name) {
    return needed(object, name, &Value::is_real).as_real();
  };
  const Calibration read{.latency = time("latency_ns"),
                         .election = time("election_ns"),
                         .restart = time("restart_ns"),
                         .read_timeout = time("read_timeout_ns"),
                         .rate = real("rate"),
                         .time_scale = real("time_scale")};
  if (read.read_timeout <= Nanos{0} || read.rate < 0)
    throw UsageError("the calibration has no positive timeout, or a negative rate");
  return read;
}

}  // namespace

void write_coverage_file(const std::filesystem::path& run_folder, const CoverageFile& file) {
  Value::List situations, untested;
  for (const Reached& each : file.coverage.situations)
    situations.push_back(Value::object({{"name", each.name},
                                        {"what", each.what},
                                        {"count", static_cast<std::int64_t>(each.count)}}));
  for (const Untested& each : file.coverage.untested)
    untested.push_back(Value::object(
        {{"what", each.what}, {"why", each.why}, {"enable", each.enable}, {"code", each.code}}));
  Value::Object all{{"situations", std::move(situations)}, {"untested", std::move(untested)}};
  if (const auto& measured = file.calibration)
    all.emplace_back("calibration",
                     Value::object({{"latency_ns", measured->latency.count()},
                                    {"election_ns", measured->election.count()},
                                    {"restart_ns", measured->restart.count()},
                                    {"read_timeout_ns", measured->read_timeout.count()},
                                    {"rate", measured->rate},
                                    {"time_scale", measured->time_scale}}));
  write_file_atomically(run_folder / coverage_file_name,
                        to_json(Value::object(std::move(all))) + "\n");
}

CoverageFile read_coverage_file(const std::filesystem::path& run_folder) {
  CoverageFile file;
  const auto text = [](const Value& object, const char* name) {
    return needed(object, name, &Value::is_text).as_text();
  };
  read_json_lines(run_folder / coverage_file_name, [&](const Value& all) {
    for (const Value& each : needed(all, "situations", &Value::is_list).as_list())
      file.coverage.situations.push_back(
          {text(each, "name"), text(each, "what"),
           static_cast<std::uint64_t>(needed(each, "count", &Value::is_int).as_int())});
    for (const Value& each : needed(all, "untested", &Value::is_list).as_list())
      file.coverage.untested.push_back({text(each, "what"), text(each, "why"), text(each, "enable"),
                                        each.find("code") == nullptr ? "" : text(each, "code")});
    if (const Value* measured = all.find("calibration"))
      file.calibration = calibration_in(*measured);
  });
  return file;
}

}  // namespace clew
