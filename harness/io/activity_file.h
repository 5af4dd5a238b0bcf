#pragma once

#include <array>
#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "harness/fault_record.h"
#include "harness/io/json_fields.h"
#include "harness/io/json_lines.h"

// What the simulator saw the nodes do, in a run's folder. It has no content of a message or a file.
// Times are nanoseconds since 1970, by a clock that no fault skews.
namespace clew {

inline constexpr const char* activity_folder = "activity";
inline constexpr const char* activity_events_file = "events.jsonl";  // By time.
inline constexpr const char* activity_elections_file = "elections.jsonl";

// For each write to a log, a line with the log's size after it and its time.
inline std::filesystem::path log_times_file(const std::filesystem::path& run_folder,
                                            const std::filesystem::path& log) {
  return run_folder / activity_folder / log.parent_path().filename() /
         (log.filename().string() + ".times");
}

struct NodeActivity {
  enum class Kind : std::uint8_t {
    recording,  // The stretch that the file covers. It comes first.
    message,    // From when it was sent to when it arrived.
    fsync,
    down,      // From a server's exit until the node has a server again.
    election,  // The first message of a term that only its leader sends.
  };

  Kind kind = Kind::message;
  Nanos from{}, to = never;
  int node = 0, receiver = 0;  // From 1.
  std::string what{};          // A message's Raft type, the name of a file, how a server ended.
  std::uint64_t bytes = 0, term = 0, index = 0, entries = 0;
  std::string service{};  // That sent a message; empty where its node runs only one.
};

inline void fields(JsonFields& json, NodeActivity& it) {
  static constexpr std::array kinds{"recording", "message", "fsync", "down", "election"};
  json.code("kind", it.kind, kinds)("from", it.from)("to", it.to)
      .optional("node", it.node, it.node != 0)
      .optional("receiver", it.receiver, it.receiver != 0)
      .optional("what", it.what, !it.what.empty())
      .optional("bytes", it.bytes, it.bytes != 0)
      .optional("term", it.term, it.term != 0)
      .optional("index", it.index, it.index != 0)
      .optional("entries", it.entries, it.entries != 0)
      .optional("service", it.service, !it.service.empty());
}

// With times that count from `zero`. Empty if there is no such file. Throws UsageError.
inline std::vector<NodeActivity> read_activity(const std::filesystem::path& run_folder,
                                               const char* file, Nanos zero, std::size_t nodes) {
  std::vector<NodeActivity> all;
  const auto is_node = [&](int id) { return id >= 1 && static_cast<std::size_t>(id) <= nodes; };
  read_json_lines(run_folder / activity_folder / file, [&](const Value& line) {
    NodeActivity& it = all.emplace_back();
    JsonFields::decode(line, it);
    if ((it.kind != NodeActivity::Kind::recording && !is_node(it.node)) ||
        (it.kind == NodeActivity::Kind::message && !is_node(it.receiver)))
      throw UsageError("the run has no such node");
    if (it.from < Nanos{0} || it.from == never || it.to < it.from)
      throw UsageError("its times are out of order");
    it.from -= zero;
    if (it.to != never) it.to -= zero;
  });
  return all;
}

}  // namespace clew
