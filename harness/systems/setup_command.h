#pragma once

#include <string>
#include <vector>

#include "harness/machine.h"

namespace clew {

// A command that runs `setup` if the folder `data` is empty, and then becomes `server`. So the
// set-up works on any kind of machine, on all nodes at once, and again where a member is replaced.
// One that was interrupted begins anew.
std::vector<std::string> after_setup(const std::vector<std::string>& setup,
                                     const std::vector<std::string>& server,
                                     const std::string& data);

// The same for a service in an image, which must have a shell: unless `data` has its mark.
std::vector<std::string> after_setup_in_image(const std::vector<std::string>& setup,
                                              const std::vector<std::string>& server,
                                              const std::string& data, const std::string& service);

// The program that a command becomes: behind env, or behind the shell of after_setup().
std::string server_program(const Command& command);

}  // namespace clew
