#include "reports/exploration/sweep_report.h"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "reports/html/html.h"
#include "reports/wording.h"

namespace clew {
namespace {

SweptFault all_cells(const SweepGrid& grid) {
  SweptFault all;
  for (const SweptOperation& operation : grid.operations)
    for (const SweptFault& it : operation.faults) all.add(it);
  return all;
}

// For the open cells of `all`, at the pace so far; `never` if there is none yet.
Nanos time_for_the_rest(const SweepGrid& grid, const SweptFault& all) {
  std::uint64_t rounds = 0;
  for (const SweptOperation& it : grid.operations) rounds += it.completed + it.incomplete;
  if (all.played == 0 || grid.took == Nanos{0} || rounds == 0) return never;
  return grid.took / rounds *
         (all.cells - std::min(all.cells, all.played + all.missed + all.earlier));
}

// `never` if there are no times.
Nanos percentile_of(std::vector<Nanos> times, std::size_t percent) {
  std::ranges::sort(times);
  return times.empty() ? never : times[(times.size() - 1) * percent / 100];
}

void cell_fields(JsonFields& json, SweptFault& it) {
  json("cells", it.cells)("played", it.played)("missed", it.missed)("failed", it.failed);
  json("undecided", it.undecided).optional("earlier", it.earlier, it.earlier > 0);
}

// The most played come first.
std::vector<std::string> swept_faults(const SweepGrid& grid) {
  std::map<std::string, std::uint64_t> played;
  for (const SweptOperation& operation : grid.operations)
    for (const SweptFault& it : operation.faults) played[it.fault] += it.played;
  std::vector<std::string> names;
  names.reserve(played.size());
  for (const auto& [name, count] : played) names.push_back(name);
  std::ranges::stable_sort(names, std::greater(), [&](const auto& it) { return played.at(it); });
  return names;
}

void write_pair(Markup& page, const SweptOperation& operation, const std::string& fault) {
  const auto it = std::ranges::find(operation.faults, fault, &SweptFault::fault);
  if (it == operation.faults.end()) return void(page.element("td", ""));
  const char* state = it->failed > 0      ? "failed"
                      : it->undecided > 0 ? "undecided"
                      : it->played > 0    ? "played"
                                          : "unplayed";
  page.open("td", {{"class", state},
                   {"title", fault + " in " + operation.name + ": " + grouped(it->played) + " of " +
                                 counted(it->cells, "cell") + " played, " + grouped(it->failed) +
                                 " failed, " + grouped(it->undecided) + " undecided, " +
                                 grouped(it->missed) + " missed"}});
  page.text((it->failed > 0 ? "✗ " : it->undecided > 0 ? "? " : "") + grouped(it->played));
  page.element("small", "/" + grouped(it->cells)).close();
}

void write_grid(Markup& page, const SweepGrid& grid) {
  const std::vector<std::string> faults = swept_faults(grid);
  open_scroll(page, "The cells of the sweep");
  page.open("table", {{"class", "sweep"}}).open("thead").open("tr").element("th", "operation");
  for (const std::string& fault : faults) page.open("th").element("span", fault).close();
  page.close().close().open("tbody");
  for (const SweptOperation& operation : grid.operations) {
    page.open("tr").element("th", operation.name, {{"scope", "row"}});
    for (const std::string& fault : faults) write_pair(page, operation, fault);
    page.close();
  }
  page.close().close().close();
  page.element(
      "p",
      "Each box shows how many of its cells were played. A cell is one target at one moment of the "
      "operation, under load or idle. ✗ means that a cell was the last round before a failure, and "
      "? that it was the last in a run without a verdict. An empty box has no cells.",
      {{"class", "note"}});
}

void write_outcomes(Markup& page, const SweepGrid& grid) {
  const auto time_text = [](Nanos time) { return time == never ? "" : format_duration(time); };
  open_table(page, "The operations of the sweep",
             {"operation", "what happens", "#moments", "#completed", "#incomplete",
              "#median recovery", "#90th percentile", "#longest"});
  for (const SweptOperation& it : grid.operations) {
    page.open("tr");
    cell(page, it.name);
    cell(page, it.what, "wide");
    for (const std::uint64_t count : {it.moments, it.completed, it.incomplete})
      cell(page, grouped(count), "num");
    for (const std::size_t percent : {50U, 90U, 100U})
      cell(page, time_text(percentile_of(it.recoveries, percent)), "num");
    page.close();
  }
  close_table(page);
  page.element("p",
               "A recovery lasts from the last heal of a round until each node has served again. A "
               "fault may rightly keep an operation from completing.",
               {{"class", "note"}});
}

}  // namespace

void merge(SweepGrid& all, const SweepGrid& part) {
  all.took += part.took;
  all.tiers.resize(std::max(all.tiers.size(), part.tiers.size()));
  for (std::size_t i = 0; i < part.tiers.size(); ++i) all.tiers[i].add(part.tiers[i]);
  for (const SweptOperation& operation : part.operations) {
    auto same = std::ranges::find(all.operations, operation.name, &SweptOperation::name);
    if (same == all.operations.end())
      same = all.operations.insert(same, {operation.name, operation.what});
    same->moments = std::max(same->moments, operation.moments);
    same->completed += operation.completed;
    same->incomplete += operation.incomplete;
    same->recoveries.insert(same->recoveries.end(), operation.recoveries.begin(),
                            operation.recoveries.end());
    for (const SweptFault& it : operation.faults) {
      auto pair = std::ranges::find(same->faults, it.fault, &SweptFault::fault);
      if (pair == same->faults.end()) pair = same->faults.insert(pair, {it.fault});
      pair->add(it);
    }
  }
}

std::string sweep_summary(const SweepGrid& grid) {
  const SweptFault all = all_cells(grid);
  std::uint64_t pairs = 0, played_pairs = 0;
  for (const SweptOperation& operation : grid.operations)
    for (const SweptFault& it : operation.faults) ++pairs, played_pairs += it.played > 0 ? 1 : 0;
  std::string text = "It played " + grouped(all.played) + " of " + counted(all.cells, "cell") +
                     ", in " + grouped(played_pairs) + " of " + counted(pairs, "pair") +
                     " of an operation and a fault.";
  if (all.earlier > 0)
    text += " Other searches of this build played " + grouped(all.earlier) + " more.";
  for (std::size_t i = 0; i < grid.tiers.size(); ++i)
    if (const SweptFault& tier = grid.tiers[i]; tier.cells > 0)
      text += " Tier " + std::to_string(i + 1) + ": " + grouped(tier.played + tier.earlier) +
              " of " + grouped(tier.cells) + ".";
  const Nanos rest = grid.tiers.empty() ? never : time_for_the_rest(grid, grid.tiers.front());
  if (rest != never && rest > Nanos{0})
    text += " The rest of tier 1 would take " + whole_seconds(rest) + " of the sweep's time.";
  return text;
}

void fields(JsonFields& json, SweepGrid& grid) {
  json("took_ns", grid.took);
  json.derived("rest_ns", [&] { return time_for_the_rest(grid, all_cells(grid)); });
  json.list("operations", grid.operations, [&](SweptOperation& it) {
    json("name", it.name)("what", it.what)("moments", it.moments)("completed", it.completed);
    json("incomplete", it.incomplete);
    json.derived("median_recovery_ns", [&] { return percentile_of(it.recoveries, 50); });
    json("recoveries_ns", it.recoveries);
    json.list("faults", it.faults,
              [&](SweptFault& cells) { cell_fields(json("fault", cells.fault), cells); });
  });
  if (json.has("tiers", !grid.tiers.empty()))
    json.list("tiers", grid.tiers, [&](SweptFault& cells) { cell_fields(json, cells); });
}

void write_sweep(Markup& page, const SweepGrid& grid) {
  if (grid.operations.empty()) return;
  page.element(
      "p",
      "The sweep strikes inside each routine operation, and then waits until every node serves. " +
          sweep_summary(grid));
  write_grid(page, grid);
  write_outcomes(page, grid);
}

}  // namespace clew
