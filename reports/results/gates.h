#pragma once

#include <string>
#include <string_view>

#include "reports/results/results.h"

namespace clew {

// A condition on a run's figures, as typed: "recovery<10s", "outage<5s", "p99<100ms",
// or "quorum", the claim (n-1)/2. Throws UsageError naming the nearest.
Gate parse_gate(const std::string& text);
std::vector<Gate> parse_gates(const std::vector<std::string>& texts);

// Fills in, for each of the results' gates, what was measured and whether it held. One
// that cannot apply to this run, as recovery where nothing was broken, is skipped.
void measure_gates(Results& results);

bool failed(const Gate& gate);
std::string_view gate_mark(const Gate& gate);   // ✓ ✗ –
std::string_view gate_words(const Gate& gate);  // "held", "failed", "skipped"

// "gate p99<1s held: ..."
std::string gate_line(const Gate& gate);

}  // namespace clew
