#pragma once

#include <clew/model.h>

#include "checkers/custom/custom_model.h"
#include "checkers/library/snapshot.h"

namespace clew::api {

// `model` as the checker takes it. `snapshot` must outlive the result.
CustomState::Ptr custom_state(const Snapshot& snapshot, detail::AnyState::Ptr model);

}  // namespace clew::api
