#include "checkers/directories/query.h"

#include "checkers/directories/selection.h"

namespace clew {

const Value& whole_directory_in(const Op& response) {
  return selection::part_of(response, response.value, "all", &Value::is_list);
}

std::optional<std::string> wrong_in_query(const Op& request, const Op& response) {
  using selection::part_of;
  const selection::Items all = selection::items_in(response, response.value, "all");
  const Value& condition = part_of(request, request.value, "if", &Value::is_object);
  if (part_of(response, response.value, "succeeded", &Value::is_bool).as_bool() !=
      selection::condition_holds(request, all, condition))
    return "takes the wrong branch";
  return selection::wrong_in_read(response, all, request.value, response.value);
}

}  // namespace clew
