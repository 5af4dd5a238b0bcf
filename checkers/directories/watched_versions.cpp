#include "checkers/directories/watched_versions.h"

#include <map>
#include <utility>

#include "checkers/models/arguments.h"

namespace clew {

std::optional<std::string> wrong_in_watched_versions(const Op& request, const Op& response) {
  const std::string needs = "a list of [revision, key, version] as its response";
  if (!response.value.is_list()) bad_value(response, needs);
  std::int64_t last_revision = integer_of(request, request.value, "a revision");
  std::map<std::string_view, const Value*> last_events;  // By key.
  for (const Value& event : response.value.as_list()) {
    if (!event.is_list() || event.as_list().size() != 3 || !event.as_list()[1].is_text())
      bad_value(response, needs);
    const std::int64_t revision = integer_of(response, event.as_list()[0], needs);
    const std::int64_t version = integer_of(response, event.as_list()[2], needs);
    if (revision < last_revision)
      return "goes back from revision " + std::to_string(last_revision) + " to " + to_text(event);
    last_revision = revision;
    const Value* before = std::exchange(last_events[event.as_list()[1].as_text()], &event);
    if (before == nullptr) continue;
    const std::int64_t previous = before->as_list()[2].as_int();
    if (version <= 0 ? previous <= 0 : version - 1 != previous)
      return "has " + to_text(event) + " right after " + to_text(*before) +
             " (revision, key, version)";
  }
  return std::nullopt;
}

}  // namespace clew
