#pragma once

#include <cstddef>
#include <memory>
#include <vector>

#include "checkers/checker.h"
#include "harness/client.h"
#include "harness/generator.h"
#include "harness/options.h"
#include "harness/registry.h"
#include "harness/verb.h"

namespace clew {

// What is asked of the system, and how its answers are judged. Generators are asked for once a
// run, in this order, and live no longer than the workload; null: there is nothing to do.
class Workload {
 public:
  virtual ~Workload() = default;
  // All that its clients may ask, the set-up and the final reads included.
  virtual std::vector<Verb> verbs() const = 0;
  // Some of what it writes may have as many bytes; 0: all must be small. Before the generators.
  // Whether it makes use of that.
  virtual bool allow_large(std::size_t /*bytes*/) { return false; }
  // The client through which its operations go, where they are not the system's own.
  virtual std::unique_ptr<Client> adapt(std::unique_ptr<Client> client) const { return client; }
  // Before the load and the faults: parent nodes, balances. All of it must succeed, and what
  // definitely failed is asked again, so it should be short.
  virtual Gen setup() { return nullptr; }
  // Ends by itself only if it has nothing more to ask.
  virtual Gen load() = 0;
  // After everything is healed: what survived.
  virtual Gen final_reads() { return nullptr; }
  // The first of the final reads of each key, where that is a `read` or a `range`. A long run may
  // send these in batches beforehand, and then leaves them out of final_reads().
  virtual std::vector<Op> reads_of_all_keys() const { return {}; }
  virtual std::vector<std::unique_ptr<Checker>> checkers() const = 0;
  // Whether closing a client gives up what it holds, such as a lock. It then stays open between
  // the phases of a run.
  virtual bool needs_sessions() const { return false; }
};

using WorkloadRegistry = Registry<Workload>;

// Throws UsageError for an unknown name or a bad option.
inline std::unique_ptr<Workload> make_workload(std::string_view name, const Options& options) {
  return WorkloadRegistry::instance().find("workload", name).make(options);
}

}  // namespace clew
