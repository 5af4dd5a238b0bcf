#include "harness/footprint.h"

#include <map>

namespace clew {

Footprint footprint_of(std::string_view operation) {
  using enum Footprint;
  static const std::map<std::string_view, Footprint> declared{
      {"read", nothing},
      {"range", nothing},
      {"range-at", nothing},
      {"scan", nothing},
      {"query", nothing},
      {"discover", nothing},
      {"list-leases", nothing},
      {"poll", nothing},
      {"watch", nothing},
      {"watch-crowded", nothing},
      {"watch-filtered", nothing},
      {"watch-from", nothing},
      {"watch-progress", nothing},
      {"watch-versions", nothing},
      {"write", its_key},
      {"cas", its_key},
      {"delete", its_key},
      {"add", its_key},
      {"add-and-get", its_key},
      {"append", its_key},
      {"increment", its_key},
      {"enqueue", its_key},
      {"dequeue", its_key},
      {"send", its_key},
      {"delete-range", keys_below},
      {"overwrite", keys_below},
      {"write-leased", keys_below},
      {"transact", keys_below},
      {"transact-invalid", keys_below},
      {"transact-nested", keys_below},
      {"txn", keys_below},
      {"list-append", keys_below},
      {"rw-register", keys_below},
      {"grant-lease", grants_lease},
      {"hold-lease", grants_lease},
      {"revoke-lease", ends_lease},
      {"renew-lease", expiring},
      {"acquire", expiring},
      {"acquire-fenced", expiring},
      {"release", expiring},
      {"announce", expiring},
      {"withdraw", expiring},
      {"compact", cluster},
      // It watches all keys, and relies on the server to reject a compaction and a delete.
      {"check-api", cluster},
  };
  const auto found = declared.find(operation);
  return found == declared.end() ? undeclared : found->second;
}

std::string why_not_on_existing(std::string_view operation) {
  const Footprint footprint = footprint_of(operation);
  const std::string subject = "the operation '" + std::string(operation) + "' ";
  if (footprint == Footprint::cluster) return subject + "reaches beyond the run's own keys";
  if (footprint == Footprint::undeclared)
    return subject + "is not declared to stay within the run's own keys";
  return {};
}

}  // namespace clew
