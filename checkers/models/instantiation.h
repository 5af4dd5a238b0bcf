#pragma once

#include "checkers/key_judge.h"

// The parts of the checker that are slow to compile, for the model clew::M. With `template` as HOW
// this compiles them; with `extern template` it uses those of another file.
// NOLINTBEGIN(bugprone-macro-parentheses): the arguments are keywords and a type.
#define CLEW_INSTANTIATE_MODEL(HOW, M)                                                        \
  namespace clew {                                                                            \
  HOW std::unique_ptr<Checker> linearizable<M>(LinearizableOptions);                          \
  HOW std::unique_ptr<Stream> stream_judge<M>(FailMeans, const RegisterStream::Pace&,         \
                                              std::size_t);                                   \
  HOW KeyCalls<M> normalise<M>(const History&, const KeyEvents&, FailMeans, const Value&);    \
  HOW Finding decide_by_frontier<M>(const std::vector<Call<M>>&, std::size_t, const Budget&); \
  HOW Finding decide_by_search<M>(const std::vector<Call<M>>&, std::size_t, const Budget&);   \
  HOW std::optional<Refutation> refute<M>(const std::vector<Call<M>>&);                       \
  HOW Finding decide_in_order<M>(const History&, const std::vector<Call<M>>&, std::size_t,    \
                                 const Budget&);                                              \
  HOW Finding Wgl<M>::decide();                                                               \
  }
// NOLINTEND(bugprone-macro-parentheses)
