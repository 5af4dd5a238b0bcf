#include <cstdio>

#include "harness/cli/options/completion.h"
#include "harness/cli/subcommand.h"
#include "harness/value.h"

namespace clew {
namespace {

class CompletionCommand final : public Subcommand {
 public:
  static constexpr std::string_view name = "completion";
  static constexpr std::string_view summary = "print the tab completion script for a shell";
  static constexpr int rank = 15;

  void declare(OptionSet& options) override {
    options.add("shell", &shell_, "SHELL", "the shell").required().one_of({"bash", "zsh", "fish"});
    options.footer(
        "bash: eval \"$(clew completion bash)\" in ~/.bashrc\n"
        "zsh:  eval \"$(clew completion zsh)\" in ~/.zshrc, after compinit\n"
        "fish: clew completion fish > ~/.config/fish/completions/clew.fish");
  }

  int run(const Invocation& call) override {
    const std::string script = completion_script(shell_);
    const Value json =
        Value::object({{"schema", "clew.completion/1"}, {"shell", shell_}, {"script", script}});
    std::fputs((call.voice.json ? to_json(json) + "\n" : script).c_str(), stdout);
    return 0;
  }

 private:
  std::string shell_{};
};

class CompleteCommand final : public Subcommand {
 public:
  static constexpr std::string_view name = "__complete", summary = "what that script calls";

  int run(const Invocation& call) override {
    return complete_command({call.words.begin() + 2, call.words.end()});
  }
};

const Register<Subcommand, CompletionCommand> completion_registered;
const Register<Subcommand, CompleteCommand> complete_registered;

}  // namespace
}  // namespace clew
