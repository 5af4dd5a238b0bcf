#include "harness/store/store.h"

#include <cstdlib>

#include "harness/error.h"
#include "harness/io/atomic_file.h"
#include "harness/io/json_fields.h"
#include "harness/io/regular_file.h"
#include "harness/store/compressed_run.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

// Servers and client programs must not inherit it.
const std::string own_link = [] {
  const char* value = std::getenv(own_link_variable);
  std::string link = value == nullptr ? "" : value;
  ::unsetenv(own_link_variable);
  return link;
}();

}  // namespace

// Older runs lack the optional members.
static void fields(JsonFields& json, RunInfo& it) {
  json.schema("clew.run/1")("name", it.name)("system", it.system);
  json("system_version", it.system_version)("workload", it.workload)("nemesis", it.nemesis);
  json.digits("seed", it.seed)("nodes", it.nodes)("concurrency", it.concurrency);
  json("time_limit_ns", it.time_limit)("started", it.started)("clew_version", it.clew_version);
  json("argv", it.argv)("repeat_command", it.repeat_command);
  json.members("environment", it.environment).members("options", it.options);
  json.nullable("compared_options", it.compared_options).nullable("mode", it.mode);
  if (json.has("promise")) json.code("promise", it.promise.level, Guaranteed::lost_writes);
  json.optional("promise_words", it.promise.words);
  json.optional("promise_isolation", it.promise.isolation);
  std::string expect = it.expects_promised ? "promised" : "linearizable";
  json.optional("expect", expect).optional("server_settings", it.server_settings);
  it.expects_promised = expect == "promised";
}

std::string run_info_to_json(const RunInfo& info) { return JsonFields::line(info); }

RunInfo run_info_from_json(const std::string& text) try {
  RunInfo info;
  JsonFields::decode(parse_json(text), info);
  return info;
} catch (const UsageError& e) { throw UsageError(std::string("run.json: ") + e.what()); }

RunInfo read_run_info(const fs::path& folder) try {
  return run_info_from_json(read_regular_file(folder / "run.json"));
} catch (const UsageError& e) { throw UsageError(folder.string() + ": " + e.what()); }

RunDir RunDir::create(const fs::path& store, const std::string& name, const std::string& stamp) {
  std::error_code error;
  fs::create_directories(store / name, error);
  if (error) {
    throw EnvironmentError("cannot make the folder " + (store / name).string() + ": " +
                           error.message() + "; choose another one with --store DIR");
  }
  fs::path path = store / name / stamp;
  // Two runs may start in one millisecond.
  for (int i = 2; !fs::create_directory(path, error) && i < 100; ++i) {
    if (error)
      throw EnvironmentError("cannot make the folder " + path.string() + ": " + error.message());
    path = store / name / (stamp + "-" + std::to_string(i));
  }
  return RunDir(fs::absolute(path));
}

void RunDir::make_latest() const {
  const fs::path job = path_.parent_path();
  if (!own_link.empty()) relink_atomically(own_link, job.filename() / path_.filename());
  relink_atomically(job.parent_path() / "latest", job.filename() / path_.filename());
  relink_atomically(job / "latest", path_.filename());
}

RunDir RunDir::open(const fs::path& store, const std::string& given) {
  std::error_code error;
  std::string found;
  for (const fs::path& path : {fs::path(given), store / given}) {
    if (!fs::is_directory(path, error)) continue;
    const fs::path real = fs::canonical(path, error);
    if (fs::exists(real / "run.json", error) || fs::exists(real / "history.jsonl", error))
      return RunDir(open_run_folder(real));
    if (found.empty()) found = path.string();
  }
  if (!found.empty())
    throw UsageError(found + " is not a run: it has neither run.json nor history.jsonl; a run is " +
                     (store / "JOB" / "TIME").string() + ", JOB/latest or latest");
  if (given == "latest")
    throw UsageError("there is no latest run: no run in " + store.string() +
                     " has begun yet; another place: --store DIR");
  throw UsageError("there is no run '" + given + "', neither here nor in " + store.string() +
                   "; give its folder, JOB/latest or latest");
}

}  // namespace clew
