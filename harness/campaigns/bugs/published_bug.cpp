#include "harness/campaigns/bugs/published_bug.h"

#define TOML_EXCEPTIONS 1
#define TOML_HEADER_ONLY 0
#include <toml++/toml.h>

#include <algorithm>
#include <sstream>

#include "harness/cli/options/chosen_system.h"
#include "harness/error.h"
#include "harness/io/regular_file.h"
#include "harness/io/sha256.h"
#include "harness/io/toml_file.h"
#include "harness/systems/described/described_system.h"
#include "harness/systems/servers.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"

namespace clew {
namespace {

bool is_version_range(const std::string& range) {
  const std::vector<std::string> bounds = split_by(range, "..");
  const auto is_number = [](const std::string& part) {
    return !part.empty() && part.find_first_not_of("0123456789") == std::string::npos;
  };
  return range != ".." && bounds.size() <= 2 &&
         std::ranges::all_of(bounds, [&](const std::string& bound) {
           return bound.empty() || std::ranges::all_of(split_by(bound, "."), is_number);
         });
}

// A bound with fewer numbers stands for its whole series.
bool is_in_range(const std::string& version, const std::string& range) {
  const std::vector<std::string> bounds = split_by(range, "..");
  std::vector<std::string> numbers = split_by(version, ".");
  numbers.resize(std::min(numbers.size(), split_by(bounds.back(), ".").size()));
  return !older(version, bounds.front()) &&
         (bounds.back().empty() || !older(bounds.back(), join(numbers, ".")));
}

class BugTable {
 public:
  BugTable(const std::string& file, const toml::table& parent, const std::string& key,
           const std::string& name)
      : file_(file), name_(name), table_(parent[key].as_table()) {
    if (table_ == nullptr)
      throw UsageError(file + ": the table " + name + " is missing; see docs/reference/bugs.md");
  }

  const toml::table& table() const { return *table_; }

  [[noreturn]] void fail(const toml::node& node, const std::string& what) const {
    throw UsageError(file_ + ":" + std::to_string(node.source().begin.line) + ": " + what);
  }

  void need_keys(const std::vector<std::string>& needed, std::vector<std::string> known) const {
    known.insert(known.begin(), needed.begin(), needed.end());
    for (const auto& [key, node] : *table_)
      if (!contains(known, key.str()))
        fail(node, unknown_name("key of " + name_, key.str(), known));
    for (const std::string& key : needed)
      if (!table_->contains(key)) fail(*table_, name_ + " needs the key " + key);
  }

  std::string text(const std::string& key) const {
    const toml::node* node = table_->get(key);
    return node == nullptr ? "" : text(*node, key);
  }

  std::vector<std::string> texts(const std::string& key) const {
    const toml::node* node = table_->get(key);
    if (node == nullptr) return {};
    if (!node->is_array() || node->as_array()->empty())
      fail(*node, key + " must be a list of one or more strings");
    std::vector<std::string> all;
    for (const toml::node& each : *node->as_array()) all.push_back(text(each, "each of " + key));
    return all;
  }

  PublishedBug::Setup setup() const {
    PublishedBug::Setup setup{.system = text("system"), .options = texts("options")};
    for (const std::string& word : setup.options)
      if (!word.starts_with("--") || word.find(' ') < word.find('='))
        fail(*table_->get("options"), "write '" + word + "' as \"--name=value\"");
    return setup;
  }

  // By default the version that `system` names, if any.
  std::vector<std::string> versions() const {
    std::vector<std::string> ranges = texts("versions");
    for (const std::string& range : ranges)
      if (!is_version_range(range))
        fail(*table_->get("versions"),
             "write '" + range + R"(' as "3.5.1", "3.5", "3.5.0..3.5.2" or "..3.6")");
    if (const auto named = read_system(text("system")).versions; named && ranges.empty())
      ranges = {*named};
    return ranges;
  }

  RecordedRate rate() const {
    constexpr std::int64_t most_runs = 100'000;
    need_keys({"failed", "runs"}, {"faults", "plan"});
    const std::int64_t failed = (*table_)["failed"].value_exact<std::int64_t>().value_or(-1);
    const std::int64_t runs = (*table_)["runs"].value_exact<std::int64_t>().value_or(0);
    if (failed < 0 || runs < 1 || failed > runs || runs > most_runs)
      fail(*table_, name_ + " needs integers: runs from 1 to 100000, and failed from 0 to runs");
    const std::vector<std::string> faults = texts("faults");
    return {{static_cast<std::uint64_t>(failed), static_cast<std::uint64_t>(runs)},
            {faults.begin(), faults.end()},
            text("plan")};
  }

 private:
  std::string text(const toml::node& node, const std::string& key) const {
    std::string found = node.value_exact<std::string>().value_or("");
    if (found.empty()) fail(node, key + " must be a string that is not empty");
    return found;
  }

  std::string file_, name_;
  const toml::table* table_;
};

toml::table parse_bug_toml(const std::string& text, const std::string& file) try {
  need_shallow_keys(text, file);
  return toml::parse(text, file);
} catch (const toml::parse_error& e) {
  throw UsageError(file + ":" + std::to_string(e.source().begin.line) + ": " +
                   std::string(e.description()));
}

// The same however the file is laid out. Files record it, so it must not change.
std::string plan_hash(std::vector<std::string> options, const toml::node* faults) {
  constexpr std::size_t digits = 12;
  options = RunCommand("", options).erase({"bin"}).stored_options();
  std::ranges::sort(options);
  std::ostringstream text;
  text << join(options, " ");
  if (faults != nullptr) text << toml::json_formatter(*faults, toml::format_flags::none);
  std::string plan = text.str();
  std::erase_if(plan, [](char c) { return c == ' ' || c == '\n'; });
  return to_hex(sha256(plan)).substr(0, digits);
}

std::string bug_text_of(const std::filesystem::path& file) {
  constexpr std::size_t largest_file = 1 << 20;
  return read_regular_file(std::filesystem::weakly_canonical(file), largest_file);
}

std::string located_system(const std::string& system, const std::filesystem::path& bug_file) {
  const std::filesystem::path name = read_system(system).name, folder = bug_file.parent_path();
  if (!is_described(name)) return system;
  for (const std::filesystem::path& place :
       {folder / name, folder / name.filename(), folder / ".." / name.filename(), name})
    if (std::error_code error; std::filesystem::exists(place, error))
      return place.string() + system.substr(name.string().size());
  return folder / system;
}

}  // namespace

PublishedBug::Setup PublishedBug::fixed() const {
  RunCommand command("", affected.options);
  const RunCommand changes("", cure.options);
  for (const auto& option : changes.options) command.erase({option.name});
  return {cure.system.empty() ? affected.system : cure.system,
          command.add(changes).stored_options()};
}

std::string PublishedBug::why_rate_is_void(bool is_simulated) const {
  if (!recorded.is_known()) return {};
  if (is_simulated != contains(affected.options, "--cluster=sim"))
    return "its rate was measured on another kind of cluster; leave out --cluster";
  if (recorded.plan.empty() || recorded.plan == plan) return {};
  return "its options or faults have changed since its rate was measured; undo that, or run clew "
         "minimize on the old build again";
}

std::string PublishedBug::cure_text() const {
  return cure.system + (cure.system.empty() || cure.options.empty() ? "" : " ") +
         join(cure.options, " ");
}

bool PublishedBug::affects(const std::string& version) const {
  return versions.empty() || std::ranges::any_of(versions, [&](const std::string& range) {
           return is_in_range(version, range);
         });
}

bool PublishedBug::shows_in(const Results& results) const {
  return results.outcome == Outcome::invalid &&
         std::ranges::any_of(results.findings, [&](const RuledFinding& finding) {
           return contains(findings, finding.anomaly) || contains(findings, finding.diagnosis);
         });
}

PublishedBug parse_bug(const std::string& text, const std::filesystem::path& file) {
  const toml::table root = parse_bug_toml(text, file.string());
  const BugTable bug(file.string(), root, "bug", "[bug]");
  // A misspelt [[fault]] must not turn into a run without faults.
  for (const auto& [key, node] : root)
    if (key != "bug" && key != "fault")
      bug.fail(node, unknown_name("table", key.str(), {"bug", "fault"}));
  bug.need_keys({"title", "explanation", "system", "findings"},
                {"link", "options", "fixed", "versions", "claims", "rate", "images"});
  PublishedBug::Setup cure;
  if (bug.table().contains("fixed")) {
    const BugTable fixed(file.string(), bug.table(), "fixed", "[bug.fixed]");
    fixed.need_keys({}, {"system", "options"});
    if (fixed.table().empty()) fixed.fail(fixed.table(), "[bug.fixed] needs a system or options");
    cure = fixed.setup();
  }
  return {.name = file.stem().string(),
          .title = bug.text("title"),
          .link = bug.text("link"),
          .explanation = replace_all(replace_all(bug.text("explanation"), "\r", ""), "\n", " "),
          .affected = bug.setup(),
          .cure = cure,
          .findings = bug.texts("findings"),
          .versions = bug.versions(),
          .claims = bug.texts("claims"),
          .has_faults = root.contains("fault"),
          .recorded = bug.table().contains("rate")
                          ? BugTable(file.string(), bug.table(), "rate", "[bug.rate]").rate()
                          : RecordedRate{},
          .plan = plan_hash(bug.setup().options, root.get("fault")),
          .images = bug.texts("images")};
}

PublishedBug read_bug(const std::filesystem::path& file) {
  return parse_bug(bug_text_of(file), file);
}

bool is_bug_file(const std::filesystem::path& file) {
  return parse_bug_toml(bug_text_of(file), file.string()).contains("bug");
}

RunCommand command_for(const PublishedBug& bug, bool fixed, const std::filesystem::path& file) {
  const PublishedBug::Setup setup = fixed ? bug.fixed() : bug.affected;
  RunCommand command(located_system(setup.system, file), setup.options);
  if (bug.has_faults) return command.set("schedule", file);
  return command.find("nemesis") == nullptr ? command.set("nemesis", "none") : command;
}

}  // namespace clew
