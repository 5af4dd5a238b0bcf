#pragma once

#include <cstdint>
#include <string>

#include "harness/store/journal.h"

namespace clew {

// The first message of a term that only its leader sends.
struct FirstAppend {
  Nanos time{};
  std::string node{};
  std::int64_t term = 0;
};

inline void fields(JsonFields& json, FirstAppend& it) {
  json("time", it.time)("node", it.node)("term", it.term);
}
inline constexpr Journal<FirstAppend> election_journal{"elections.jsonl"};

}  // namespace clew
