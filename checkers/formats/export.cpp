#include "checkers/formats/export.h"

#include <algorithm>
#include <set>
#include <span>
#include <utility>

#include "checkers/formats/edn.h"
#include "harness/error.h"
#include "harness/io/history_file.h"
#include "harness/util/excerpt.h"

namespace clew {
namespace {

// Whether `:text` reads back as the same text.
bool is_keyword(std::string_view text) {
  const auto fits = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
           std::string_view("-_.*+!?<>=").find(c) != std::string_view::npos;
  };
  return !text.empty() && std::all_of(text.begin(), text.end(), fits);
}

void append_name(std::string& out, std::string_view text) {
  if (is_keyword(text)) {
    out += ':';
    out += text;
  } else {
    append_edn_string(out, text);
  }
}

// Without any key member, its first item might be read back as the key.
bool may_pass_for_tuple(const Op& op) {
  if (!op.key.empty() || !op.value.is_list() || op.kind != Kind::invoke) return false;
  return op.f == "read" || op.f == "dequeue" || op.f == "drain" ||
         (op.f.starts_with("cas") && op.value.as_list().size() == 3);
}

void append_event(std::string& out, const Op& op) {
  out += "{:index " + std::to_string(op.index) + ", :time " + std::to_string(op.time.count());
  out += ", :process ";
  out += op.process < 0 ? ":nemesis" : std::to_string(op.process);
  out += ", :type :";
  out += to_string(op.kind);
  out += ", :f ";
  append_name(out, op.f);
  const auto text = [&](std::string_view name, const std::string& value) {
    if (value.empty()) return;
    out += name;
    append_edn_string(out, value);
  };
  text(", :key ", op.key);
  if (may_pass_for_tuple(op)) out += ", :key nil";
  out += ", :value ";
  append_edn(out, op.value);
  text(", :node ", op.node);
  text(", :served_by ", op.served_by);
  text(", :error ", op.error);
  // Without any :error, a failed cas might be read as a refusal.
  if (op.error.empty() && op.kind == Kind::fail && op.f.starts_with("cas")) out += ", :error nil";
  if (op.revision != 0) out += ", :revision " + std::to_string(op.revision);
  out += "}\n";
}

// EDN that has these is read by position, as Elle reads it, and no longer as concurrent.
bool are_appends_at_one_time(const std::vector<Op>& ops) {
  const auto appends = [](const Op& op) {
    return op.f == "txn" && op.value.is_list() &&
           std::ranges::any_of(op.value.as_list(), [](const Value& part) {
             return part.is_list() && !part.as_list().empty() && part.as_list()[0] == "append";
           });
  };
  return std::ranges::all_of(ops, [&](const Op& op) { return op.time == ops[0].time; }) &&
         std::ranges::any_of(ops, appends);
}

void append_jsonl_event(std::string& out, const Op& op) {
  append_history_line(out, op);
  if (may_pass_for_tuple(op)) out.insert(out.size() - 2, ",\"key\":null");
}

// Porcupine's key-value lines know invocations and answers alone: of a call that failed
// nothing is written, of one with an unknown outcome only that it began.
class Porcupine {
 public:
  std::vector<std::string> lost() const { return {lost_.begin(), lost_.end()}; }

  void append(std::string& out, const Op& op, const Op* completion) {
    if (op.process < 0) return note("events of the nemesis");
    if (op.kind == Kind::fail) return note("operations that failed");
    if (op.kind == Kind::info) return note("the completions of operations with an unknown outcome");
    if (completion != nullptr && completion->kind == Kind::fail) return;
    need(op);
    note("index and time (the order is kept)");
    if (!op.node.empty()) note("nodes");
    if (!op.error.empty()) note("errors");
    out += "{:process " + std::to_string(op.process) +
           ", :type :" + std::string(to_string(op.kind)) + ", :f :" + op.f + ", :key ";
    append_edn_string(out, op.key);
    out += ", :value ";
    append_edn(out, op.value);
    out += "}\n";
  }

 private:
  static void need(const Op& op) {
    const std::string event = "event " + std::to_string(op.index) + ": porcupine holds ";
    if (op.f != "get" && op.f != "put" && op.f != "append")
      throw UsageError(event + "get, put and append alone, not '" + excerpt(op.f) +
                       "'; write edn instead");
    if (!op.value.is_nil() && !op.value.is_text())
      throw UsageError(event + "strings alone, not " + excerpt(to_text(op.value)) +
                       "; write edn instead");
  }

  void note(const char* what) { lost_.insert(what); }

  std::set<std::string_view> lost_{};
};

}  // namespace

std::vector<std::string> export_events(const EventStream& events, Format format,
                                       const std::function<void(std::string_view)>& sink) {
  if (format == Format::plume) throw UsageError("Plume's format is only read; write jsonl or edn");
  if (format == Format::jepsen_log)
    throw UsageError("console logs of Jepsen are only read; write edn, which Jepsen reads");
  Porcupine porcupine;
  std::string line;
  events([&](const Op& op, const Op* completion) {
    line.clear();
    if (format == Format::jsonl) append_jsonl_event(line, op);
    if (format == Format::edn) append_event(line, op);
    if (format == Format::porcupine) porcupine.append(line, op, completion);
    sink(line);
  });
  return porcupine.lost();
}

Exported export_history(const std::vector<Op>& ops, Format format) {
  Exported exported;
  std::span<const Op> rest = ops;
  if (format == Format::edn && ops.size() > 1 && ops[0].time > Nanos::min() &&
      are_appends_at_one_time(ops)) {
    Op first = ops[0];
    --first.time;  // Nothing ends before it either way.
    append_event(exported.text, first);
    rest = rest.subspan(1);
  }
  const History pairs = format == Format::porcupine ? History(ops) : History();
  exported.lost =
      export_events(format == Format::porcupine ? paired_events(pairs) : unpaired_events(rest),
                    format, [&](std::string_view line) { exported.text += line; });
  return exported;
}

}  // namespace clew
