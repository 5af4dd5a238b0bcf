#include "harness/sim/cluster/simulated_disk.h"

#include "harness/sim/kernel/kernel.h"
#include "harness/sim/remote_call.h"

namespace clew {

inline auto members(DiskRules& it) {
  auto& [lying, slow, hanging, fsync_error, write_error, read_error, full, rotten, flush, room,
         new_only, burst, slow_files] = it;  // A new member breaks the build here.
  return std::tie(lying, slow, hanging, fsync_error, write_error, read_error, full, rotten, flush,
                  room, new_only, burst, slow_files);
}

inline auto members(DiskCounts& it) {
  auto& [writes, fsyncs, lied, slowed, hung, errors, refused, rotten, lost_pages, lost_names,
         unsynced_pages, unsynced_names, waiting, failed_pages, synced_files, lost_files] = it;
  return std::tie(writes, fsyncs, lied, slowed, hung, errors, refused, rotten, lost_pages,
                  lost_names, unsynced_pages, unsynced_names, waiting, failed_pages, synced_files,
                  lost_files);
}

}  // namespace clew

namespace clew::sim {

inline auto members(NodeDisk::Announcement& it) {
  return std::tie(it.thread, it.path, it.operation);
}

namespace {

// Calls `function` with the NodeDisk, and then the arguments.
template <class Function, class... Arguments>
auto on_node_disk(int node, Function /*function*/, const Arguments&... arguments) {
  return in_supervisor(
      [](Call& call, int id, Arguments&... given) {
        return Function{}(*call.kernel.node(id).disk, given...);
      },
      node, arguments...);
}

}  // namespace

SimulatedDisk::SimulatedDisk(int node) : node_(node) {
  in_supervisor(
      [](Call& call, int id) {
        call.kernel.node(id).disk = std::make_unique<NodeDisk>(call.kernel, id);
      },
      node);
}

void SimulatedDisk::set(const DiskRules& rules) {
  on_node_disk(
      node_, [](NodeDisk& disk, const DiskRules& given) { disk.set(given); }, rules);
}

DiskCounts SimulatedDisk::counts() {
  return on_node_disk(node_, [](NodeDisk& disk) { return disk.counts(); });
}

void SimulatedDisk::flush() {
  on_node_disk(node_, [](NodeDisk& disk) { disk.model().flush(); });
}

void SimulatedDisk::hold_fsyncs(Nanos at_most) {
  on_node_disk(
      node_, [](NodeDisk& disk, Nanos time) { disk.hold_fsyncs(time); }, at_most);
}

DiskCounts SimulatedDisk::lose(double kept, std::uint64_t seed) {
  return on_node_disk(
      node_, [](NodeDisk& disk, auto... given) { return disk.lose(given...); }, kept, seed);
}

void SimulatedDisk::follow(DiskModel model) {
  on_node_disk(
      node_, [](NodeDisk& disk, DiskModel given) { disk.model().follow(given); }, model);
}

void SimulatedDisk::watch_fsyncs(OnFsync on_fsync) {
  if (!on_fsync) return watch({}, true);
  watch([on_fsync](const std::string& /*operation*/, const std::string& path) { on_fsync(path); },
        true);
}

void SimulatedDisk::watch_operations(OnOperation on_operation) {
  watch(std::move(on_operation), false);
}

void SimulatedDisk::watch(OnOperation on_operation, bool only_fsyncs) {
  watch_ = {};
  in_supervisor(
      [](Call& call, int id, int bell, bool only) {
        call.kernel.node(id).disk->announce_to(Bell::at(call, bell), only);
      },
      node_, on_operation ? bell_.descriptor() : -1, only_fsyncs);
  if (!on_operation) return;
  watch_ = bell_.listen([this, on_operation = std::move(on_operation)] {
    const auto next = [](NodeDisk& disk) { return disk.take_announcement(); };
    const auto resume = [](NodeDisk& disk, Tid thread) { disk.resume(thread); };
    while (const auto held = on_node_disk(node_, next)) {
      on_operation(held->operation, held->path);
      on_node_disk(node_, resume, held->thread);
    }
  });
}

}  // namespace clew::sim
