#include "harness/net/kernel_random.h"

#include <openssl/rand.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace clew {

// The replacement of this interface is a whole provider.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
void use_kernel_random_for_tls() {
  constexpr auto fill = [](unsigned char* bytes, int count) {
    return static_cast<int>(::syscall(SYS_getrandom, bytes, count, 0) == count);
  };
  static const RAND_METHOD method{.seed = nullptr,
                                  .bytes = fill,
                                  .cleanup = nullptr,
                                  .add = nullptr,
                                  .pseudorand = fill,
                                  .status = [] { return 1; }};
  RAND_set_rand_method(&method);
}
#pragma GCC diagnostic pop

}  // namespace clew
