#include "checkers/messaging/request.h"

#include "harness/error.h"
#include "harness/util/excerpt.h"

namespace clew::messaging {

std::vector<Request> requests_in(const History& history) {
  std::vector<Request> requests;
  const auto ops = history.ops();
  for (std::uint32_t at = 0; at < ops.size(); ++at) {
    if (ops[at].process < 0 || ops[at].kind != Kind::invoke) continue;
    const std::size_t end = history.completion(at);
    requests.push_back({at, &ops[at], end == History::none ? nullptr : &ops[end]});
  }
  return requests;
}

void reject(const Op& op, const std::string& problem) {
  throw UsageError("event " + std::to_string(op.index) + ": the " + excerpt(op.f, 40) + " " +
                   problem);
}

}  // namespace clew::messaging
