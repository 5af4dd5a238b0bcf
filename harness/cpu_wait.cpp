#include "harness/cpu_wait.h"

#include <cstdint>
#include <fstream>
#include <string>
#include <utility>

#include "harness/error.h"
#include "harness/value.h"

namespace clew {
namespace {

constexpr Nanos probe_sleep = std::chrono::milliseconds(20);
constexpr Nanos probe_stretch = std::chrono::seconds(1);

CpuWait measure_cpu_wait(const std::function<Nanos()>& now, const std::stop_token& stop) {
  const Nanos from = now();
  std::int64_t sleeps = 0;
  do { ++sleeps; } while (sleep_for(probe_sleep, stop) && now() < from + probe_stretch);
  const Nanos to = now();
  return {.from = from, .to = to, .mean = (to - from) / sleeps - probe_sleep};
}

CpuWait cpu_wait_of(const Value& line) {
  const auto time = [&](const std::string& name) {
    const Value* value = line.is_object() ? line.find(name) : nullptr;
    if (value == nullptr || !value->is_int())
      throw UsageError("\"" + name + "\" is missing, or not what clew writes");
    return Nanos(value->as_int());
  };
  return {.from = time("from"), .to = time("to"), .mean = time("mean")};
}

}  // namespace

CpuWaitWatch::CpuWaitWatch(const std::filesystem::path& file, std::function<Nanos()> now)
    : thread_([file, now = std::move(now)](const std::stop_token& stop) {
        std::ofstream out(file, std::ios::binary | std::ios::app);
        while (out) {
          const CpuWait wait = measure_cpu_wait(now, stop);
          if (stop.stop_requested()) return;
          out << to_json(Value::object({{"from", std::int64_t{wait.from.count()}},
                                        {"to", std::int64_t{wait.to.count()}},
                                        {"mean", std::int64_t{wait.mean.count()}}}))
              << std::endl;
        }
      }) {}

std::vector<CpuWait> read_cpu_waits(const std::filesystem::path& file) {
  std::vector<CpuWait> all;
  std::ifstream in(file, std::ios::binary);
  std::string line;
  for (std::size_t number = 1; std::getline(in, line) && !in.eof(); ++number) {
    try {
      all.push_back(cpu_wait_of(parse_json(line)));
    } catch (const UsageError& e) {
      throw UsageError(file.string() + ": line " + std::to_string(number) + ": " + e.what());
    }
  }
  return all;
}

}  // namespace clew
