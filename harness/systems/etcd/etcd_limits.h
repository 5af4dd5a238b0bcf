#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/system.h"
#include "harness/systems/etcd/etcd_known_bugs.h"
#include "harness/systems/servers.h"

namespace clew {

// Limits that no flag sets and that a minute of load hardly reaches, such as the size of a WAL
// file. etcd keeps them in variables, for tests to lower. As settings they are "SYMBOL=VALUE".
class EtcdLimits {
 public:
  // Finds out which of them can be set in all of the servers.
  void prepare(const Servers& servers);

  std::vector<ServerSetting> settings(const EtcdKnownBugs& avoided) const;
  std::vector<Untested> untested() const;
  // Adds each setting as a variable or as an argument. Throws UsageError.
  void apply(const std::vector<std::string>& settings, Command& command) const;
  std::size_t wal_segment(const std::vector<std::string>& settings) const;
  std::int64_t version_batch(const std::vector<std::string>& settings) const;

 private:
  std::optional<std::int64_t> value_of(const std::string& symbol,
                                       const std::vector<std::string>& settings) const;

  std::map<std::string, std::string> obstacles_{};  // By symbol.
};

}  // namespace clew
