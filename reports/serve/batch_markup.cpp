#include "reports/serve/batch_markup.h"

#include <algorithm>
#include <chrono>
#include <ctime>

#include "harness/util/text.h"
#include "reports/certification/whole_words.h"
#include "reports/html/frame.h"
#include "reports/html/html.h"
#include "reports/wording.h"

namespace clew {
namespace {

constexpr std::size_t most_cards = 10, findings_on_first_page = 5, most_notes = 5,
                      strip_length = 14;
// Less than a day, so that the night before is not part of it.
constexpr std::chrono::seconds one_night = std::chrono::hours(12);

std::chrono::seconds start_of_batch(const BatchDigest& batch) {
  std::tm time{};
  return std::chrono::seconds(
      ::strptime(batch.started.c_str(), "%Y%m%dT%H%M%S", &time) == nullptr ? 0 : ::timegm(&time));
}

int urgency_of(const ListedFinding& finding) {
  if (finding.is_waived) return 0;
  if (!finding.novelty || finding.novelty == Novelty::known) return finding.novelty ? 1 : 2;
  return finding.novelty == Novelty::fresh ? 4 : 3;
}

void finding_item(Markup& page, const StoreContents& store, const BatchDigest& batch,
                  const ListedFinding& finding) {
  page.open("li");
  if (finding.is_waived || finding.novelty) {
    const std::string tag(finding.is_waived ? "waived" : to_string(*finding.novelty));
    page.element("span", tag, {{"class", "tag " + tag}}).text(" ");
  }
  const std::string title = plain(finding.title, 160);
  const Digest* run = store.run_at(finding.run);
  if (run != nullptr)
    page.element("a", title, {{"href", run_page(*run)}});
  else if (batch.has_report && !finding.anchor.empty())
    page.element("a", title,
                 {{"href", batch_page_link(batch) + "#" + percent_encoded(finding.anchor)}});
  else
    page.element("b", title);
  if (finding.runs > 0) page.text(", in " + counted(finding.runs, "run"));
  if (run == nullptr && !finding.run.stamp.empty())
    page.text("; its run is not in this store folder");
  page.element("p", whole_words(finding.sentence, 220), {{"class", "note"}}).close();
}

void finding_items(Markup& page, const StoreContents& store, const BatchDigest& batch,
                   std::size_t most) {
  if (batch.findings.empty()) return;
  std::vector<ListedFinding> order = batch.findings;
  std::ranges::stable_sort(order, std::greater(), urgency_of);
  page.open("ul");
  for (std::size_t i = 0; i < std::min(order.size(), most); ++i)
    finding_item(page, store, batch, order[i]);
  if (order.size() > most)
    page.open("li")
        .element("a", counted(order.size() - most, "more finding"), {{"href", run_link(batch)}})
        .close();
  page.close();
}

void card_history(Markup& page, const StoreContents& store, const BatchDigest& batch) {
  const std::vector<const BatchDigest*> series = store.series_up_to(batch, strip_length);
  page.open("div", {{"class", "history"}});
  if (series.size() > 1) {
    const BatchDigest& before = *series[series.size() - 2];
    batch_strip(page, series);
    page.open("span").text("Before it: ");
    page.element("a", batch_verdict(before), {{"href", batch_page_link(before)}});
    page.text(" on " + time_text(before.started)).close();
  }
  if (!batch.series.empty()) page.element("a", "trend", {{"href", batch_trend_link(batch)}});
  page.element("a", "files", {{"href", run_link(batch)}}).close();
}

bool is_collected(const StoreContents& store, const BatchDigest& batch) {
  return batch.is_shard && std::ranges::any_of(store.batches, [&](const BatchDigest& it) {
           return !it.is_shard && it.kind == batch.kind && it.batch == batch.batch;
         });
}

// One that died before it had a name has no series, and gives way to any later one of its kind.
bool is_outdated(const std::vector<const BatchDigest*>& newer, const BatchDigest& batch) {
  return std::ranges::any_of(newer, [&](const BatchDigest* it) {
    return it->same_series(batch) || (batch.series.empty() && it->kind == batch.kind);
  });
}

}  // namespace

const Digest* StoreContents::run_at(const RunPlace& place) const {
  const auto found = std::ranges::find_if(runs, [&](const Digest& run) { return place.is(run); });
  return found == runs.end() ? nullptr : &*found;
}

std::vector<const BatchDigest*> StoreContents::series_up_to(const BatchDigest& batch,
                                                            std::size_t most) const {
  std::vector<const BatchDigest*> series;
  for (const BatchDigest& it : batches)
    if (series.size() < most && (&it == &batch || (!series.empty() && it.same_series(batch))))
      series.push_back(&it);
  std::ranges::reverse(series);
  return series;
}

std::string batch_page_link(const BatchDigest& batch) {
  return batch.has_report ? run_link(batch, stored_pages) + batch.report_file() : run_link(batch);
}

std::string batch_trend_link(const BatchDigest& batch) {
  return "/trend?kind=" + std::string(batch.kind_name()) + "&of=" + percent_encoded(batch.series);
}

std::string batch_heading(const BatchDigest& batch) {
  std::string kind = capitalized(std::string(batch.kind_name()));
  if (batch.title.empty()) return kind;
  return kind + (batch.kind == BatchDigest::Kind::matrix ? " " : " of ") + plain(batch.title, 100);
}

std::string batch_verdict(const BatchDigest& batch) {
  if (batch.state == Digest::State::damaged) return "! damaged";
  return std::string(batch.above.mark()) + " " + batch.above.words;
}

void batch_strip(Markup& page, const std::vector<const BatchDigest*>& series) {
  page.open("ol", {{"class", "strip"}, {"aria-label", "Verdicts, oldest first"}});
  for (const BatchDigest* batch : series) {
    const std::string about = batch->above.words + ", " + time_text(batch->started);
    page.open("li");
    page.element("a", batch->above.mark(),
                 {{"href", batch_page_link(*batch)},
                  {"class", "v-" + std::string(verdict_name(*batch))},
                  {"title", about},
                  {"aria-label", about}});
    page.close();
  }
  page.close();
}

void batch_card(Markup& page, const StoreContents& store, const BatchDigest& batch,
                std::size_t most_findings) {
  page.open("article", {{"class", "banner batch " + std::string(batch.above.style())}});
  page.open("h3").element("strong", batch_verdict(batch)).text(" ");
  page.element("a", batch_heading(batch), {{"href", batch_page_link(batch)}}).text(" ");
  page.element("small", time_text(batch.started) +
                            (batch.batch.empty() ? "" : ", batch " + plain(batch.batch, 60)));
  page.close();
  page.element("p", plain(batch.problem.empty() ? batch.sentence : batch.problem, 400),
               {{"class", "note"}});
  finding_items(page, store, batch, most_findings);
  const std::size_t notes = std::min(batch.notes.size(), std::max(most_notes, most_findings));
  for (std::size_t i = 0; i < notes; ++i)
    page.element("p", whole_words(batch.notes[i], 300), {{"class", "note"}});
  if (batch.notes.size() > notes)
    page.element("p", counted(batch.notes.size() - notes, "more note"), {{"class", "note"}});
  card_history(page, store, batch);
  page.close();
}

void matrix_rows(Markup& page, const StoreContents& store, const BatchDigest& matrix) {
  if (matrix.rows.empty()) return;
  page.element("h2", "Runs");
  open_scroll(page, "Runs");
  page.open("table", {{"class", "runs"}});
  table_head(page, {"#run", "verdict", "plan", "failures", "#seed"});
  page.open("tbody");
  for (const MatrixRow& row : matrix.rows) {
    const Digest* run = store.run_at(row.run);
    page.open("tr");
    cell(page, std::to_string(row.number), "num");
    // A run knows better words, but not that the matrix has waived it.
    if (run != nullptr && run->above.stands == row.above.stands)
      verdict_cell(page, *run);
    else
      verdict_cell(page, {.state = Digest::State::finished, .above = row.above});
    if (run != nullptr)
      page.open("td").element("a", plain(row.plan), {{"href", run_page(*run)}}).close();
    else
      cell(page, plain(row.plan));
    cell(page, plain(row.failures, 400));
    cell(page, std::to_string(row.seed), "num seed");
    page.close();
  }
  close_table(page);
}

void newest_batches(Markup& page, const StoreContents& store) {
  if (store.batches.empty()) return;
  const std::chrono::seconds dusk = start_of_batch(store.batches.front()) - one_night;
  std::vector<const BatchDigest*> newest;
  for (const BatchDigest& batch : store.batches)
    if ((start_of_batch(batch) > dusk || !is_outdated(newest, batch)) &&
        !is_collected(store, batch))
      newest.push_back(&batch);
  page.element("h2", "Newest searches, matrices and dossiers");
  std::uint64_t hidden_failures = 0;
  for (std::size_t i = 0; i < newest.size(); ++i)
    if (i < most_cards)
      batch_card(page, store, *newest[i], findings_on_first_page);
    else if (newest[i]->above.stands != Standing::pass)
      ++hidden_failures;
  page.open("p");
  if (newest.size() > most_cards)
    page.text(grouped(newest.size() - most_cards) + " more are left out, of which " +
              grouped(hidden_failures) + " did not pass. ");
  page.element("a", "All searches, matrices and dossiers", {{"href", "/batches"}}).close();
}

}  // namespace clew
