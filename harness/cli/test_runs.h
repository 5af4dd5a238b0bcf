#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "harness/cli/options/test_arguments.h"
#include "harness/cli/run_loop.h"
#include "harness/cli/voice.h"
#include "reports/results/run_record.h"

namespace clew {

// The runs that `test` asks for, one after the other, until a signal. Throws UsageError and
// EnvironmentError before the first one starts.
std::vector<RunRecord> run_tests(TestArguments test, const Voice& voice,
                                 std::vector<std::string> argv);

// One run as a turn of `loop`, in a process of its own. Throws likewise.
RunRecord run_test(TestArguments test, const Voice& voice, std::vector<std::string> argv,
                   RunLoop& loop);

// The system of `test`, with its servers fetched.
std::unique_ptr<System> prepared_system(const TestArguments& test, const Voice& voice);

// Prints the schedule of the first of them, and starts nothing.
void print_dry_run(TestArguments test, std::vector<std::string> argv);

// Makes `test` repeat the stored run in `folder`: its seed, load, server settings and faults.
void repeat_run(TestArguments& test, const RunInfo& run, const std::filesystem::path& folder);

// Throws what would refuse these runs, as far as that is known without fetching or starting
// anything.
void check_tests(const TestArguments& test, std::uint64_t seed);

std::uint64_t random_seed();
// Of several runs each has its own seed, and the first has the seed that was given.
std::uint64_t seed_of_run(std::uint64_t seed, int run);
std::string job_folder(const TestArguments& test);  // Its name in the store.

// Of several runs the worst one counts.
int worst_exit_code(const std::vector<RunRecord>& runs);

}  // namespace clew
