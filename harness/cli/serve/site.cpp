#include "harness/cli/serve/site.h"

#include <sys/stat.h>

#include <algorithm>
#include <map>

#include "harness/error.h"
#include "harness/store/store.h"
#include "harness/util/text.h"
#include "reports/html/frame.h"
#include "reports/html/trend.h"

namespace clew {
namespace {

// Another's page inside ours may draw and compute, but ask nobody for anything.
constexpr const char* report_policy =
    "connect-src 'none'; img-src data: blob:; form-action 'none'; base-uri 'none'; "
    "frame-ancestors 'none'";
constexpr const char* dossier_policy =
    "default-src 'none'; style-src 'unsafe-inline'; form-action 'none'; base-uri 'none'; "
    "frame-ancestors 'none'";
constexpr const char* file_policy = "default-src 'none'; sandbox; frame-ancestors 'none'";

HttpAnswer page(std::string body, int status = 200) {
  HttpAnswer answer{.status = status, .body = std::move(body)};
  answer.headers = {{"Content-Type", "text/html; charset=utf-8"},
                    {"Content-Security-Policy", serve_policy()}};
  return answer;
}

HttpAnswer not_found() {
  return page(problem_page("Not found", "There is no such run, file or page."), 404);
}

HttpAnswer see(const std::string& where) {
  HttpAnswer answer = page(problem_page("Elsewhere", where), 303);
  answer.headers.emplace_back("Location", where);
  return answer;
}

std::string type_of(const std::vector<std::string>& parts) {
  static const std::map<std::string, std::string> types{
      {".json", "application/json"},        {".xml", "application/xml"},
      {".gz", "application/gzip"},          {".svg", "image/svg+xml"},
      {".db", "application/octet-stream"},  {".wal", "application/octet-stream"},
      {".snap", "application/octet-stream"}};
  const auto known = types.find(std::filesystem::path(parts.back()).extension().string());
  return known == types.end() ? "text/plain; charset=utf-8" : known->second;
}

std::vector<std::pair<std::string, std::string>> headers_of(const StorePath& parts, bool is_page) {
  if (!is_page) return {{"Content-Type", type_of(parts)}, {"Content-Security-Policy", file_policy}};
  return {
      {"Content-Type", "text/html; charset=utf-8"},
      {"Content-Security-Policy", parts.back() == "report.html" ? report_policy : dossier_policy}};
}

std::string address_of(const StorePath& parts) {
  std::string address = "/run";
  for (const std::string& part : parts) address += "/" + percent_encoded(part);
  return address;
}

// The batch with this folder, or else the one that has made the run there; null if there is none.
const BatchDigest* batch_of(const std::vector<BatchDigest>& batches, const StorePath& parts) {
  const Digest folder{.name = parts.at(0), .stamp = parts.at(1)};
  const auto names_it = [&](const auto& it) { return it.run.is(folder); };
  const auto found = std::ranges::find_if(batches, [&](const BatchDigest& it) {
    return run_name(it) == run_name(folder) || std::ranges::any_of(it.findings, names_it) ||
           std::ranges::any_of(it.rows, names_it);
  });
  return found == batches.end() ? nullptr : &*found;
}

// "/run/a%20b/c" without its first `from` parts. Parts are split before they are decoded: a %2F
// is part of a name, which then names nothing.
std::vector<std::string> parts_of(std::string_view path) {
  std::vector<std::string> parts;
  while (!path.empty()) {
    path.remove_prefix(1);
    const std::string_view part = path.substr(0, path.find('/'));
    path.remove_prefix(part.size());
    if (!part.empty() || !path.empty()) parts.push_back(percent_decoded(part));
  }
  return parts;
}

std::vector<Listed> merged_listing(std::vector<Listed> files, const std::vector<Listed>& more) {
  std::map<std::string, std::uint64_t> sizes;
  files.insert(files.end(), more.begin(), more.end());
  for (const Listed& file : files) sizes.emplace(file.name, file.size);
  files.clear();
  for (const auto& [name, size] : sizes) files.push_back({.name = name, .size = size});
  return files;
}

}  // namespace

HttpAnswer Site::answer(const std::string& target) {
  const std::size_t mark = target.find('?');
  const std::string path = target.substr(0, mark);
  const Query query(mark == std::string::npos ? std::string_view()
                                              : std::string_view(target).substr(mark + 1));
  if (path == "/") {
    last_overview_ = target;
    return page(store_page({store_.runs(), batches_.all()}, query));
  }
  if (path == "/batches") return page(batch_list_page({{}, batches_.all()}, query));
  if (path == "/trend") return trend(query);
  if (path == "/compare") return compare(query);
  std::vector<std::string> parts = parts_of(path);
  const std::string first = parts.empty() ? "" : parts.front();
  if (!parts.empty()) parts.erase(parts.begin());
  if (first == "live" && parts.size() == 2) return live(parts[0], parts[1]);
  if (first == "run" && parts.size() >= 2) return folder_or_file(parts, path.ends_with('/'));
  if (first == "page" && parts.size() >= 2) return stored_page(parts, path.ends_with('/'));
  return not_found();
}

HttpAnswer Site::trend(const Query& query) {
  if (!query.get("kind").empty()) return page(batch_trend_page({{}, batches_.all()}, query));
  const Digest job = job_in(query);
  const std::vector<Digest> skimmed = store_.runs();
  for (const Digest* run : trend_runs(skimmed, job)) store_.run(run->name, run->stamp);
  return page(trend_page(store_.runs(), job));  // Now with the figures of these.
}

HttpAnswer Site::compare(const Query& query) {
  const std::vector<std::string> asked = query.all("run");
  if (asked.size() != 2)
    return page(problem_page("Choose two runs", "Tick exactly two runs in the list, then compare."),
                400);
  try {
    return page(compare_page(compared(asked[0]), compared(asked[1])));
  } catch (const UsageError& e) { return page(problem_page("Cannot compare", e.what()), 404); }
}

Compared Site::compared(const std::string& run) {
  const std::size_t slash = run.find('/');
  const std::string stamp = slash == std::string::npos ? "" : run.substr(slash + 1);
  const auto digest = store_.run(run.substr(0, slash), stamp);
  if (!digest) throw UsageError("there is no run " + run);
  if (digest->state != Digest::State::finished) throw UsageError(run + " has no results");
  Compared one{.run = *digest,
               .results = results_from_json(store_.text({digest->name, stamp, "results.json"}))};
  try {
    one.options = run_info_from_json(store_.text({digest->name, stamp, "run.json"})).options;
  } catch (const UsageError&) {}  // Of a history from elsewhere: then there are none to tell.
  return one;
}

HttpAnswer Site::live(const std::string& name, const std::string& stamp) {
  const auto run = store_.run(name, stamp);
  if (!run) return not_found();
  if (run->state == Digest::State::finished) return see(run_page(*run));
  try {
    return page(live_page(*run, live_from_json(store_.text({name, stamp, "live.json"}))));
  } catch (const UsageError&) {  // It ended, or never began, without a word.
    return see(run_link(*run));
  }
}

// Only where clew itself writes a page. What else a run holds may come from the system under test.
bool Site::is_own_page(const StorePath& parts) const {
  const bool in_campaign = parts.front() == matrices_folder && store_.is_batch(parts[0], parts[1]);
  if (parts.size() == 3)
    return parts[2] == "report.html" || (in_campaign && parts[2] == "certification.html");
  // test-all/NAME/2-of-5/runs/JOB/TIME/report.html
  return in_campaign && parts.size() == 7 && (parts[3] == "runs" || parts[3] == "search") &&
         parts[6] == "report.html" &&
         !store_.mark({parts[0], parts[1], parts[2], campaign_journal}).empty();
}

std::vector<LinkBack> Site::links_back(const StorePath& parts) {
  std::vector<LinkBack> links{{"← Overview", last_overview_}};
  const BatchDigest* batch = batch_of(batches_.all(), parts);
  const bool is_of_batch = parts.size() == 3 && store_.is_batch(parts[0], parts[1]);
  if (batch != nullptr && !is_of_batch)
    links.push_back({"← Its " + std::string(batch->kind_name()), batch_page_link(*batch)});
  if (batch != nullptr && is_of_batch && !batch->series.empty())
    links.push_back({"Trend", batch_trend_link(*batch)});
  links.push_back({"Files", address_of({parts.begin(), parts.end() - 1}) + "/"});
  return links;
}

// Pages link to each other by relative paths, so those that they lead to have links back too.
HttpAnswer Site::stored_page(const StorePath& parts, bool slash) {
  if (!slash && is_own_page(parts)) try {
      std::string text = store_.text(parts);
      return {.headers = headers_of(parts, true),
              .body = with_links_back(std::move(text), links_back(parts))};
    } catch (const UsageError&) {  // Missing, or too large to hold.
      return folder_or_file(parts, slash);
    }
  return see(address_of(parts) + (slash ? "/" : ""));
}

HttpAnswer Site::folder(const StorePath& parts, std::vector<Listed> files) {
  StorePath path = parts;
  path.emplace_back();
  for (Listed& file : files) {
    path.back() = file.name;
    file.is_page = is_own_page(path);
  }
  const FolderListing listing{.path = {parts.begin() + 2, parts.end()}, .files = std::move(files)};
  const std::vector<BatchDigest>& batches = batches_.all();
  const BatchDigest* batch = batch_of(batches, parts);
  if (batch != nullptr && store_.is_batch(parts[0], parts[1]))
    return page(batch_folder_page({store_.runs(), batches}, *batch, listing));
  const auto run = store_.run(parts[0], parts[1]);
  return run ? page(run_folder_page(*run, batch, listing)) : not_found();
}

HttpAnswer Site::folder_or_file(const StorePath& parts, bool slash) {
  bool is_folder = false;
  if (const Fd top = store_.open({parts[0], parts[1]}, is_folder); !top || !is_folder)
    return not_found();
  if (store_.may_show_secret(parts))
    return page(
        problem_page("Not shown",
                     "This may have a secret. Its owner can read it in the store's folder."),
        403);
  is_folder = false;
  Fd opened = store_.open(parts, is_folder);
  std::vector<Listed> listing = is_folder ? store_.list(opened) : std::vector<Listed>{};
  if (!opened || is_folder) try {
      ArchivedPath archived = store_.archived(parts);
      if (!opened) opened = std::move(archived.file), is_folder = archived.is_folder;
      listing = merged_listing(std::move(listing), archived.listing);
    } catch (const std::runtime_error& e) {
      if (!opened) return page(problem_page("Cannot unpack the run", e.what()), 500);
    }
  if (!is_folder && (!opened || slash)) return not_found();
  if (is_folder) return slash ? folder(parts, std::move(listing)) : see(address_of(parts) + "/");
  return {.headers = headers_of(parts, is_own_page(parts)), .file = std::move(opened)};
}

}  // namespace clew
