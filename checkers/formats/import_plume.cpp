// The text format of Plume, PolySI and AWDIT: r(key,value,session,transaction) and w(...), one step
// on each line. Keys start at 0, and transaction -1 stands for all that aborted.

#include <algorithm>
#include <charconv>
#include <optional>
#include <unordered_set>

#include "checkers/formats/comments.h"
#include "checkers/formats/import_formats.h"
#include "checkers/formats/words.h"
#include "harness/error.h"

namespace clew {
namespace {

constexpr std::int64_t aborted_transaction = -1;

struct PlumeStep {
  bool write = false;
  std::int64_t key = 0, value = 0, session = 0, transaction = 0;
};

std::string_view without_indent(std::string_view text) {
  return text.substr(std::min(text.find_first_not_of(" \t\r"), text.size()));
}

std::optional<PlumeStep> plume_step(std::string_view line) {
  const auto take = [&](char wanted) {
    line = without_indent(line);
    if (line.empty() || lower(line[0]) != wanted) return false;
    line = without_indent(line.substr(1));
    return true;
  };
  const auto number = [&](std::int64_t& out, char then) {
    const auto [end, error] = std::from_chars(line.data(), line.data() + line.size(), out);
    line.remove_prefix(static_cast<std::size_t>(end - line.data()));
    return error == std::errc{} && take(then);
  };
  PlumeStep step{.write = take('w')};
  const bool whole = (step.write || take('r')) && take('(') && number(step.key, ',') &&
                     number(step.value, ',') && number(step.session, ',') &&
                     number(step.transaction, ')') && line.empty();
  return whole ? std::optional(step) : std::nullopt;
}

[[noreturn]] void reject_plume_line(std::size_t line, const std::string& why) {
  throw UsageError("line " + std::to_string(line) + ": " + why);
}

class PlumeHistory {
 public:
  void add(const PlumeStep& step, std::uint32_t line) {
    if (step.transaction == aborted_transaction) {
      if (!step.write || step.value == 0) return void(++idle_steps_);
    } else if (step.transaction < 0 || step.transaction > INT64_MAX / 2) {
      reject_plume_line(line, "a transaction's number is from 0 to 2^62, or -1 if it aborted");
    }
    if (step.session < 0) reject_plume_line(line, "a session's number must not be negative");
    transaction_of(step, line).steps.push_back(step);
    if (!step.write && step.value == 0) read_as_zero_.insert(step.key);
  }

  Imported finish() && {
    Imported imported{.format = Format::plume};
    std::unordered_set<std::int64_t> sessions;
    for (Transaction& txn : transactions_) {
      const PlumeStep first = txn.steps.front();
      const bool aborted = first.transaction == aborted_transaction;
      if (!aborted && sessions.insert(first.session).second && sets_up(txn)) {
        idle_steps_ += txn.steps.size();
        continue;
      }
      imported.ops.push_back({.index = aborted ? ++last_number_ : first.transaction,
                              .process = first.session,
                              .kind = aborted ? Kind::fail : Kind::ok,
                              .f = "txn",
                              .value = steps_of(txn),
                              .error = aborted ? "aborted" : ""});
      imported.lines.push_back(txn.line);
      txn.steps = std::vector<PlumeStep>();
    }
    imported.notes.emplace_back(
        "keys start at 0 in Plume's format, so a read of 0 is shown as nil; Plume and PolySI also "
        "require each session's order, as the levels strong-session-... do");
    if (idle_steps_ > 0)
      imported.lost.push_back(counted(idle_steps_, "step") +
                              " without effect: aborted reads, or writes of the initial 0");
    return imported;
  }

 private:
  struct Transaction {
    std::uint32_t line = 0;
    std::vector<PlumeStep> steps{};
  };

  Transaction& transaction_of(const PlumeStep& step, std::uint32_t line) {
    if (step.transaction != aborted_transaction) {
      last_number_ = std::max(last_number_, step.transaction);
      const auto [place, fresh] = places_.try_emplace(step.transaction, transactions_.size());
      if (!fresh) {
        Transaction& known = transactions_[place->second];
        if (known.steps.front().session == step.session) return known;
        reject_plume_line(line, "transaction " + std::to_string(step.transaction) +
                                    " is in another session on line " + std::to_string(known.line) +
                                    "; give each transaction its own number");
      }
    }
    return transactions_.emplace_back(Transaction{.line = line});
  }

  // Some tools spell out the initial state as a transaction.
  static bool sets_up(const Transaction& txn) {
    return std::ranges::all_of(txn.steps,
                               [](const PlumeStep& step) { return step.write && step.value == 0; });
  }

  Value::List steps_of(const Transaction& txn) const {
    Value::List steps;
    steps.reserve(txn.steps.size());
    for (const PlumeStep& step : txn.steps) {
      if (step.write && step.value == 0 && read_as_zero_.contains(step.key))
        reject_plume_line(txn.line, "this transaction writes 0 to key " + std::to_string(step.key) +
                                        ", which a read cannot tell from the initial value; write "
                                        "other values");
      const bool initial = !step.write && step.value == 0;
      steps.emplace_back(
          Value::List{step.write ? "w" : "r", step.key, initial ? Value() : Value(step.value)});
    }
    return steps;
  }

  std::vector<Transaction> transactions_{};  // By their first lines, which order each session.
  std::unordered_map<std::int64_t, std::size_t> places_{};
  std::unordered_set<std::int64_t> read_as_zero_{};  // Keys.
  std::int64_t last_number_ = -1;
  std::size_t idle_steps_ = 0;
};

}  // namespace

bool is_plume_text(std::string_view text) {
  constexpr int first_lines = 10;  // A title above them then gets this format's message.
  for (int i = 0; i < first_lines && !text.empty(); ++i) {
    const std::string_view line = text.substr(0, text.find_first_of("\r\n"));
    const std::string_view start = without_indent(line).substr(0, 2);
    if (same_word(start, "r(") || same_word(start, "w(") || plume_step(line)) return true;
    text.remove_prefix(std::min(line.size() + 1, text.size()));
  }
  return false;
}

Imported import_plume(std::string_view text, const ReadLimits& limits) {
  PlumeHistory history;
  SkippedComments comments;
  std::size_t next_look = 1 << 16;  // A small file is read whole.
  std::uint32_t number = 1;
  for (std::size_t at = 0; at < text.size(); ++number) {
    limits.check_at(at, next_look);
    const std::string_view whole = text.substr(at, text.find('\n', at) - at);
    at += whole.size() + 1;
    const std::string_view line = without_indent(whole);
    if (line.empty()) continue;
    if (const auto step = plume_step(line)) {
      history.add(*step, number);
    } else if (const std::size_t comment = comment_length(line);
               comment > 0 && without_indent(line.substr(comment)).empty()) {
      comments.add(number);
    } else {  // A cut file, too: its missing writes would look like violations.
      reject_plume_line(number, "'" + excerpt(line.substr(0, line.find('\r'))) +
                                    "' is not r(key,value,session,transaction) or w(...) with "
                                    "four integers; correct or delete it");
    }
  }
  Imported imported = std::move(history).finish();
  comments.report(imported.lost);
  return imported;
}

}  // namespace clew
