#pragma once

#include <cstdint>
#include <memory>

#include "checkers/checker.h"
#include "harness/options.h"

namespace clew {

// Checks transactions against an isolation level. An operation has f = "txn" and no Op::key; its
// value is a list of steps, as in Jepsen:
//
//   list-append   invoke [["append",k,v],["r",k,null]]   ok [["append",k,v],["r",k,[1,2]]]
//   rw-register   invoke [["w",k,v],["r",k,null]]        ok [["w",k,v],["r",k,7]]
//
// Keys start empty (null or []). A value is written to a key at most once, even after a failure.
//
// What helps the checker: retire a key after at most 32 writes, and read it once more then, so that
// every append is seen; in rw-register, read a key in the same transaction before writing it.
enum class Datatype : std::uint8_t { list_append, rw_register };

// A workload passes the Options that it was constructed with, and declares no option for the level.
// `clew test` and `clew check RUN` put the level there under this name: --isolation if it was given
// (to `check`, else to the run), else Promise::isolation under --expect promised. Without either it
// is strict-serializable.
inline constexpr const char* isolation_option = "isolation";

// In the library clew_transactions. Throws UsageError for an unknown level. Registers start with
// `initial`; lists ignore it.
std::unique_ptr<Checker> transaction_checker(Datatype datatype, const Options& workload_options,
                                             const Value& initial = {});

}  // namespace clew
