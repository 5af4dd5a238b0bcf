#pragma once

#include <array>
#include <cstddef>
#include <string>

#include "checkers/verdict.h"

namespace clew {

// Whether an entry of Verdict::keys is "(N other keys)".
bool is_summary(const KeyVerdict& entry);
// How many keys it stands for.
std::size_t keys_in(const KeyVerdict& entry);

// Verdict::reason of a valid `key-history`.
std::string reason_by_revisions(std::size_t responses);

// Verdict::reason of linearizability, from the other members.
std::string reason_by_keys(const Verdict& verdict);

// The verdict of a history from those of parts that share no key, for the checkers `linearizable`
// and `key-history`. It has no proofs, guarantees, staleness or audit.
class MergedVerdict {
 public:
  // Keys beyond `listed_keys` get one entry for each outcome; valid ones are the first to go.
  MergedVerdict(std::size_t listed_keys, std::size_t counterexamples)
      : listed_keys_(listed_keys), counterexamples_(counterexamples) {}

  // `with_revisions`: responses_with_revisions() of the part.
  void add(Verdict part, std::size_t with_revisions);
  // After the parts: a key that is in none of them.
  void add_valid_key(KeyVerdict key, std::size_t dropped_calls, std::size_t with_revisions);
  Verdict take();

 private:
  struct Unlisted {
    std::size_t keys = 0;
    KeyVerdict sum{};
  };

  void trim_keys();

  std::size_t listed_keys_, counterexamples_;
  Verdict whole_{};
  ByPromise by_promise_{};
  bool has_promise_ = false;
  std::array<Unlisted, 3> unlisted_{};  // By outcome.
  std::size_t with_revisions_ = 0;
};

}  // namespace clew
