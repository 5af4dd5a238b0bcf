#pragma once

namespace clew {

// From now on, OpenSSL takes this process's random bytes straight from getrandom(), which the
// simulator seeds. Its own generator mixes in an address, so no TLS handshake would repeat.
void use_kernel_random_for_tls();

}  // namespace clew
