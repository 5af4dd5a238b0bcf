#pragma once

#include <array>
#include <string>

#include "harness/records/incident.h"
#include "harness/records/server_exit.h"

namespace clew {

inline constexpr const char* crashed_anomaly = "crashed";
inline constexpr const char* exited_anomaly = "exited";

// What glibc, a sanitizer or the JVM say before they turn a memory error into an abort.
inline constexpr std::array memory_error_words{
    "free(): ",      "malloc(): ",     "realloc(): ",
    "double free",   "corrupted size", "corrupted double-linked",
    " detected ***", "Sanitizer: ",    "Problematic frame"};

// It ended as a server does that is asked to.
inline bool is_orderly(const ServerExit& exit) {
  return exit.ending == "exited with 0" || exit.ending == "exited with 143" ||
         exit.ending == "killed by SIGTERM";
}

Incident incident_of(const ServerExit& exit);
std::string exit_sentence(const ServerExit& exit);

}  // namespace clew
