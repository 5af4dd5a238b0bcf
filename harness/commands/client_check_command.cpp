#include <netdb.h>
#include <sys/socket.h>

#include <array>
#include <charconv>
#include <cstdio>
#include <memory>

#include "harness/cli/subcommand.h"
#include "harness/defaults.h"
#include "harness/error.h"
#include "harness/systems/external/client_check.h"
#include "workloads/workload.h"

namespace clew {
namespace {

struct StoreAddress {
  std::string host{};  // IPv4.
  std::uint16_t port = 0;
};

StoreAddress resolve_address(const std::string& given) {
  StoreAddress store;
  if (given.empty()) return store;
  const std::size_t colon = given.rfind(':');
  const std::string name = given.substr(0, colon);
  const char* const end = given.data() + given.size();
  const char* const digits = colon == std::string::npos ? end : given.data() + colon + 1;
  const auto [read, error] = std::from_chars(digits, end, store.port);
  if (error != std::errc{} || read != end || store.port == 0 || name.empty())
    throw UsageError("--address: '" + given + "' is not a HOST:PORT, such as 127.0.0.1:8080");
  addrinfo wanted{};
  wanted.ai_family = AF_INET;
  addrinfo* found = nullptr;
  if (const int why = ::getaddrinfo(name.c_str(), nullptr, &wanted, &found); why != 0)
    throw UsageError("--address: no IPv4 address of '" + name + "': " + ::gai_strerror(why));
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> owner(found, ::freeaddrinfo);
  std::array<char, NI_MAXHOST> text{};
  ::getnameinfo(found->ai_addr, found->ai_addrlen, text.data(), text.size(), nullptr, 0,
                NI_NUMERICHOST);
  store.host = text.data();
  return store;
}

// The first operations of one client of each workload, until each verb came or all have had their
// turns. Every answer is a bare ok: a workload that cannot go on from it has asked enough.
std::vector<ClientSample> samples_of(Workload& workload) {
  constexpr int most_turns = 200;
  std::vector<ClientSample> samples;
  Rng rng(1);
  const auto known = [&](const std::string& f) {
    return std::any_of(samples.begin(), samples.end(),
                       [&](const ClientSample& each) { return each.verb.name == f; });
  };
  const Gen load = workload.load();
  try {
    for (int turn = 0; load && turn < most_turns; ++turn) {
      const int worker = turn % 3;  // Roles: of a node's clients one may only watch.
      const Nanos now = std::chrono::seconds(turn);
      const Next next = load->next({.now = now,
                                    .worker = worker,
                                    .workers = 3,
                                    .process = worker,
                                    .node = "n1",
                                    .rng = rng});
      const Op* op = std::get_if<Op>(&next);
      if (op == nullptr) continue;
      for (const Verb& verb : workload.verbs())
        if (verb.name == op->f && !known(op->f)) samples.push_back({*op, verb});
      Op answer = *op;
      answer.kind = Kind::ok;
      answer.time = now;
      load->update(*op, answer);
    }
  } catch (const std::exception&) {}
  return samples;
}

std::vector<ClientSample> all_samples() {
  std::vector<ClientSample> all;
  for (const auto& [name, entry] : WorkloadRegistry::instance().entries())
    for (ClientSample& each : samples_of(*entry.make(defaults_of(entry.options))))
      all.push_back(std::move(each));
  return all;
}

Value report_value(const ClientReport& report) {
  Value::List verbs(report.verbs.begin(), report.verbs.end()), findings;
  for (const ClientFinding& each : report.findings)
    findings.push_back(Value::object({{"where", each.where}, {"problem", each.problem}}));
  return Value::object({{"schema", "clew.client-check/1"},
                        {"verbs", std::move(verbs)},
                        {"played", report.played},
                        {"findings", std::move(findings)}});
}

class ClientCheckCommand final : public Subcommand {
 public:
  static constexpr std::string_view name = "client-check";
  static constexpr std::string_view summary =
      "check that a client program follows the client protocol";
  static constexpr int rank = 11;

  void declare(OptionSet& options) override {
    options
        .add("program", &program_, "PROGRAM",
             "a program that implements docs/reference/client-protocol.md, and its arguments; "
             "put -- before a program that has options")
        .required();
    options.add(
        "--address", &address_, "ADDRESS",
        "the HOST:PORT of a running store for the client to write to and read from. Without it, "
        "the client meets only mock stores, which refuse, hang, disconnect or send garbage");
    options.footer(
        "The exit code is 0 if no problem was found, and otherwise 1, with one line for each "
        "problem. The check writes keys that begin with 'check' to the store.");
  }

  int run(const Invocation& call) override {
    const StoreAddress store = resolve_address(address_);
    const ClientReport report =
        check_client({.argv = program_, .node = "n1"}, store.host, store.port, all_samples());
    const int code = report.findings.empty() ? 0 : 1;
    if (call.voice.json) {
      std::printf("%s\n", to_json(report_value(report)).c_str());
      return code;
    }
    for (const ClientFinding& each : report.findings)
      std::printf("%s: %s\n", each.where.c_str(), each.problem.c_str());
    if (code == 0)
      std::printf("nothing is wrong in %d situations%s\n", report.played,
                  store.port == 0 ? "; no real store was used, see --address" : "");
    return code;
  }

 private:
  std::vector<std::string> program_{};
  std::string address_{};
};

const Register<Subcommand, ClientCheckCommand> client_check_registered;

}  // namespace
}  // namespace clew
