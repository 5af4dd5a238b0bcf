#include "harness/systems/runtime_alarms.h"

#include <algorithm>

namespace clew {

// Not every panic: many servers also panic when a peer or a port is unavailable.
std::vector<Alarm> runtime_alarms() {
  std::vector<Alarm> alarms;
  for (const char* text :
       {"runtime error: invalid memory address", "runtime error: index out of range",
        "runtime error: slice bounds out of range", "runtime error: integer divide by zero",
        "fatal error: concurrent map ", "panic: send on closed channel",
        "panic: close of closed channel", "panic: assignment to entry in nil map",
        "index out of bounds: the len is ", "attempt to subtract with overflow",
        "internal error: entered unreachable code", "assertion `left == right` failed",
        "ERROR: AddressSanitizer: ", "WARNING: MemorySanitizer: ",
        "SUMMARY: UndefinedBehaviorSanitizer: "})
    alarms.push_back({.text = text, .anomaly = "panicked"});
  for (const char* text : {"WARNING: DATA RACE", "WARNING: ThreadSanitizer: data race"})
    alarms.push_back({.text = text, .anomaly = "data-race"});
  // The first match counts, so the wider texts come last. GCC's UBSan prints no summary. The quote
  // ends the name of a Java thread that has died of the exception.
  for (const char* text :
       {": runtime error: ", "WARNING: ThreadSanitizer: ", "`Option::unwrap()` on a `None` value",
        "\" java.lang.NullPointerException", "\" java.lang.ArrayIndexOutOfBoundsException",
        "\" java.lang.IndexOutOfBoundsException", "\" java.lang.AssertionError"})
    alarms.push_back({.text = text, .anomaly = "panicked"});
  return alarms;
}

bool is_runtime_error(std::string_view text) {
  return std::ranges::any_of(runtime_error_words,
                             [&](const char* words) { return text.find(words) != text.npos; });
}

bool has_own_alarms(const System& system) {
  const std::vector<Alarm> alarms = system.facts().alarms;
  return !alarms.empty() &&
         !std::ranges::equal(alarms, runtime_alarms(), {}, &Alarm::text, &Alarm::text);
}

}  // namespace clew
