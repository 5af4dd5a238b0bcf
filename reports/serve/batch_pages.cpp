#include <algorithm>
#include <span>

#include "harness/util/text.h"
#include "reports/html/frame.h"
#include "reports/html/html.h"
#include "reports/html/spark.h"
#include "reports/html/trend.h"
#include "reports/serve/pages.h"
#include "reports/serve/paging.h"
#include "reports/wording.h"

namespace clew {
namespace {

bool batch_mentions(const BatchDigest& batch, const std::string& wanted) {
  std::string text = batch_heading(batch) + "\n" + batch_verdict(batch) + "\n" +
                     time_text(batch.started) + "\n" + batch.stamp + "\n" + batch.batch;
  for (const ListedFinding& finding : batch.findings)
    text += "\n" + finding.title + "\n" + finding.sentence;
  for (const std::string& note : batch.notes) text += "\n" + note;
  return ascii_lower(text).find(wanted) != std::string::npos;
}

void batch_table(Markup& page, std::span<const BatchDigest* const> batches) {
  open_scroll(page, "Searches, matrices and dossiers");
  page.open("table", {{"class", "runs"}});
  table_head(page, {"verdict", "what", "time (UTC)", "findings"});
  page.open("tbody");
  for (const BatchDigest* batch : batches) {
    page.open("tr");
    verdict_cell(page, *batch);
    page.open("td").element("a", batch_heading(*batch), {{"href", batch_page_link(*batch)}});
    page.text(" ").open("small").element("a", "files", {{"href", run_link(*batch)}});
    if (!batch->series.empty())
      page.text(" ").element("a", "trend", {{"href", batch_trend_link(*batch)}});
    page.close().close();
    cell(page, time_text(batch->started), "short");
    std::vector<std::string> titles;
    titles.reserve(batch->findings.size());
    for (const ListedFinding& finding : batch->findings)
      titles.push_back(finding.title + (finding.is_waived ? " (waived)" : ""));
    cell(page, plain(batch->problem.empty() ? join(titles, "; ") : batch->problem, 400));
    page.close();
  }
  close_table(page);
}

// The batches that had one cause, the oldest first.
struct CauseHistory {
  std::string cause{};
  std::vector<const BatchDigest*> seen{};
};

void cause_table(Markup& page, const std::vector<const BatchDigest*>& series) {
  std::vector<CauseHistory> causes;
  for (const BatchDigest* batch : series)
    for (const ListedFinding& finding : batch->findings) {
      const auto known = std::ranges::find(causes, finding.cause, &CauseHistory::cause);
      if (known == causes.end())
        causes.push_back({finding.cause, {batch}});
      else if (known->seen.back() != batch)
        known->seen.push_back(batch);
    }
  if (causes.empty()) return;
  std::ranges::reverse(causes);
  page.element("h2", "Findings");
  open_table(page, "Findings", {"finding", "#seen in", "first", "last"});
  for (const CauseHistory& it : causes) {
    page.open("tr");
    cell(page, plain(it.cause));
    cell(page, grouped(it.seen.size()) + " of " + grouped(series.size()), "num");
    for (const BatchDigest* batch : {it.seen.front(), it.seen.back()})
      page.open("td")
          .element("a", time_text(batch->started), {{"href", batch_page_link(*batch)}})
          .close();
    page.close();
  }
  close_table(page);
}

template <class Count>
void count_line(Markup& page, const std::string& title,
                const std::vector<const BatchDigest*>& series, const Count& count) {
  std::vector<std::optional<double>> values;
  std::uint64_t most = 0;
  for (const BatchDigest* batch : series) {
    values.emplace_back(static_cast<double>(count(*batch)));
    most = std::max<std::uint64_t>(most, count(*batch));
  }
  page.open("div").element("h3", title);
  sparkline(page, values, title + ", at most " + grouped(most), 480);
  page.element("p", "0 to " + grouped(most) + ", oldest first", {{"class", "note"}}).close();
}

}  // namespace

std::string batch_list_page(const StoreContents& store, const Query& query) {
  const std::string wanted = ascii_lower(query.get("q"));
  std::vector<const BatchDigest*> shown;
  for (const BatchDigest& batch : store.batches)
    if (batch_mentions(batch, wanted)) shown.push_back(&batch);
  const Paging paging(query, shown.size());
  const std::string title = "Searches, matrices and dossiers";
  return framed(title, [&](Markup& page) {
    page.element("h1", title);
    page.open("form",
              {{"class", "filter"}, {"method", "get"}, {"action", "/batches"}, {"role", "search"}});
    page.open("label").text("text");
    page.leaf("input", {{"type", "search"}, {"name", "q"}, {"value", query.get("q")}});
    page.close().element("button", "Show").close();
    page.element(
        "p",
        store.batches.empty()
            ? "There is none in this store folder yet. clew explore, clew test-all and clew "
              "certify make them."
            : grouped(shown.size()) + " of " + grouped(store.batches.size()),
        {{"class", "note"}});
    if (!shown.empty()) batch_table(page, std::span(shown).subspan(paging.first(), paging.size()));
    paging.links(page, "/batches", query);
  });
}

std::string batch_trend_page(const StoreContents& store, const Query& query) {
  const std::string kind = query.get("kind"), of = query.get("of");
  const auto newest = std::ranges::find_if(store.batches, [&](const BatchDigest& it) {
    return it.kind_name() == kind && it.series == of;
  });
  const std::string title = "Trend of the " + plain(kind, 20) + " " + plain(of, 100);
  return framed(title, [&](Markup& page) {
    page.element("h1", title);
    if (newest == store.batches.end()) {
      page.element("p", "This store has none.");
      return;
    }
    std::vector<const BatchDigest*> series = store.series_up_to(*newest, most_trend_runs);
    page.element("h2", series.size() == 1 ? "The only one" : "The last " + grouped(series.size()));
    batch_strip(page, series);
    page.open("div", {{"class", "tables"}});
    count_line(page, "findings", series, [](const BatchDigest& it) { return it.findings.size(); });
    count_line(page, "runs", series, [](const BatchDigest& it) { return it.runs; });
    page.close();
    cause_table(page, series);
    page.element("h2", "Verdicts");
    std::ranges::reverse(series);
    batch_table(page, series);
  });
}

}  // namespace clew
