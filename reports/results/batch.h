#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "reports/results/headline.h"
#include "reports/results/results.h"
#include "reports/results/run_record.h"
#include "reports/results/wilson.h"

namespace clew {

// Many runs of one matrix, and what is said of them together.

enum class Novelty : std::uint8_t { fresh, known, returned };
std::string_view to_string(Novelty novelty);  // "new", "known", "returned"

// One way in which a run failed.
struct Failure {
  std::string fingerprint{};
  Novelty novelty = Novelty::fresh;  // Against the earlier runs of the store.
  std::string issue{};               // Why it is known: the reason of a [[known_issue]].
  bool expired = false;              // That issue excuses it no longer.
  std::string cause{};               // Of a violation; several are joined by "+".
  bool excused() const { return !issue.empty() && !expired; }
};

// For people: failures that differ only in their fingerprints become one, whose `fingerprint` says
// so.
std::vector<Failure> grouped_by_cause(const std::vector<Failure>& failures);

// How often a run came out again as it did first, same seed and same schedule.
struct Reproduction {
  int runs = 0;
  Rate same{};        // With a fingerprint of the first, of those that came to a verdict.
  int otherwise = 0;  // Of these, failures of another kind.
};

// A run with its place in a matrix. Its `message` says why there are no results.
struct BatchRun : RunRecord {
  std::size_t number = 0;  // In the whole matrix, from 1: the same in every shard.
  int repetition = 1;      // Of its plan, from 1.
  std::string title{};     // "etcd register × partition --serializable"
  std::string job{};       // "etcd.register.partition"
  std::uint64_t seed = 0;
  std::vector<Failure> failures{};
  std::optional<Reproduction> reproduction{};

  // Whether everything that is wrong with it is known and excused.
  bool excused() const;
  // What it adds to the exit code of all.
  int counted_exit_code() const { return excused() ? 0 : exit_code; }
};

Headline headline(const BatchRun& run);

struct Batch {
  std::string name{};     // Of one that several machines share; else empty.
  std::string file{};     // The matrix.
  std::string shard{};    // "2/5"; empty: all of it.
  std::string started{};  // UTC stamp.
  std::uint64_t seed = 0;
  std::size_t planned = 0;  // Runs of this shard.
  std::vector<BatchRun> runs{};
  std::vector<std::string> warnings{};
  int exit_code = 0;  // The worst.
};

// A run in one line, what failed and how to see and repeat it in some more.
std::string batch_run_text(const BatchRun& run, std::size_t planned, bool utf8);
std::string batch_totals_text(const Batch& batch);
std::vector<Tolerated> tolerated_in(const Batch& batch);

// One line of JSON each: "schema":"clew.batch-run/1" and "clew.batch/1".
Value batch_run_value(const BatchRun& run);  // Without its stamp.
std::string batch_run_json(const BatchRun& run);
// The run that such a line tells of, with its results: from its folder, or where that is another
// machine's from the same place in `store`. Without them it keeps its trouble. Throws UsageError.
BatchRun batch_run_from_json(const Value& line, const std::filesystem::path& store);
std::string batch_totals_json(const Batch& batch);

// Every run as a test suite; what is excused is skipped.
std::string batch_junit(const Batch& batch);

// A table and the first failures, at most 60 KB.
std::string batch_markdown(const Batch& batch);

}  // namespace clew
