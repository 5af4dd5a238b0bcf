#pragma once

#include <string>

#include "harness/io/json_fields.h"
#include "harness/records/sweep_grid.h"
#include "reports/html/markup.h"

// The sweep in the reports of a search and in a dossier.
namespace clew {

// Adds the sweep of another shard, which had other cells.
void merge(SweepGrid& all, const SweepGrid& part);

std::string sweep_summary(const SweepGrid& grid);  // "412 of 31,006 cells in 14 operations; ..."
void fields(JsonFields& json, SweepGrid& grid);
// The grid of operations by faults, and a table of the operations' outcomes. Nothing if it is
// empty.
void write_sweep(Markup& page, const SweepGrid& grid);

}  // namespace clew
