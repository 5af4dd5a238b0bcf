#include "harness/store/coverage_file.h"

#include "harness/io/atomic_file.h"
#include "harness/io/record_fields.h"
#include "harness/store/journal.h"

namespace clew {

void fields(JsonFields& json, FittedLoad& it) {
  json("op_timeout_ns", it.op_timeout)("least_timeout_ns", it.least_timeout)("rate", it.rate);
  json("clients", it.clients)("why", it.why);
  if (it.op_timeout <= Nanos{0} || it.clients <= 0 || it.rate < 0)
    throw UsageError("the load has no positive timeout, no client, or a negative rate");
}

void fields(JsonFields& json, CoverageFile& it) {
  json("situations", it.coverage.situations)("untested", it.coverage.untested)
      .optional("exam", it.coverage.exam)
      .optional("calibration", it.calibration)
      .optional("load", it.load);
  if (it.calibration && (it.calibration->read_timeout <= Nanos{0} || it.calibration->rate < 0))
    throw UsageError("the calibration has no positive timeout, or a negative rate");
}

constexpr Journal<CoverageFile> coverage_journal{"coverage.json"};  // Of one line.

void write_coverage_file(const std::filesystem::path& run_folder, const CoverageFile& file) {
  write_file_atomically(run_folder / coverage_journal.file, JsonFields::line(file));
}

CoverageFile read_coverage_file(const std::filesystem::path& run_folder) {
  const std::vector<CoverageFile> lines = coverage_journal.read(run_folder);
  return lines.empty() ? CoverageFile{} : lines.back();
}

}  // namespace clew
