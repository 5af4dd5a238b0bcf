// The supervisor's side of in_supervisor().

#include "harness/sim/kernel/call_table.h"
#include "harness/sim/kernel/kernel.h"
#include "harness/sim/remote_call.h"

namespace clew::sim {
namespace {

Answer sys_remote_call(Call& call, Address from) {
  if (!call.process.is_harness) throw Unsupported("calls tuxcall");
  const auto request = call.get<RemoteRequest>(from);
  std::string& response = call.thread.remote_response;
  if (request.function != nullptr) {
    std::string arguments(request.arguments_size, '\0');
    call.read(request.arguments, arguments.data(), arguments.size());
    response = request.function(call, arguments);
  }
  const std::size_t size = response.size();
  if (size <= request.room) call.write(request.response, std::exchange(response, {}).data(), size);
  return size;
}

}  // namespace

void add_remote_calls(CallTable& table) { table.emulate<sys_remote_call>(remote_call_number); }

}  // namespace clew::sim
