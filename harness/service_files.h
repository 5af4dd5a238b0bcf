#pragma once

#include "harness/system.h"

namespace clew {

inline void put_files(Machine& machine, const Service& service) {
  for (const ServiceFile& file : service.files)
    if (!file.once || machine.size_of(file.path) == 0) machine.put(file.path, file.text);
}

}  // namespace clew
