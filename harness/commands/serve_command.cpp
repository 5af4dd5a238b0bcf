#include <cstdio>
#include <filesystem>

#include "harness/cli/serve/site.h"
#include "harness/cli/subcommand.h"

namespace clew {
namespace {

class ServeCommand final : public Subcommand {
 public:
  static constexpr std::string_view name = "serve";
  static constexpr std::string_view summary =
      "browse the stored runs in a web browser on this machine";
  static constexpr int rank = 12;

  void declare(OptionSet& options) override {
    options.add_store(store_);
    options.add("--port", &port_, "NUMBER", "the port to listen on; 0 picks a free one");
    options.footer(
        "The server listens only on 127.0.0.1 and changes no file. Its first page has the newest "
        "searches, matrices and dossiers with their findings, and all runs. It also shows trends, "
        "two runs side by side, and runs in progress. Ctrl-C stops it.");
  }

  int run(const Invocation& call) override {
    if (std::error_code none; !std::filesystem::is_directory(store_, none))
      std::fprintf(stderr,
                   "clew: warning: there is no folder %s yet; name the store with --store\n",
                   store_.c_str());
    Site site(store_);
    serve_http(port_, std::bind_front(&Site::answer, &site), [&](unsigned port) {
      std::printf(call.voice.json
                      ? "{\"schema\":\"clew.serve/1\",\"address\":\"http://127.0.0.1:%u/\"}\n"
                      : "http://127.0.0.1:%u/\n",
                  port);
      std::fflush(stdout);
    });
    return 0;
  }

 private:
  std::string store_ = "store";
  std::uint16_t port_ = 8080;
};

const Register<Subcommand, ServeCommand> serve_registered;

}  // namespace
}  // namespace clew
