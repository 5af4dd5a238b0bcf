#pragma once

#include <string>

#include "harness/machine.h"

// A built-in system knows its server as a file of the host, also if that lies in an unpacked image.
// A command that names such a file runs in the image.
namespace clew {

void add_image_of_programs(const Container& container);  // Before there are threads.
bool is_in_image(const std::string& path);

// With the image's container and its paths; unchanged if it names no file of such an image.
Command in_its_image(Command command);

}  // namespace clew
