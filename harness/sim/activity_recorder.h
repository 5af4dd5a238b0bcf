#pragma once

#include <cstdint>
#include <memory>
#include <string_view>

#include "harness/sim/net/connection.h"

namespace clew::sim {

// Records what the nodes do: see activity_file.h. It only watches, from the supervisor, so a run
// is the same with it and without.
class ActivityRecorder {
 public:
  // Of the events that begin before `until`, it keeps the last hundred thousand.
  static std::unique_ptr<ActivityRecorder> make(const Timers& timers, int nodes, Nanos until);
  virtual ~ActivityRecorder() = default;

  virtual void see_write(const Connection& connection, Side sender, std::string_view bytes) = 0;
  virtual void see_arrival(const Connection& connection, Side sender, std::size_t size) = 0;
  virtual void forget(const Connection& connection) = 0;
  virtual std::uint64_t see_datagram(int from, int to, std::size_t size) = 0;  // Returns its id.
  virtual void see_end(std::uint64_t id) = 0;

  virtual void see_attempt(const Call& call, const Answer& answer) = 0;
  virtual void see_server_start(const Process& process) = 0;
  virtual void see_exit(const Process& process, int status) = 0;

  virtual void save() const = 0;  // Into the run's folder. Throws EnvironmentError.
};

}  // namespace clew::sim
