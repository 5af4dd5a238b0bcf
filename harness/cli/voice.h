#pragma once

#include <cstddef>
#include <cstdint>

#include "harness/clock.h"

namespace clew {

enum class When : std::uint8_t { automatic, always, not_at_all };
enum class ProgressStyle : std::uint8_t { terminal, lines, json, none };

// The output options, which all commands share.
struct Voice {
  bool json = false;     // stdout carries one JSON document instead of text.
  bool quiet = false;    // No progress.
  bool verbose = false;  // The long summary, and progress with each fault and leader.
  When colour = When::automatic;
  ProgressStyle progress = ProgressStyle::none;  // What --progress comes to.
  Nanos progress_interval{};                     // Of lines.
  std::size_t report_max_mb = 25;
};

}  // namespace clew
