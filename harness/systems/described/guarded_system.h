#pragma once

#include <string>

#include "harness/options.h"
#include "harness/systems/described/has_description.h"
#include "harness/systems/described/programs.h"

namespace clew {

// A TOML-defined system of any kind, with the checks that precede a run.
template <class Base>
class GuardedSystem final : public Base, public HasDescription {
 public:
  GuardedSystem(const Description& what, const Options& given) : Base(what, given) {}

  void need_programs() const override { need_described_programs(this->what(), this->options()); }
  std::string place_of(const std::string& operation) const override {
    return this->what().place(this->what().speaks.at(operation));
  }
};

}  // namespace clew
