#pragma once

#include <string>

namespace clew::sim {

std::string call_name(long number);  // "futex", or "system call 999".

}  // namespace clew::sim
