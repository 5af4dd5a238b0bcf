#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "harness/machine.h"
#include "harness/network.h"
#include "harness/node/peer.h"

namespace clew {

// What clew can ask of its agent on another machine: declared here, and nowhere else. The side that
// asks and the side that answers are both made of these signatures, see AgentLink and Agent.
template <std::uint8_t which, class Signature>
struct Call;
template <std::uint8_t which, class R, class... A>
struct Call<which, R(A...)> {
  static constexpr std::uint8_t number = which;
  using Result = R;
  using Arguments = std::tuple<A...>;
};

// Both sides must have the same; an agent is sent by the clew that uses it.
inline constexpr int agent_protocol = 5;

// What an agent says first, on a line of its own: whatever a login script printed comes before.
// Its protocol's number follows.
inline constexpr const char* agent_greeting = "clew-agent ";

struct AgentInfo {
  std::string folder{};  // Where all is that clew brings or makes there; it goes with the agent.
  bool root = false;
  std::string kernel{};     // "Linux 6.1.0 x86_64"
  std::string address{};    // By which clew reached it, as the machine itself has it.
  std::uint16_t port = 0;   // Of its sshd.
  std::string clients{};    // Where clew's connection came from.
  std::uint64_t room = 0;   // Bytes free in `folder`.
  std::string no_clocks{};  // Why its servers' clocks cannot be bent; "": they can.
  std::string no_cuts{};    // Why its network cannot be cut,
  std::string no_queue{};   // and why its packets cannot be delayed or lost.
  std::string no_disk{};    // Why it can have no disk that loses something.
};

struct FileEntry {
  std::string path{};  // In the folder that was asked for; "" is itself.
  bool folder = false;
  std::uint64_t size = 0;
};

// A part of a file. Servers reserve room ahead, tens of megabytes that are not worth the way.
struct FilePiece {
  std::string bytes{};
  std::uint64_t zeros = 0;  // So many follow these bytes.
};

// Bytes of structs: see WireWriter. They are tied by hand, since C++ cannot list them.
inline auto members(AgentInfo& v) {
  return std::tie(v.folder, v.root, v.kernel, v.address, v.port, v.clients, v.room, v.no_clocks,
                  v.no_cuts, v.no_queue, v.no_disk);
}
inline auto members(FileEntry& v) { return std::tie(v.path, v.folder, v.size); }
inline auto members(FilePiece& v) { return std::tie(v.bytes, v.zeros); }
inline auto members(Peer& v) { return std::tie(v.id, v.address); }
inline auto members(Link& v) {
  return std::tie(v.hole, v.hold, v.drop, v.duplicate, v.reorder, v.corrupt, v.delay, v.jitter,
                  v.rate_bps);
}
inline auto members(LinkCount& v) {
  return std::tie(v.frames, v.dropped, v.late, v.overtook, v.doubled, v.corrupted);
}
inline auto members(PeerLink& v) { return std::tie(v.id, v.in, v.out); }
inline auto members(PeerCount& v) { return std::tie(v.id, v.in, v.out, v.held_in, v.held_out); }
inline auto members(Command& v) { return std::tie(v.argv, v.env, v.user); }
inline auto members(ProcessStatus& v) { return std::tie(v.life, v.pid, v.ending); }
inline auto members(ClockCourse& v) { return std::tie(v.kind, v.by, v.every, v.rate, v.monotonic); }
inline auto members(ClockOffsets& v) { return std::tie(v.realtime, v.monotonic); }
inline auto members(MemoryUse& v) { return std::tie(v.has, v.most); }
inline auto members(Machine::Damage& v) { return std::tie(v.number, v.text); }

// The names are those of Machine, and mean the same; a Nanos at the end is how long it may take.
namespace calls {

struct Info : Call<1, AgentInfo()> {};
// Asked every second: without it the agent believes that clew is gone. Its wall clock.
struct Beat : Call<2, Nanos()> {};

// Makes the file where `at` is 0.
struct Write : Call<3, void(std::string file, std::uint64_t at, std::string bytes)> {};
struct MakeProgram : Call<4, void(std::string file)> {};  // May be executed from now on.
struct Read : Call<5, std::string(std::string file, std::uint64_t from, std::uint64_t most)> {};
struct SizeOf : Call<6, std::uint64_t(std::string file)> {};
struct List : Call<7, std::vector<FileEntry>(std::string file)> {};
struct Wipe : Call<8, void()> {};

struct Start : Call<9, void(std::string service, Command)> {};
struct Services : Call<10, std::vector<std::string>()> {};
struct Signal : Call<11, void(std::string service, int number)> {};
struct SignalFirst : Call<31, void(std::string service, int number)> {};
struct Status : Call<12, ProcessStatus(std::string service)> {};
struct Await : Call<13, bool(std::string service, Life, Nanos)> {};

struct BendClocks : Call<14, void(ClockCourse, Nanos)> {};
struct StraightenClocks : Call<15, void(Nanos)> {};
struct ClocksOf : Call<16, std::optional<ClockOffsets>(std::string service)> {};
struct LimitMemory : Call<17, void(std::string service, std::int64_t room)> {};
struct LiftMemoryLimit : Call<18, void(std::string service)> {};
struct MemoryOf : Call<19, std::optional<MemoryUse>(std::string service)> {};
struct DoDamage : Call<20, Machine::Damage(std::string which, double share, std::uint64_t seed)> {};
struct Mend : Call<21, bool(Machine::Damage)> {};

// Who else there is, and the ports of sshd, which nothing is done to. Once, before the others.
struct Peers
    : Call<22, void(std::vector<Peer>, std::vector<std::uint16_t> never, std::uint64_t seed)> {};
// As PeerLinks has them.
struct SetLinks : Call<23, void(std::vector<PeerLink>)> {};
struct CountFrames : Call<24, std::vector<PeerCount>()> {};
struct LetGo : Call<25, std::uint64_t(int peer, bool in, std::uint64_t frames)> {};

// Of a file's end: nothing.
struct Fetch : Call<26, FilePiece(std::string file, std::uint64_t from)> {};

// Puts a FuseDisk under "data": once, before any server, with clew-disk beside the agent.
struct MountDisk : Call<27, void()> {};
// As ServedDisk has them.
struct AskDisk : Call<28, std::string(std::string request)> {};
struct NextFsync : Call<29, std::string()> {};
struct ResumeFsync : Call<30, void(std::string number)> {};

// For tests of all of them.
using Every = std::tuple<Info, Beat, Write, MakeProgram, Read, SizeOf, List, Wipe, Start, Services,
                         Signal, Status, Await, BendClocks, StraightenClocks, ClocksOf, LimitMemory,
                         LiftMemoryLimit, MemoryOf, DoDamage, Mend, Peers, SetLinks, CountFrames,
                         LetGo, Fetch, MountDisk, AskDisk, NextFsync, ResumeFsync>;

}  // namespace calls

}  // namespace clew
