#pragma once

#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "checkers/checker.h"
#include "checkers/messaging/request.h"

namespace clew::messaging {

// In the order of a report: a loss also causes several of those after it.
enum class Violation : std::uint8_t {
  lost_record,
  lost_element,
  never_sent,
  never_enqueued,
  aborted_read,
  read_from_future,
  precommitted_read,
  cycle,
  duplicate_record,
  inconsistent_offset,
  non_monotonic_send,
  reordered_record,
  non_monotonic_poll,
  poll_skip
};

struct Witness {
  Witness(const Request& of, std::function<std::string()> describe)
      : request(of), text(std::move(describe)) {}
  Witness(const Request& of, std::string words)
      : Witness(of, [words = std::move(words)] { return words; }) {}

  Request request;
  // "send 7 -> offset 3". It may search a long poll, so it is called only for what is shown.
  std::function<std::string()> text;
};

// Collects what a checker finds, key by key. It counts all violations, and keeps the first of each
// kind and key as a counterexample.
class Anomalies {
 public:
  Anomalies(const Requests& requests, const Limits& limits, std::stop_token stop)
      : requests_(requests), limits_(limits), stop_(std::move(stop)) {}

  // Whether a limit was reached; the verdict is then unknown at best.
  bool must_stop();
  // The same for each step of a loop, where reading the clock every time would be slow.
  bool must_stop_soon() { return steps_++ % 64 == 0 && must_stop(); }
  // False if the check must stop.
  bool begin_key(const std::string& key, std::size_t calls);
  // The last witness is the offending one. `count`: how many violations this stands for.
  void add(Violation kind, const std::string& what, std::vector<Witness> witnesses,
           std::size_t count = 1);
  // Why the history cannot be called valid. The first one counts.
  void doubt(std::string_view code, const std::string& why);
  // " on log0", or nothing in a history without keys.
  std::string on_key() const;

  Verdict verdict(std::string checker, const std::string& summary) const;

 private:
  struct Found {
    std::size_t count = 0;
    std::vector<Counterexample> examples{};
  };

  const Requests& requests_;
  const Limits& limits_;
  const std::stop_token stop_;
  const Deadline begun_ = Clock::now();
  std::string key_;
  std::size_t calls_ = 0, steps_ = 0;
  std::map<Violation, Found> found_;
  Cause doubt_;
};

}  // namespace clew::messaging
