#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "reports/results/results.h"

// Space-time diagrams: a line for each node, and the messages between them.
namespace clew {

struct DiagramWindow {
  Nanos from{}, to{};
  Nanos focus{};  // What is near this moment is drawn first.
};

struct Diagram {
  std::string title{};
  std::string svg{}, narrow_svg{};  // Each is a document of its own. Empty if it cannot be drawn.
  std::string caption{};            // What it leaves out, and why.
};

// One for each of the first findings, and a close-up of the first symptom if messages were
// recorded. None for a history from elsewhere.
std::vector<Diagram> draw_findings(const std::filesystem::path& run_dir, const Results& results);

Diagram draw_diagram(const std::filesystem::path& run_dir, const Results& results,
                     const DiagramWindow& window);

// How far a second run must record for draw_findings().
Nanos last_moment_to_record(const Results& results);

}  // namespace clew
