#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace clew {

// What a client operation may change. On a cluster that somebody else runs, clew sends only those
// that stay within the run's own keys. A fault declares the same by FaultEffects::spares_servers.
enum class Footprint : std::uint8_t {
  undeclared,
  nothing,
  its_key,       // Op::key.
  keys_below,    // Keys that begin with Op::key.
  grants_lease,  // `revoke-lease` ends it. Its number is the value, or the first item of that.
  ends_lease,
  expiring,  // A lock or a registration under Op::key, which ends by itself.
  cluster,   // What other applications use, too.
};

Footprint footprint_of(std::string_view operation);

// Why an existing cluster must not get this operation; "" if it may.
std::string why_not_on_existing(std::string_view operation);

}  // namespace clew
