#include "harness/campaigns/batch/matrix.h"

#include <algorithm>
#include <charconv>
#include <map>
#include <numeric>
#include <set>
#include <sstream>
#include <utility>

#include "harness/campaigns/shards/shard.h"
#include "harness/cli/options/masked_options.h"
#include "harness/cli/options/run_command.h"
#include "harness/cli/options/toml_text.h"
#include "harness/cli/shell.h"
#include "harness/cli/test_runs.h"
#include "harness/error.h"
#include "harness/io/atomic_file.h"
#include "harness/io/toml_file.h"
#include "harness/rng.h"
#include "harness/secrets/toml_values.h"
#include "harness/systems/described/described_system.h"
#include "harness/systems/described/known_issue_table.h"
#include "harness/util/nearest.h"
#include "nemesis/schedule/schedule.h"

namespace clew {
namespace {

// An option as it is typed, and where it was written.
struct Typed {
  std::vector<std::string> words{};
  const toml::node* node = nullptr;
};
using TypedOptions = std::map<std::string, Typed>;

// Options of clew test that the matrix gives itself, and what to write instead.
const std::map<std::string, std::string>& reserved() {
  static const std::map<std::string, std::string> names{
      {"workload", "it is a key of [[matrix]]"},
      {"nemesis", "it is a key of [[matrix]]"},
      {"seed", "write seeds in [[matrix]], or seed at the top"},
      {"test-count", "write seeds in [[matrix]]"},
      {"store", "it is a key at the top"},
      {"dry-run", "it is an option of test-all"},
      {"json", "it is an option of test-all"},
      {"quiet", "it is an option of test-all"},
      {"color", "it is an option of test-all"},
      {"ci", "it is an option of test-all"},
      {"progress", "it is an option of test-all"},
      {"progress-interval", "it is an option of test-all"},
      {"report-max-mb", "it is an option of test-all"},
      {"config", "write its options here"},
      {"print-config", "write its options here"},
      {"help", "it is an option of test-all"}};
  return names;
}

// All shards of a batch draw the same.
std::uint64_t seed_of_batch(const std::string& batch) {
  return batch.empty() ? random_seed() : Rng::stream(0, batch).next() % 1'000'000'000'000;
}

// Adds the runs of one plan, one for each seed.
void add_runs(Matrix& matrix, const std::string& title, const std::vector<std::string>& words,
              const TestArguments& test, const std::vector<std::uint64_t>& seeds) {
  for (std::size_t i = 0; i < seeds.size(); ++i) {
    PlannedRun run{.number = matrix.runs.size() + 1,
                   .repetition = static_cast<int>(i) + 1,
                   .of_plan = seeds.size(),
                   .title = title,
                   .seed = seeds[i],
                   .words = words,
                   .arguments = test};
    run.words.push_back("--seed=" + std::to_string(run.seed));
    run.words.push_back("--store=" + matrix.store);
    run.arguments.seed = run.seed;
    run.arguments.store = matrix.store;
    matrix.runs.push_back(std::move(run));
  }
}

class MatrixReader {
 public:
  MatrixReader(std::string where, const std::string& source, const toml::table& root,
               std::string batch)
      : where_(std::move(where)),
        source_(source),
        root_(root),
        batch_(std::move(batch)),
        masker_(source) {}

  Matrix read(std::optional<std::uint64_t> seed, const std::optional<std::string>& store) {
    check_keys(root_, "key", {"store", "seed", "options", "matrix", "known_issue"});
    if (const toml::node* node = root_.get("store")) matrix_.store = text(*node, "store");
    if (store) matrix_.store = *store;
    matrix_.seed = seed ? *seed : base_seed();
    TypedOptions common;
    if (const toml::node* node = root_.get("options")) common = options(*node);
    for (const toml::table* entry : tables("matrix")) expand(*entry, common);
    if (matrix_.runs.empty())
      throw UsageError(where_ + ": a matrix is a list of [[matrix]], and there is none");
    if (root_.get("known_issue") != nullptr)
      for (const toml::table* entry : tables("known_issue"))
        matrix_.issues.push_back(issue(*entry));
    for (KnownIssue& known : matrix_.issues) known.options = masked_words(known.options);
    matrix_.text = masked_source();
    return std::move(matrix_);
  }

 private:
  // Where in the file, in front of what is wrong there.
  [[noreturn]] void fail(const toml::node& node, const std::string& what) const {
    throw UsageError(where_ + ":" + std::to_string(node.source().begin.line) + ": " + what);
  }

  std::string text(const toml::node& node, const std::string& key) const {
    if (const auto typed = node.value_exact<std::string>()) return *typed;
    fail(node, key + " must be a string");
  }

  std::uint64_t whole(const toml::node& node, const std::string& key) const {
    const auto number = node.value_exact<std::int64_t>();
    if (!number || *number < 0) fail(node, key + " must be an integer of 0 or more");
    return static_cast<std::uint64_t>(*number);
  }

  void check_keys(const toml::table& table, const std::string& what,
                  const std::vector<std::string>& known) const {
    for (const auto& [name, node] : table)
      if (std::find(known.begin(), known.end(), name.str()) == known.end())
        fail(node, unknown_name(what, std::string(name.str()), known));
  }

  std::vector<const toml::table*> tables(const std::string& name) const {
    const toml::node* node = root_.get(name);
    if (node == nullptr) return {};
    const toml::array* list = node->as_array();
    if (list == nullptr || !list->is_homogeneous(toml::node_type::table))
      fail(*node, name + " must be a list of tables, [[" + name + "]]");
    std::vector<const toml::table*> out;
    for (const toml::node& entry : *list) out.push_back(entry.as_table());
    return out;
  }

  std::uint64_t base_seed() const {
    if (const toml::node* node = root_.get("seed")) return whole(*node, "seed");
    return seed_of_batch(batch_);
  }

  std::string scalar(const toml::node& node, const std::string& name) const {
    if (auto text = typed_text(node)) return *text;
    fail(node, name + " must be a string, a number, true, false, or a list of those");
  }

  TypedOptions options(const toml::node& node) const {
    const toml::table* table = node.as_table();
    if (table == nullptr) fail(node, "options must be a table as { time-limit = \"30s\" }");
    TypedOptions out;
    for (const auto& [key, value] : *table) {
      const std::string name(key.str());
      if (const auto it = reserved().find(name); it != reserved().end())
        fail(value, "'" + name + "' is not an option of a matrix: " + it->second);
      Typed& typed = out[name];
      typed.node = &value;
      if (const auto flag = value.value_exact<bool>()) {
        if (*flag) typed.words = {"--" + name};
      } else if (const toml::array* list = value.as_array()) {
        for (const toml::node& each : *list)
          typed.words.push_back("--" + name + "=" + scalar(each, name));
      } else {
        typed.words = {"--" + name + "=" + scalar(value, name)};
      }
    }
    return out;
  }

  // One name or several; {""} where there is none and none is needed.
  std::vector<std::string> names(const toml::table& entry, const std::string& key,
                                 bool needed) const {
    const toml::node* node = entry.get(key);
    if (node == nullptr) {
      if (needed) fail(entry, "names no " + key);
      return {""};
    }
    const toml::array* list = node->as_array();
    if (list == nullptr) return {text(*node, key)};
    std::vector<std::string> out;
    for (const toml::node& each : *list) out.push_back(text(each, key));
    if (out.empty()) fail(*node, key + " is an empty list");
    return out;
  }

  std::vector<std::uint64_t> seeds(const toml::table& entry, const std::string& plan) const {
    const toml::node* node = entry.get("seeds");
    std::vector<std::uint64_t> out;
    if (node != nullptr && node->as_array() != nullptr) {
      for (const toml::node& each : *node->as_array()) out.push_back(whole(each, "seeds"));
      if (out.empty()) fail(*node, "seeds is an empty list");
      return out;
    }
    const std::uint64_t count = node == nullptr ? 1 : whole(*node, "seeds");
    if (count < 1 || count > 100'000) fail(*node, "seeds must be between 1 and 100000");
    // Of the plan's own words: other plans may come and go.
    Rng rng = Rng::stream(matrix_.seed, plan);
    for (std::uint64_t i = 0; i < count; ++i) out.push_back(rng.next() % 1'000'000'000'000);
    return out;
  }

  void expand(const toml::table& entry, const TypedOptions& common) {
    check_keys(entry, "key of [[matrix]]", {"system", "workload", "nemesis", "seeds", "options"});
    TypedOptions all = common;
    TypedOptions own;
    if (const toml::node* node = entry.get("options")) own = options(*node);
    for (const auto& [name, typed] : own) all[name] = typed;
    for (const std::string& system : names(entry, "system", true))
      for (const std::string& workload : names(entry, "workload", true))
        for (const std::string& nemesis : names(entry, "nemesis", false)) {
          std::string title = system + " " + workload;
          if (!nemesis.empty()) title += " × " + nemesis;
          plan(entry, {"clew", "test", system, "--workload=" + workload}, nemesis, all, own, title);
        }
  }

  // The runs of one plan, one a seed.
  void plan(const toml::table& entry, std::vector<std::string> words, const std::string& nemesis,
            const TypedOptions& all, const TypedOptions& own, std::string title) {
    if (!nemesis.empty()) words.push_back("--nemesis=" + nemesis);
    std::string typed_words;
    for (const auto& [name, typed] : all) {
      words.insert(words.end(), typed.words.begin(), typed.words.end());
      for (const std::string& word : typed.words) typed_words += " " + word;
    }
    TestArguments understood = understand(entry, words, all, nemesis);
    masker_.mask_recorded(understood);
    words = masker_.words(words, understood);
    title += masked_text(own, understood);
    if (!planned_.insert(title + "\n" + typed_words).second)
      fail(entry, "the plan '" + title + "' is there already; give it more seeds instead");
    // Seeds are public, so they are not drawn from a credential.
    add_runs(matrix_, title, words, understood, seeds(entry, title + masked_text(all, understood)));
  }

  // " --serializable --token={env:CLEW_OPTION_TOKEN}"
  std::string masked_text(const TypedOptions& typed_options, const TestArguments& test) {
    std::string out;
    for (const auto& [name, typed] : typed_options)
      for (const std::string& word : masker_.words(typed.words, test)) out += " " + word;
    return out;
  }

  // The options of a known issue, as the runs record them.
  std::string masked_words(const std::string& typed) {
    std::istringstream words(typed);
    std::string out;
    for (std::string word; std::getline(words, word, ' ');) {
      const std::size_t equals = word.find('=');
      if (word.starts_with("--") && equals != std::string::npos)
        word = word.substr(0, equals + 1) +
               masked_value(word.substr(2, equals - 2), word.substr(equals + 1), "");
      out += (out.empty() ? "" : " ") + word;
    }
    return out;
  }

  std::string masked_value(const std::string& name, const std::string& value,
                           const std::string& previous) {
    if (name == "on-finish") return {};
    return name == "private-key" ? value
                                 : masker_.value(name, value, previous);  // SSH's is a path.
  }

  std::string masked_source() {
    std::vector<TomlValue> values = toml_values(source_);
    for (TomlValue& value : values) {
      const std::vector<std::string>& keys = value.keys;
      if (keys.front() == "known_issue" && keys.back() == "options")
        value.text = masked_words(value.text);
      else if (keys.size() > 1 && keys[keys.size() - 2] == "options")
        value.text = masked_value(keys.back(), value.text,
                                  value.earlier.empty() ? "" : value.earlier.back());
    }
    return masked_toml(source_, values);
  }

  TestArguments understand(const toml::table& entry, const std::vector<std::string>& words,
                           const TypedOptions& all, const std::string& nemesis) const try {
    TestArguments test = parse_test(words);
    for (const OptionRow& row : test.rows)
      if (row.group == shards_group && !row.values.empty())
        throw UsageError("--" + row.name + " is an option of test-all, and not of a matrix");
    if (test.schedule.empty()) (void)parse_nemesis(test.nemesis, test.nodes);
    return test;
  } catch (const UsageError& e) {
    const std::string what = e.what();
    // The line of the option that it is about, or else that of the plan.
    for (const auto& [name, typed] : all)
      if (what.find("--" + name) != std::string::npos) fail(*typed.node, what);
    const toml::node* about = entry.get("nemesis");
    fail(about != nullptr && !nemesis.empty() && what.find("fault") != std::string::npos ? *about
                                                                                         : entry,
         what);
  }

  KnownIssue issue(const toml::table& entry) const {
    KnownIssue out = known_issue_in(entry, where_);
    if (out.expires.empty()) fail(entry, "a known issue must have a day on which it expires");
    return out;
  }

  std::string where_;
  const std::string& source_;
  const toml::table& root_;
  std::string batch_;
  OptionMasker masker_;
  Matrix matrix_;
  std::set<std::string> planned_;
};

}  // namespace

Matrix read_matrix(const std::filesystem::path& file, std::optional<std::uint64_t> seed,
                   const std::optional<std::string>& store, const std::string& batch) {
  try {
    const std::string source = read_toml_file(file);
    const toml::table root = toml::parse(source, file.string());
    return MatrixReader(file.string(), source, root, batch).read(seed, store);
  } catch (const toml::parse_error& e) { throw UsageError(describe(file.string(), e)); }
}

Matrix matrix_of(TestArguments test, const std::string& program, const std::string& batch) {
  Matrix matrix{.store = test.store, .seed = test.seed ? *test.seed : seed_of_batch(batch)};
  std::vector<std::string> words = RunCommand(test).arguments({program, "test"});
  OptionMasker masker(shell_command(words));
  masker.mask_recorded(test);
  words = masker.words(words, test);
  std::vector<std::uint64_t> seeds(static_cast<std::size_t>(std::exchange(test.test_count, 1)));
  std::ranges::generate(seeds, [&, run = 0]() mutable { return seed_of_run(matrix.seed, run++); });
  add_runs(matrix, title_of(test.system) + " " + test.workload, words, test, seeds);
  return matrix;
}

std::vector<PlannedRun> shard_of(std::vector<PlannedRun> runs, const std::string& text) {
  if (text.empty()) return runs;
  const ShardNumber shard = parse_shard(text);
  if (shard.count > runs.size())
    throw UsageError("--shard: there are " + std::to_string(runs.size()) + " runs, too few for " +
                     std::to_string(shard.count) + " shards");
  // The longest first, each to the shard that has least: at most one run apart.
  const auto length = [&](std::size_t i) { return runs[i].length(); };
  std::vector<std::size_t> order(runs.size());
  std::iota(order.begin(), order.end(), 0U);
  std::stable_sort(order.begin(), order.end(),
                   [&](std::size_t a, std::size_t b) { return length(a) > length(b); });
  std::vector<Nanos> loads(shard.count);
  std::vector<std::size_t> mine;
  for (const std::size_t i : order) {
    const auto least = std::min_element(loads.begin(), loads.end());
    *least += length(i);
    if (least - loads.begin() == static_cast<std::ptrdiff_t>(shard.index - 1)) mine.push_back(i);
  }
  std::sort(mine.begin(), mine.end());
  std::vector<PlannedRun> out;
  for (const std::size_t i : mine) out.push_back(std::move(runs[i]));
  return out;
}

const KnownIssue* issue_of(const std::vector<KnownIssue>& issues, std::string_view fingerprint,
                           const std::string& options, std::string_view today) {
  const KnownIssue* expired = nullptr;
  for (const KnownIssue& issue : issues) {
    if (!issue.is_for_options(options) ||
        issue_matching({issue}, {std::string(fingerprint)}) == nullptr)
      continue;
    if (!issue.has_expired(today)) return &issue;
    if (expired == nullptr) expired = &issue;
  }
  return expired;
}

}  // namespace clew
