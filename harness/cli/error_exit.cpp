#include "harness/cli/error_exit.h"

#include <cstdio>
#include <system_error>

#include "harness/error.h"
#include "harness/util/exit_codes.h"
#include "harness/util/memory_guard.h"

namespace clew {

ErrorExit error_exit() try { throw; } catch (const UsageError& e) {
  return {exit_usage, e.what()};
} catch (const EnvironmentError& e) { return {4, e.what()}; } catch (const std::bad_alloc&) {
  return {2, out_of_memory_message()};
} catch (const std::exception& e) {
  // EAGAIN: no memory for the stack of a thread.
  const auto* system = dynamic_cast<const std::system_error*>(&e);
  if (system != nullptr && system->code() == std::errc::resource_unavailable_try_again &&
      memory_is_limited())
    return {2, out_of_memory_message()};
  return {exit_internal, std::string("internal error: ") + e.what()};
}

int report_error(const ErrorExit& error) {
  std::fflush(stdout);
  std::fprintf(stderr, "clew: %s\n", error.message.c_str());
  return error.code;
}

}  // namespace clew
