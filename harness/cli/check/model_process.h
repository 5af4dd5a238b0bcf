#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "checkers/engines/engine.h"
#include "harness/node/descriptors.h"
#include "harness/node/process.h"

namespace clew {

// The program of --model-command, as lines in and out. It and its children end with this object,
// and with clew however that ends.
class ModelProcess {
 public:
  explicit ModelProcess(std::string command);  // For /bin/sh.

  // Sends `request` and returns the next line. Throws BudgetSpent, and UsageError if the program
  // ends or stays silent for `timeout`.
  std::string exchange(std::string_view request, Nanos timeout, const Budget& budget);
  // Throws a UsageError that names the program.
  [[noreturn]] void reject(const std::string& what) const;

 private:
  void transfer(std::string_view& request);
  void read_errors();
  [[noreturn]] void reject_ending();

  std::string command_;
  // Both ends of `in_` stay open: a write without a reader would raise SIGPIPE.
  Pipe in_ = make_pipe(), out_ = make_pipe(), err_ = make_pipe(), life_ = make_pipe();
  // The guard ends first, while the number of the group cannot yet mean another one.
  std::unique_ptr<Process> process_, guard_;
  std::string output_, errors_;
};

}  // namespace clew
