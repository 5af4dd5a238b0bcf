#pragma once

#include <string>

#include "reports/html/markup.h"
#include "reports/results/results.h"

namespace clew {

// A run as CI systems count it: one test that passed or did not, however much is wrong with it.
struct JunitRun {
  // Of its plan, with neither seed, time nor key: the same test every night.
  std::string name{};
  int exit_code = 0;
  const Results* results = nullptr;    // nullptr: it broke before it had any.
  std::string trouble{};               // What broke it.
  std::string excuse{};                // Of a known issue: what fails is skipped then.
  std::string attachment{};            // The path of its report.html.
  std::vector<Tolerated> tolerated{};  // Of a test without results, such as a whole search.
};

// "etcd register × partition --serializable".
std::string junit_name(const Results& results);

// A <testsuite> of JUnit's XML, with its one <testcase> and what is known of the run.
void write_suite(Markup& xml, const JunitRun& run);

}  // namespace clew
