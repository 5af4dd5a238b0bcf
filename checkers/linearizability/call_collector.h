#pragma once

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "checkers/linearizability/long_keys.h"
#include "checkers/linearizability/normalise.h"
#include "harness/util/check.h"
#include "harness/util/short_text.h"

namespace clew {

// As normalise(), for the events of one key that come one at a time and are not kept. They must
// have the order and the invariant of a History. Call::op is not set.
template <Model M>
class CallCollector {
 public:
  CallCollector(FailMeans fail_means, const Value& initial)
      : fail_means_(fail_means), out_{.values = Values(initial)} {}

  void expect(std::size_t calls) { reserve_on_huge_pages(out_.calls, calls); }

  void add(const Op& op) {
    const auto open = std::ranges::lower_bound(open_, op.process, {}, &Open::process);
    if (op.kind == Kind::invoke) {
      tied_ |= op.time == last_completion_;
      auto input = M::parse_input(op, out_.values);
      if (!input) refuse_function(op, M::name, M::functions);
      open_.insert(open, {op.process, out_.calls.size()});
      out_.max_concurrency = std::max(out_.max_concurrency, open_.size());
      out_.calls.push_back({{positions_++, no_position}, std::move(*input)});
      return;
    }
    CLEW_CHECK(open != open_.end() && open->process == op.process);
    Call<M>& call = out_.calls[open->call];
    open_.erase(open);
    last_completion_ = op.time;
    bool absent = false;
    if (auto answer = answer_of<M>(call.input, op, fail_means_, out_.values, absent)) {
      call.ret = positions_++;
      call.output = std::move(*answer);
      if constexpr (KnowsChoice<M>) M::choose(call.input, call.output);
    }
    if (absent) call.ret = failed;
  }

  // As KeyEvents::tied. The calls are then of no use.
  bool tied() const { return tied_; }

  KeyCalls<M> take() && {
    std::vector<Position> gaps;  // How many positions up to each one belong to dropped calls.
    out_.dropped = std::erase_if(out_.calls, [&](const Call<M>& call) {
      if (matters(call)) return false;
      gaps.resize(static_cast<std::size_t>(positions_));
      gaps[static_cast<std::size_t>(call.inv)] = 1;
      return true;
    });
    for (std::size_t i = 1; i < gaps.size(); ++i) gaps[i] += gaps[i - 1];
    for (Call<M>& call : out_.calls) {
      if (!call.known()) ++out_.unknown;
      if (gaps.empty()) continue;
      call.inv -= gaps[static_cast<std::size_t>(call.inv)];
      if (call.known()) call.ret -= gaps[static_cast<std::size_t>(call.ret)];
    }
    return std::move(out_);
  }

 private:
  static constexpr Position failed = -1;
  struct Open {
    std::int64_t process = 0;
    std::size_t call = 0;
  };

  static bool matters(const Call<M>& call) {
    return call.ret != failed && (call.known() || !is_pure<M>(call.input, nullptr));
  }

  FailMeans fail_means_;
  KeyCalls<M> out_;
  std::vector<Open> open_;  // By process.
  Position positions_ = 0;
  Nanos last_completion_ = Nanos::min();
  bool tied_ = false;
};

// By key.
template <Model M>
std::map<std::string, CallCollector<M>> collect_calls(const EventSource& source,
                                                      FailMeans fail_means, const Value& initial) {
  CLEW_CHECK(source.events < static_cast<std::size_t>(no_position) / 2);
  std::map<std::string, CallCollector<M>> keys;
  auto last = keys.end();
  source.read([&](std::span<const Op> events) {
    for (const Op& op : events) {
      if (op.process < 0) continue;
      if (last == keys.end() || !same_short_text(last->first, op.key)) {
        last = keys.try_emplace(op.key, fail_means, initial).first;
        if (keys.size() == 1) last->second.expect(source.events / 2);  // It is often the only one.
      }
      last->second.add(op);
    }
  });
  return keys;
}

}  // namespace clew
