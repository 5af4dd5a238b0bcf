#include "harness/campaigns/explore/corpus.h"

#include <algorithm>

#include "harness/error.h"
#include "harness/io/atomic_file.h"
#include "harness/io/file_lock.h"
#include "harness/io/json_fields.h"
#include "harness/io/regular_file.h"

namespace clew {

// JsonFields finds these by the namespaces of their types.

static void fields(JsonFields& json, FailureIdentity::Sign& it) {
  json("cause", it.cause)("text", it.text)("leads", it.leads);
}

namespace explore {

static void fields(JsonFields& json, Corpus::Build& it) {
  json("number", it.number)("digest", it.digest)("version", it.version)("searched", it.searched);
  json("times", it.times)("reported_loss", it.has_reported_loss);
}

static void fields(JsonFields& json, Corpus::Finding& it) {
  json("cause", it.identity.name)("signs", it.identity.signs);
  json("first_seen", it.first_seen)("last_seen", it.last_seen)("reported", it.is_reported);
  json("passes", it.passes)("failed", it.rate.rate.hits)("runs", it.rate.rate.tries);
  std::vector<std::string> faults(it.rate.faults.begin(), it.rate.faults.end());
  json("faults", faults)("smallest", it.smallest)("likeliest", it.likeliest);
  it.rate.faults = {faults.begin(), faults.end()};
  if (it.rate.rate.hits > it.rate.rate.tries) throw UsageError("a rate is above 100 %");
}

// A corpus of 0.6.0 has none of these.
static void fields(JsonFields& json, Corpus& it) {
  json.optional("election_ns", it.election).optional("builds", it.builds);
  json.optional("findings", it.findings);
}

namespace {

constexpr const char* corpus_schema = "clew.corpus/1";

void read_memory(const Value& document, rounds::Memory& memory) {
  if (const Value* turns = document.find("turns"))
    for (const auto& [chooser, goals] : turns->as_object())
      for (const auto& [goal, count] : goals.as_object())
        memory.turns[chooser][goal] = count.as_real();
  if (const Value* cells = document.find("cells"))
    for (const auto& [key, build] : cells->as_object())
      memory.cells[std::stoull(key)] = build.as_int();
}

void add_memory(Value::Object& document, const rounds::Memory& memory) {
  Value::Object turns, cells;
  for (const auto& [chooser, goals] : memory.turns)
    turns.emplace_back(chooser, Value::object({goals.begin(), goals.end()}));
  for (const auto& [key, build] : memory.cells) cells.emplace_back(std::to_string(key), build);
  document.emplace_back("turns", Value::object(std::move(turns)));
  document.emplace_back("cells", Value::object(std::move(cells)));
}

// Returns all of the file, so that members which this clew does not use are kept.
Value::Object read_corpus(const std::filesystem::path& file, const std::string& subject,
                          Corpus& corpus) {
  if (std::error_code error; !std::filesystem::exists(file, error))
    return {{"schema", corpus_schema}, {"subject", subject}};
  std::string why = "a field has a wrong type";
  try {
    const Value document = parse_json(read_regular_file(file));
    const Value *schema = document.find("schema"), *other = document.find("subject");
    if (schema == nullptr || other == nullptr || *schema != Value(corpus_schema))
      throw UsageError("it is not a corpus of this clew");
    if (other->as_text() != subject) throw UsageError("it is for " + other->as_text());
    JsonFields::decode(document, corpus);
    read_memory(document, corpus.memory);
    return document.as_object();
  } catch (const UsageError& error) { why = error.what(); } catch (const std::exception&) {
  }  // Of Value's accessors.
  throw UsageError("--corpus " + file.string() + ": " + why + "; name another file");
}

}  // namespace

std::string Corpus::Build::name() const {
  constexpr std::size_t date_length = 8;
  return "the build " + digest + (version.empty() ? "" : " (" + version + ")") +
         (searched.size() < date_length ? ""
                                        : " of " + searched.substr(0, 4) + "-" +
                                              searched.substr(4, 2) + "-" + searched.substr(6, 2));
}

// With fewer failures the rate is so uncertain that another minimizing is worth its time.
bool Corpus::Finding::has_usable_rate() const {
  constexpr std::uint64_t fewest_failures = 4;
  return rate.rate.hits >= fewest_failures;
}

std::uint64_t Corpus::Finding::passes_needed() const {
  constexpr std::uint64_t without_rate = 20;  // They rule out a rate of one in five.
  return rate.rate.hits > 0 ? rate.runs_to_verify() : std::max(without_rate, rate.rate.tries);
}

Corpus::Finding* Corpus::finding_like(const FailureIdentity& run) {
  const auto found = std::ranges::find_if(
      findings, [&](const Finding& it) { return stands_for(it.identity, run); });
  return found == findings.end() ? nullptr : &*found;
}

Corpus::Build& Corpus::build(const std::string& digest) {
  const auto found = std::ranges::find(builds, digest, &Build::digest);
  if (found != builds.end()) return *found;
  const std::int64_t last =
      builds.empty() ? 0 : std::ranges::max(builds, {}, &Build::number).number;
  return builds.emplace_back(Build{last + 1, digest});
}

// A change replaces the file, so a link must lead to it, even before it exists.
CorpusFile::CorpusFile(std::filesystem::path file, std::string subject)
    : file_(std::move(file)), subject_(std::move(subject)) {
  constexpr int most_links = 40;
  std::error_code none;
  for (int links = 0; links < most_links && std::filesystem::is_symlink(file_, none); ++links)
    file_ = file_.parent_path() / std::filesystem::read_symlink(file_);
}

void CorpusFile::update(const std::function<void(Corpus&)>& change) const {
  constexpr Nanos patience = std::chrono::seconds(30);
  // Each change replaces the file itself, and with it a lock on it.
  const Fd lock = lock_file(file_.string() + ".lock", Clock::now() + patience);
  if (!lock)
    throw EnvironmentError("--corpus " + file_.string() + ": another clew has held it for " +
                           format_duration(patience) + "; end that one");
  Corpus corpus;
  Value::Object document = read_corpus(file_, subject_, corpus);
  change(corpus);
  add_memory(document, std::exchange(corpus.memory, {}));
  const Value rest = JsonFields::encode(std::move(corpus));
  document.insert(document.end(), rest.as_object().begin(), rest.as_object().end());
  write_file_atomically(file_, to_json(Value::object(std::move(document))) + "\n");
}

}  // namespace explore
}  // namespace clew
