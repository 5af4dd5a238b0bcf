#pragma once

#include <string>
#include <vector>

#include "harness/secrets/masker.h"

namespace clew {

struct TestArguments;

// Options as they may be recorded and shown: with references for the credentials among those of the
// system, and without --on-finish, whose command typically contains the URL of a webhook.
class OptionMasker {
 public:
  // `context`: all text that the options come from.
  explicit OptionMasker(std::string context);

  // `previous`: the value before this one, of an option that is repeated.
  std::string value(const std::string& name, const std::string& text,
                    const std::string& previous = {});
  // Words of the command line that `test` was parsed from.
  std::vector<std::string> words(const std::vector<std::string>& typed, const TestArguments& test);
  // What a run records of `test`. The options that it runs with stay as they are.
  void mask_recorded(TestArguments& test);

 private:
  Masker masker_;
};

}  // namespace clew
