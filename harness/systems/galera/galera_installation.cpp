#include "harness/systems/galera/galera_installation.h"

#include <unistd.h>

#include <array>

#include "harness/error.h"
#include "harness/io/atomic_file.h"
#include "harness/io/sha256.h"
#include "harness/node/process.h"
#include "harness/systems/sql/sql_client.h"
#include "harness/util/text.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

// The server, its provider, the tools of a state transfer, and libraries that a machine may lack.
constexpr std::array<ServerSource, 1> galera_sources{
    {{.versions = "10.11",
      .package = "mariadb-server-core mariadb-server galera-4 mariadb-client mariadb-client-core "
                 "liburing2 libaio1 libnuma1 libedit2 libbsd0 libncurses6 libssl3",
      .program = "usr/sbin/mariadbd",
      .suite = "bookworm"}}};
constexpr ServerTable galera_table{.system = "galera",
                                   .oldest = "10.11",
                                   .newest = "10.11",
                                   .sources = galera_sources,
                                   .usual = "10.11"};

constexpr const char* first_state = R"(# GALERA saved state
version: 2.1
uuid:    c1e3c1e3-0000-4000-8000-000000000001
seqno:   0
safe_to_bootstrap: 1
)";

fs::path prefix_of(const fs::path& program) {
  return fs::weakly_canonical(program).parent_path().parent_path();
}

std::string libraries_of(const fs::path& prefix) {
  std::vector<std::string> folders;
  for (const char* triplet : {"x86_64-linux-gnu", "aarch64-linux-gnu"})
    for (const fs::path& base : {prefix, prefix.parent_path()})
      folders.push_back((base / "lib" / triplet).string());
  return "LD_LIBRARY_PATH=" + join(folders, ":");
}

std::string mariadb_version(const fs::path& program) {
  const CommandResult result =
      run_command({"/usr/bin/env", libraries_of(prefix_of(program)), program.string(), "--version"},
                  Clock::now() + std::chrono::seconds(10));
  constexpr std::string_view label = "Ver ";
  const std::size_t at = result.out.find(label), end = result.out.find("-MariaDB");
  if (result.exit_code != 0 || at == std::string::npos || end == std::string::npos || end < at)
    throw EnvironmentError(program.string() + " --version does not look like MariaDB's" +
                           (result.err.empty() ? "" : ": " + split_by(result.err, "\n").front()));
  return result.out.substr(at + label.size(), end - at - label.size());
}

fs::path find_below(const fs::path& prefix, const std::vector<std::string>& places) {
  for (const std::string& place : places)
    if (fs::exists(prefix / place)) return prefix / place;
  throw EnvironmentError("the MariaDB in " + prefix.string() + " needs one of " +
                         join(places, ", "));
}

fs::path make_empty_store(const GaleraInstallation& files, const fs::path& aside,
                          Deadline deadline) {
  fs::path store = aside / "store";
  fs::remove_all(store);
  std::string schema =  // The server reads one statement a line here.
      "FLUSH PRIVILEGES;\nCREATE USER 'root'@'%';\n"
      "GRANT ALL ON *.* TO 'root'@'%' WITH GRANT OPTION;\n";
  for (const std::string& statement : sql_schema()) schema += statement + ";\n";
  write_file_atomically(aside / "schema.sql", schema);
  std::vector<std::string> command{
      "/usr/bin/env",
      files.libraries,
      "/bin/sh",
      find_below(files.prefix, {"bin/mariadb-install-db", "scripts/mariadb-install-db"}).string(),
      "--no-defaults",
      "--basedir=" + files.prefix.string(),
      "--datadir=" + store.string(),
      "--extra-file=" + (aside / "schema.sql").string(),
      "--auth-root-authentication-method=normal",
      "--skip-test-db",
      "--skip-name-resolve",
      "--innodb-log-file-size=8M",
      galera_data_files};
  if (::geteuid() == 0) command.emplace_back("--user=root");
  fetch_step(command, aside, deadline);
  write_file_atomically(store / "grastate.dat", first_state);
  return store;
}

}  // namespace

const ServerTable& galera_servers() { return galera_table; }

std::string galera_series(const fs::path& program) {
  const std::string version = mariadb_version(program);
  return version.substr(0, version.rfind('.'));
}

GaleraInstallation galera_installation(const fs::path& program, const fs::path& cache) {
  GaleraInstallation files{.program = fs::weakly_canonical(program), .prefix = prefix_of(program)};
  files.provider = find_below(files.prefix, {"lib/galera/libgalera_smm.so", "lib/libgalera_smm.so",
                                             "lib64/galera-4/libgalera_smm.so"});
  files.libraries = libraries_of(files.prefix);
  files.version = mariadb_version(program);
  const fs::path root = files.prefix.parent_path();
  if (root.parent_path() == fs::weakly_canonical(cache)) files.fetched_root = root;
  const std::string own =
      "galera-" + to_hex(sha256(files.prefix.string() + files.version)).substr(0, 12);
  files.empty_store = fetched(files.fetched_root.empty() ? cache / own : root,
                              {.name = "empty",
                               .what = "an empty store for MariaDB " + files.version,
                               .patience = std::chrono::minutes(5),
                               .fill = [&](const fs::path& aside, Deadline deadline) {
                                 return make_empty_store(files, aside, deadline);
                               }});
  return files;
}

}  // namespace clew
