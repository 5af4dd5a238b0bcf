#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "harness/cluster.h"

namespace clew {

// Optional interface: systems with their own way to get the stacks of a node's threads.
class DumpsStacks {
 public:
  virtual ~DumpsStacks() = default;
  // The servers go on running. Nothing: it has no such way after all.
  virtual std::optional<std::string> stacks(Cluster& cluster, const Node& node,
                                            Deadline deadline) = 0;
};

inline constexpr const char* stacks_file = "stacks.txt";  // In a node's folder.

// What a server does at SIGQUIT. Go and the JVM print all stacks; Go then exits.
enum class Runtime : std::uint8_t { unknown, go, jvm };
Runtime runtime_of(const std::filesystem::path& program);

// Whether a line has the shape of a frame or a heading in such a dump.
bool is_stack_line(std::string_view line);

// "only n2 waits in raft.(*netPipeline).AppendEntries", of dumps by node; empty if none stands out.
std::string unusual_waits(const std::map<std::string, std::string>& dumps);

}  // namespace clew
