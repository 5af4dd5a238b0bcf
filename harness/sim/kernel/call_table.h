#pragma once

#include <array>
#include <cstdint>
#include <initializer_list>
#include <utility>
#include <vector>

#include "harness/sim/intercept/call_names.h"
#include "harness/sim/kernel/call.h"

namespace clew::sim {

// Whether a call can affect other threads or depends on virtual time. What the harness does with
// real files is no part of the simulation, so its paths and its terminal cannot change a run.
enum class Scope : std::uint8_t {
  shared,
  local,
  by_descriptor  // Shared if its first argument is an emulated descriptor.
};

// How each system call is treated. One that is not in the table ends the run. No call, flag or
// option may be accepted and then silently lack its effect: it is modelled, refused, reported by
// Call::note_unmodelled(), or harmless for a reason that stands beside it.
class CallTable {
 public:
  struct Entry {
    Answer (*handler)(Call&) = nullptr;
    Scope scope = Scope::shared;
  };

  static const CallTable& instance();

  // `handler` takes the Call, and then the arguments as the types that it declares.
  template <auto handler>
  void emulate(long number, Scope scope = Scope::shared) {
    entries_.at(static_cast<std::size_t>(number)) = {
        [](Call& call) { return with_arguments(handler, call); }, scope};
  }
  // For calls that a kernel may lack or refuse. See Call::refuse().
  template <int error>
  void refuse(std::initializer_list<long> numbers) {
    for (const long number : numbers) emulate<refusal<error>>(number, Scope::local);
  }
  // Likewise, where every program does the same by other calls. The run does not mention these.
  template <int error>
  void refuse_quietly(std::initializer_list<long> numbers) {
    for (const long number : numbers) emulate<constant<-error>>(number, Scope::local);
  }
  // For hints that cannot change what a program sees.
  void ignore(std::initializer_list<long> numbers) { refuse_quietly<0>(numbers); }
  // For calls that never block and give the same results in each run.
  void leave_native(std::initializer_list<long> numbers) { native_.insert(native_.end(), numbers); }

  Entry find(long number) const {
    const auto index = static_cast<std::size_t>(number);
    return index < entries_.size() ? entries_[index] : Entry{};
  }
  const std::vector<long>& native_calls() const { return native_; }

 private:
  template <int error>
  static Answer refusal(Call& call) {
    return call.refuse("the system call " + call_name(call.raw.number), error);
  }
  template <int result>
  static Answer constant(Call& /*call*/) {
    return result;
  }

  template <class... Arguments>
  static Answer with_arguments(Answer (*handler)(Call&, Arguments...), Call& call) {
    return [&]<std::size_t... i>(std::index_sequence<i...>) {
      return handler(call, static_cast<Arguments>(call.raw.args[i])...);
    }
    (std::index_sequence_for<Arguments...>{});
  }

  std::array<Entry, 512> entries_{};
  std::vector<long> native_{};
};

// Each is in the file of its name in calls/.
void add_aio_calls(CallTable& table);
void add_credentials_calls(CallTable& table);
void add_descriptor_calls(CallTable& table);
void add_file_content_calls(CallTable& table);
void add_file_name_calls(CallTable& table);
void add_file_status_calls(CallTable& table);
void add_folder_listing_calls(CallTable& table);
void add_futex_calls(CallTable& table);
void add_inotify_calls(CallTable& table);
void add_machine_calls(CallTable& table);
void add_memory_calls(CallTable& table);
void add_poll_calls(CallTable& table);
void add_posix_timer_calls(CallTable& table);
void add_process_calls(CallTable& table);
void add_remote_calls(CallTable& table);
void add_semaphore_calls(CallTable& table);
void add_shared_memory_calls(CallTable& table);
void add_signal_calls(CallTable& table);
void add_socket_calls(CallTable& table);
void add_splice_calls(CallTable& table);
void add_time_calls(CallTable& table);

}  // namespace clew::sim
