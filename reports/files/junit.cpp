#include <array>
#include <string>

#include "reports/files/junit_suite.h"
#include "reports/html/markup.h"
#include "reports/reporter.h"
#include "reports/results/waivers.h"

namespace clew {
namespace {

// The subset of JUnit's XML that every CI system reads.
class Junit : public Reporter {
 public:
  static constexpr std::string_view name = "junit";
  static constexpr std::string_view summary = "for CI systems: junit.xml";
  static constexpr std::array<OptionSpec, 0> options{};
  explicit Junit(const Options&) {}

  std::string_view file_name() const override { return "junit.xml"; }

  std::string render(const Results& results) const override {
    Markup xml;
    xml.raw("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n").open("testsuites").raw("\n");
    JunitRun run{.name = junit_name(results), .exit_code = results.exit_code, .results = &results};
    if (run.exit_code == 0 && is_waived(results)) {  // Skipped, as in a matrix.
      run.exit_code = 1;
      run.excuse = "known issue: " + waiver_reasons(results);
    }
    write_suite(xml, run);
    xml.close().raw("\n");
    return xml.take();
  }
};

const Register<Reporter, Junit> junit_registered;

}  // namespace
}  // namespace clew
