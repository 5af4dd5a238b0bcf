#pragma once

#include <sys/syscall.h>

#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>

#include "harness/sim/kernel/call.h"
#include "harness/ssh/agent/calls.h"
#include "harness/ssh/agent/wire.h"

// How the harness commands the supervisor. It is a fork of it, so it can name a function there.
namespace clew::sim {

inline constexpr long remote_call_number = SYS_tuxcall;  // Linux has never implemented it.

using RemoteFunction = std::string (*)(Call& call, std::string_view arguments);

// Without a function, it asks again for a response that needed more room.
struct RemoteRequest {
  RemoteFunction function = nullptr;
  Address arguments = 0, response = 0;
  std::size_t arguments_size = 0, room = 0;
};

std::string call_remotely(RemoteFunction function, std::string_view arguments);

// Runs `function(call, arguments...)` in the supervisor, and returns its result. Arguments and
// result go through WireWriter. If the function throws, the simulation ends with that error.
template <class Function, class... Arguments>
auto in_supervisor(Function /*function*/, const Arguments&... arguments) {
  static_assert(std::is_empty_v<Function>, "what it captures is in the wrong process");
  using Result = std::invoke_result_t<Function, Call&, Arguments&...>;
  const RemoteFunction serve = [](Call& call, std::string_view bytes) {
    [[maybe_unused]] WireReader in(bytes);
    std::tuple<Arguments...> given{in.get<Arguments>()...};
    const auto invoke = [&](Arguments&... each) { return Function{}(call, each...); };
    WireWriter out;
    if constexpr (std::is_void_v<Result>) {
      std::apply(invoke, given);
    } else {
      out.put(std::apply(invoke, given));
    }
    return out.take();
  };
  WireWriter out;
  (out.put(arguments), ...);
  const std::string response = call_remotely(serve, out.take());
  if constexpr (!std::is_void_v<Result>) return WireReader(response).get<Result>();
}

}  // namespace clew::sim
