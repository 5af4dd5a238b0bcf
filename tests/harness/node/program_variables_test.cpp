#include "harness/node/program_variables.h"

#include <gtest/gtest.h>

#include <fstream>

#include "harness/error.h"
#include "harness/io/atomic_file.h"
#include "harness/node/elf_file.h"
#include "harness/node/local_machine.h"
#include "harness/node/process.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

class ProgramVariables : public ::testing::Test {
 protected:
  static Deadline soon() { return Clock::now() + std::chrono::seconds(30); }
  std::string printed(const std::vector<ProgramVariable>& variables) const {
    const TemporaryFolder node;
    LocalMachine machine({.folder = node.path()});
    machine.start("", {.argv = {program_}, .variables = variables});
    EXPECT_TRUE(machine.await("", Life::gone, soon()));
    return machine.read(Machine::log_of(""), 0, 100);
  }
  void expect_refusal(const ProgramVariable& variable, const std::string& words) const {
    const std::string why = why_cannot_set(program_, variable);
    EXPECT_NE(why.find(words), std::string::npos) << variable.symbol << ": " << why;
    EXPECT_THROW(printed({variable}), EnvironmentError);
  }

  TemporaryFolder folder_;
  std::string program_ = CLEW_PRINT_LIMITS;
};

TEST_F(ProgramVariables, AreSetForOneProcessOnly) {
  EXPECT_EQ(why_cannot_set(program_, {"batch", 2}), "");
  EXPECT_EQ(printed({{"segment_bytes", 5'000'000'000}, {"batch", 2}}), "5000000000 -1 2 -1");
  EXPECT_EQ(printed({}), "64000000 -1 128 -1");
}

TEST_F(ProgramVariables, MustBeInitializedIntegersThatHoldTheValue) {
  for (const char* symbol : {"bytes", "unset", "main"})
    expect_refusal({symbol, 1}, "no initialized variable");
  expect_refusal({"letters", 1}, "it has 3 bytes");
  expect_refusal({"batch", 5'000'000'000}, "does not fit");
  for (const char* value : {"", "64k", "1.5", "99999999999999999999"})
    EXPECT_THROW(parse_variable("batch", value), UsageError);
}

TEST_F(ProgramVariables, OfAStrippedProgramNeedAUniqueInitialValue) {
  program_ = folder_.path() / "stripped";
  ASSERT_EQ(run_command({"strip", "-o", program_, CLEW_PRINT_LIMITS}, soon()).exit_code, 0);
  EXPECT_EQ(printed({{"segment_bytes", 7, 64'000'000}}), "7 -1 128 -1");
  expect_refusal({"segment_bytes", 7}, "no symbols");
  expect_refusal({"first_twin", 7, 777}, "no symbols");
}

TEST_F(ProgramVariables, ATruncatedFileIsRefused) {
  const std::string whole = read_file(program_);
  for (std::size_t size = 0; size < whole.size(); size = 2 * size + 1) {
    std::ofstream(folder_.path() / "part") << whole.substr(0, size);
    EXPECT_THROW(ElfFile(folder_.path() / "part"), EnvironmentError) << size;
  }
}

}  // namespace
}  // namespace clew
