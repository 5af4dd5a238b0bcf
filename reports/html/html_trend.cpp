#include "reports/html/html.h"
#include "reports/html/trend.h"
#include "reports/results/recording.h"
#include "reports/wording.h"

namespace clew {

void html_trend(Markup& page, const Results& results, const Recording& recording) {
  const Digest job = digest_of(results);
  const std::vector<const Digest*> runs = trend_runs(recording.job, job);
  if (recording.job.size() < 2) return;
  page.open("section", {{"id", "trend"}});
  page.element("h2", "Trend");
  page.element(
      "p", "The last " + counted(runs.size(), "run") +
               " of this job with the same options in this store folder, oldest first; this one "
               "is the last.");
  trend_left_out(page, recording.job, job);
  trend_strip(page, runs, false);
  trend_rates(page, runs);
  trend_lines(page, runs);
  page.close();
}

}  // namespace clew
