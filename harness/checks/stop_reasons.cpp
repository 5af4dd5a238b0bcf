#include "harness/checks/stop_reasons.h"

#include <algorithm>
#include <initializer_list>

#include "harness/util/text.h"

namespace clew {

std::vector<std::string> reasons_named(std::string_view own_words, std::string_view nearby) {
  const std::string own = ascii_lower(std::string(own_words)),
                    all = own + "\n" + ascii_lower(std::string(nearby));
  std::vector<std::string> reasons;
  const auto look_for = [&](const char* reason, const std::string& text,
                            std::initializer_list<const char*> words) {
    if (std::ranges::any_of(words, [&](const char* it) { return text.find(it) != text.npos; }))
      reasons.emplace_back(reason);
  };
  look_for(
      "disk-error", all,
      {"input/output error", "i/o error", "io error", "ioerror", "ioexception", "no space left",
       "disk full", "disk is full", " eio", "enospc", "errno 5", "errno: 5", "errno=5", "errno 28",
       "errno: 28", "errno=28", "os error 5", "os error 28", "returned 5"});
  look_for("out-of-memory", all,
           {"out of memory", "outofmemory", "memoryerror", "bad_alloc", "enomem", "allocat",
            "resource temporarily unavailable", "pthread_create", "insufficient memory"});
  look_for("removed-member", own,
           {"remov", "not a member", "no longer a member", "not in the cluster", "not part of",
            "evict", "decommission"});
  look_for("shutdown", own,
           {"shutdown", "shut down", "shutting down", "terminat", "sigterm", "stopp", "cancel",
            "closed", "interrupt"});
  look_for("skewed-timers", all, {"clock", "timeout", "timed out", "deadline", "expired"});
  return reasons;
}

}  // namespace clew
