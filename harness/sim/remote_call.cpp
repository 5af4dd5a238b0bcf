#include "harness/sim/remote_call.h"

#include <unistd.h>

#include "harness/error.h"

namespace clew::sim {

std::string call_remotely(RemoteFunction function, std::string_view arguments) {
  constexpr std::size_t usual_room = 512;
  for (std::string response(usual_room, '\0');; function = nullptr) {
    const RemoteRequest request{function, reinterpret_cast<Address>(arguments.data()),
                                reinterpret_cast<Address>(response.data()), arguments.size(),
                                response.size()};
    const long size = ::syscall(remote_call_number, &request);
    if (size < 0) throw HarnessError(errno_text("a call to the simulator", errno));
    response.resize(static_cast<std::size_t>(size));
    if (response.size() <= request.room) return response;
  }
}

}  // namespace clew::sim
