// How the cost of judging one register grows with clients, values, unknown outcomes and
// length: a table and a plot.  clew_growth [--svg FILE]

#include <malloc.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <ctime>
#include <fstream>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/models/cas_register.h"
#include "checkers/registers/lazy.h"
#include "tests/bench/log_plot.h"
#include "tests/support/compiled_models.h"
#include "tests/support/random_history.h"

namespace clew {
namespace {

using Micros = std::chrono::duration<double, std::micro>;
constexpr std::chrono::seconds patience{10};

// How long a processor judges one history, which no cache or branch predictor knows yet.
std::optional<Micros> judge(Rng& rng, const testing::Load& load) {
  KeyCalls<CasRegister> key;
  {
    const History history(testing::long_history(rng, load));
    key = normalise<CasRegister>(history, partition(history).at(0), FailMeans::observed);
  }
  const auto calls = register_calls<CasRegister>(key.calls);
  Budget budget;
  budget.deadline = Clock::now() + patience;
  const std::clock_t begin = std::clock();
  Finding finding = decide_by_zones(calls, key.values.size());
  if (finding.answer == Answer::not_applicable) finding = decide_lazily(calls, budget);
  if (finding.answer != Answer::valid) return std::nullopt;
  return std::chrono::duration<double>(static_cast<double>(std::clock() - begin) / CLOCKS_PER_SEC);
}

// Microseconds a call; nothing: no answer in time. The median of several histories, as long
// as they are easy.
std::optional<double> measure(const testing::Load& load) {
  Rng rng(1);
  std::vector<Micros> took;
  for (Micros sum{}; took.size() < 15 && sum < std::chrono::milliseconds(300); sum += took.back())
    took.push_back(judge(rng, load).value_or(Micros::max()));
  std::sort(took.begin(), took.end());
  const Micros median = took[took.size() / 2];
  if (median == Micros::max()) return std::nullopt;
  return median.count() / static_cast<double>(load.calls);
}

// A line of /proc/self/status, in kB.
long status(const std::string& name) {
  std::ifstream in("/proc/self/status");
  for (std::string line; std::getline(in, line);)
    if (line.starts_with(name + ":")) return std::stol(line.substr(name.size() + 1));
  return 0;
}

// What judging a million calls with unique values takes at its peak beside the calls
// themselves, the replay of the order included.
void peak_memory() {
  Rng rng(1);
  KeyCalls<CasRegister> key;
  {
    const History history(
        testing::long_history(rng, {.calls = 1'000'000, .clients = 100, .unknown = 0.05}));
    key = normalise<CasRegister>(history, partition(history).at(0), FailMeans::observed);
  }
  ::malloc_trim(0);
  std::ofstream("/proc/self/clear_refs") << "5";  // The peak is counted anew.
  const long before = status("VmRSS");
  const auto calls = register_calls<CasRegister>(key.calls);
  const Finding finding = decide_by_zones(calls, key.values.size());
  const bool valid = explains<CasRegister>(key.calls, finding.order);
  std::printf("10^6 unique values: %s, %ld MB at the peak beside the calls' own %zu MB\n\n",
              valid ? "valid" : "not valid", (status("VmHWM") - before) / 1024,
              key.calls.capacity() * sizeof(key.calls[0]) >> 20);
}

struct Kind {
  std::string name;
  std::int64_t values;  // 0: unique.
  double cas;           // Of the writes.
  std::string colour;   // Of its curve; none: in the table only.
};
const std::array<Kind, 7> kinds = {{{"unique", 0, 0, "#2f8f5b"},
                                    {"1,000", 1000, 0, "#b8701a"},
                                    {"50", 50, 0, "#c2452d"},
                                    {"5", 5, 0, "#3a7fd0"},
                                    {"2", 2, 0, "#8a63c9"},
                                    {"unique, half of the writes cas", 0, 0.5, ""},
                                    {"5, half of the writes cas", 5, 0.5, "#c04a86"}}};

// Prints the rows of the table.
void by_clients(std::array<Panel, 2>& panels) {
  const std::array<std::size_t, 4> clients = {3, 10, 30, 100};
  std::printf("| values | unknown | 3 clients | 10 | 30 | 100 |\n|---|---|---|---|---|---|\n");
  for (const std::size_t count : clients)
    for (Panel& panel : panels)
      panel.ticks.push_back({static_cast<double>(count), std::to_string(count)});
  for (const Kind& kind : kinds) {
    for (const bool unknown : {false, true}) {
      std::printf("| %s | %s |", kind.name.c_str(), unknown ? "5 %" : "0 %");
      Curve curve{kind.cas > 0 ? "5, half cas" : kind.name, kind.colour, {}};
      for (const std::size_t count : clients) {
        const auto each = measure({.calls = 20'000,
                                   .clients = count,
                                   .values = kind.values,
                                   .unknown = unknown ? 0.05 : 0,
                                   .cas = kind.cas,
                                   .refusals = kind.cas > 0});
        std::printf(!each ? " - |" : *each < 100 ? " %.2g |" : " %.0f |", each.value_or(0));
        std::fflush(stdout);
        curve.points.push_back(each);
      }
      std::printf("\n");
      if (!kind.colour.empty()) panels[unknown].curves.push_back(std::move(curve));
    }
  }
}

Panel by_length() {
  Panel panel{"100 clients, 5 % unknown", "calls", {}, {}};
  for (const Kind& kind : {kinds[0], kinds[3]}) {
    Curve curve{kind.name, kind.colour, {}};
    std::printf("\n%s, by length:", kind.name.c_str());
    for (const std::size_t calls : {10'000U, 100'000U, 1'000'000U, 10'000'000U}) {
      curve.points.push_back(
          measure({.calls = calls, .clients = 100, .values = kind.values, .unknown = 0.05}));
      std::printf(" %.3g", curve.points.back().value_or(0));
      std::fflush(stdout);
    }
    panel.curves.push_back(std::move(curve));
  }
  panel.ticks = {{1e4, "10⁴"}, {1e5, "10⁵"}, {1e6, "10⁶"}, {1e7, "10⁷"}};
  std::printf("\n");
  return panel;
}

}  // namespace
}  // namespace clew

int main(int argc, char** argv) {
  using namespace clew;
  peak_memory();
  std::array<Panel, 2> clients = {
      {{"all outcomes known", "clients", {}, {}}, {"5 % unknown", "clients", {}, {}}}};
  by_clients(clients);
  const Panel length = by_length();
  if (argc == 3 && std::string_view(argv[1]) == "--svg")
    std::ofstream(argv[2]) << log_plot({clients[0], clients[1], length}, 0.01, 500);
}
