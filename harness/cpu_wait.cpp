#include "harness/cpu_wait.h"

#include <cstdint>
#include <fstream>

#include "harness/error.h"
#include "harness/value.h"

namespace clew {
namespace {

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

std::string cpu_wait_line(const CpuWait& wait) {
  return to_json(Value::object({{"from", std::int64_t{wait.from.count()}},
                                {"to", std::int64_t{wait.to.count()}},
                                {"mean", std::int64_t{wait.mean.count()}}})) +
         "\n";
}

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
