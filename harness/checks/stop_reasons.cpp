#include "harness/checks/stop_reasons.h"

#include <initializer_list>

#include "harness/util/any_word.h"

namespace clew {

std::vector<std::string> reasons_named(std::string_view own_words, std::string_view nearby) {
  const std::string own(own_words), all = own + "\n" + std::string(nearby);
  std::vector<std::string> reasons;
  const auto look_for = [&](const char* reason, const std::string& text,
                            std::initializer_list<const char*> words) {
    if (has_any_word(text, words)) reasons.emplace_back(reason);
  };
  look_for(
      "disk-error", all,
      {"input/output error", "i/o error", "io error", "ioerror", "ioexception", "no space left",
       "disk full", "disk is full", " eio", "enospc", "errno 5", "errno: 5", "errno=5", "errno 28",
       "errno: 28", "errno=28", "os error 5", "os error 28", "returned 5"});
  look_for("out-of-memory", all,
           {"out of memory", "outofmemory", "memoryerror", "bad_alloc", "enomem", "not allocate",
            "to allocate", "allocation", "allocating", "resource temporarily unavailable",
            "pthread_create", "insufficient memory"});
  look_for("removed-member", own,
           {"removed", "removal", "removing self", "not a member", "no longer a member",
            "not in the cluster", "not part of", "evict", "decommission"});
  // Go's "send on closed channel" is a defect, so "closed" alone is not enough.
  look_for(
      "shutdown", own,
      {"shutdown", "shut down", "shutting down", "terminating", "terminated", "termination",
       "sigterm", "stopp", "cancel", "is closed", "server closed", "closed network", "interrupt"});
  // Any log has a timeout somewhere.
  look_for("skewed-timers", own, {"clock", "timeout", "timed out", "deadline", "expired"});
  return reasons;
}

}  // namespace clew
