#include <algorithm>
#include <array>
#include <map>
#include <string>
#include <vector>

#include "reports/files/text_brief.h"
#include "reports/files/text_findings.h"
#include "reports/lanes.h"
#include "reports/reporter.h"
#include "reports/results/coverage_text.h"
#include "reports/results/gates.h"
#include "reports/results/headline.h"
#include "reports/results/lead.h"
#include "reports/results/main_gaps.h"
#include "reports/results/recovery.h"
#include "reports/results/remarks.h"
#include "reports/results/responses.h"
#include "reports/results/story.h"
#include "reports/results/tolerated.h"
#include "reports/results/waivers.h"
#include "reports/wording.h"

namespace clew {
namespace {

// Of a long one only its class: the sentence below the headline has the rest.
std::string short_cause(const std::string& cause) {
  return cause.size() > 60 ? cause.substr(0, cause.find(':')) : cause;
}

constexpr double widest_drawing = 90;  // Columns, without the names of the clients.
constexpr std::size_t most_calls = 24;
constexpr std::size_t most_steps = 10;

// How things look on a terminal: with box characters, or in ASCII.
struct Pen {
  bool colour = false;
  bool utf8 = true;

  std::string left() const { return utf8 ? "├" : "|"; }
  std::string right() const { return utf8 ? "┤" : "|"; }
  std::string dash() const { return utf8 ? "─" : "-"; }
  std::string faint() const { return utf8 ? "╌" : "."; }
  std::string stuck() const { return utf8 ? "✗" : "X"; }
  std::string number(std::size_t n) const {
    static constexpr std::array<std::string_view, 20> circled{"①", "②", "③", "④", "⑤", "⑥", "⑦",
                                                              "⑧", "⑨", "⑩", "⑪", "⑫", "⑬", "⑭",
                                                              "⑮", "⑯", "⑰", "⑱", "⑲", "⑳"};
    if (utf8 && n >= 1 && n <= circled.size()) return std::string(circled[n - 1]);
    return "(" + std::to_string(n) + ")";
  }
  std::string shown(std::string_view text) const {
    return utf8 ? std::string(text) : to_ascii(text);
  }
  std::string in(std::string_view code, const std::string& text) const {
    return colour ? "\x1b[" + std::string(code) + "m" + text + "\x1b[0m" : text;
  }
  std::string dim(const std::string& text) const { return in("2", text); }
};

std::string verdict_line(const Results& results, const Pen& pen) {
  const Headline above = headline(results);
  std::string words = above.words;
  if (pen.utf8) {
    words = std::string(above.mark()) + " " + words;
  } else if (words.find(above.ascii()) == std::string::npos) {
    words = std::string(above.ascii()) + " " + words;
  }
  static const std::map<std::string_view, std::string_view> colours{
      {"pass", "1;32"}, {"violation", "1;31"}, {"unknown", "1;33"}, {"error", "1;35"}};
  std::string line = pen.in(colours.at(above.style()), words);
  if (above.stands == Standing::unknown || above.stands == Standing::error)
    line += " (" + pen.shown(plain(short_cause(results.cause), 120)) + ")";
  line += "  " + pen.shown(job_title(results));
  if (has_seed(results)) line += "  seed " + std::to_string(results.seed);
  line += "  " + counted(results.ops.total(), "op");
  if (results.duration > Nanos{0}) line += " in " + format_duration(results.duration);
  const KeyCount keys = key_count(results);
  if (keys.invalid > 0) {
    line += "  " + grouped(keys.invalid) + " of " + counted(keys.total, "key");
  } else if (keys.unknown > 0) {
    line += "  " + grouped(keys.unknown) + " of " + counted(keys.total, "key") + " undecided";
  } else if (keys.total > 0) {
    line += "  " + counted(keys.total, "key");
  }
  return line + "\n";
}

// What is written on a call: "write 7", its number, or that it fits nowhere.
std::string label_of(const Counterexample& shown, std::size_t call, const Pen& pen,
                     std::size_t step) {
  std::string label = pen.shown(call_text(shown.calls[call].text, 40));
  if (step > 0) label += " " + pen.number(step);
  if (blocked_at(shown, call) != nullptr) label += " " + pen.stuck();
  return label;
}

void draw_call(std::vector<std::string>& row, const Bar& bar, const std::string& label, bool stuck,
               const Pen& pen) {
  const auto left = static_cast<std::size_t>(bar.left);
  const auto right = static_cast<std::size_t>(bar.right);
  for (std::size_t x = left; x <= right; ++x) row[x] = bar.open ? pen.faint() : pen.dash();
  row[left] = pen.left();
  row[right] = bar.open ? ">" : pen.right();
  // A cell holds one character; colour codes go with the first and the last.
  std::size_t x = left + 2;
  row[x++] = " ";
  const std::size_t first = x;
  for (std::size_t i = 0; i < label.size(); ++x) {
    std::size_t length = 1;
    while (i + length < label.size() && (static_cast<unsigned char>(label[i + length]) >> 6U) == 2)
      ++length;
    row[x] = label.substr(i, length);
    i += length;
  }
  if (stuck && pen.colour) {
    row[first] = "\x1b[31m" + row[first];
    row[x - 1] += "\x1b[0m";
  }
  row[x] = " ";
}

std::string drawing(const Counterexample& shown, const Pen& pen) {
  const std::vector<std::size_t> steps = call_numbers(shown);
  std::vector<std::string> labels;
  std::vector<double> widths;
  for (std::size_t i = 0; i < shown.calls.size(); ++i) {
    labels.push_back(label_of(shown, i, pen, steps[i]));
    widths.push_back(static_cast<double>(width(labels.back()) + 5));
  }
  const Lanes lanes = by_order(shown.calls, widths, 1);
  if (lanes.end > widest_drawing) return "";
  std::vector<std::vector<std::string>> rows(
      lanes.processes.size(),
      std::vector<std::string>(static_cast<std::size_t>(lanes.end) + 1, " "));
  for (std::size_t i = 0; i < lanes.bars.size(); ++i)
    draw_call(rows[lanes.bars[i].lane], lanes.bars[i], labels[i], blocked_at(shown, i) != nullptr,
              pen);
  std::size_t name_width = 0;
  for (const std::string& name : lanes.names) name_width = std::max(name_width, name.size());
  std::string out;
  for (std::size_t lane = 0; lane < rows.size(); ++lane) {
    const std::string& name = lanes.names[lane];
    std::string line = "    " + name + std::string(name_width - name.size() + 2, ' ');
    for (const std::string& cell : rows[lane]) line += cell;
    line.erase(line.find_last_not_of(' ') + 1);
    out += line + "\n";
  }
  return out;
}

// Where a drawing would be too wide: one call a line.
std::string listing(const Counterexample& shown, const Pen& pen) {
  const std::vector<std::size_t> steps = call_numbers(shown);
  const auto [first, last] = shown_range(shown, most_calls);
  std::string out;
  if (first > 0) out += "    (" + counted(first, "earlier operation") + " left out)\n";
  for (std::size_t i = first; i < last; ++i) {
    const ShownCall& call = shown.calls[i];
    out += "    " + at_second(call.invoked) + " to " +
           (call.returned == Nanos::max() ? "?" : at_second(call.returned)) + "  " +
           client_name(call) + "  " + label_of(shown, i, pen, steps[i]) + "\n";
  }
  if (last < shown.calls.size())
    out += "    (" + counted(shown.calls.size() - last, "later operation") + " left out)\n";
  return out;
}

// "① write 7 [7], ② write 8 [8]", with the state after each; of a long one the end.
std::string in_order(const Counterexample& shown, const std::vector<Step>& order, bool numbered,
                     const Pen& pen) {
  const std::size_t skipped = order.size() > most_steps ? order.size() - most_steps : 0;
  std::string out = skipped > 0 ? pen.shown("… ") : "";
  for (std::size_t k = skipped; k < order.size(); ++k)
    out += (k > skipped ? ", " : "") + (numbered ? pen.number(k + 1) + " " : "") +
           pen.shown(call_text(shown.calls[order[k].call].text, 40) + " [" +
                     plain(order[k].state, 40) + "]");
  return out;
}

// Other orders come as far, and end at other calls.
std::string other_orders(const Counterexample& shown, const Pen& pen) {
  std::string out;
  for (const LegalOrder& other : shown.other_orders) {
    const auto blocked =
        std::find_if(other.blocked.begin(), other.blocked.end(), [&](const Blocked& each) {
          return shown.calls[each.call].outcome != Kind::info;  // Others need not fit.
        });
    if (other.order.empty() || blocked == other.blocked.end()) continue;
    out += "  another: " + in_order(shown, other.order, false, pen) + "; " + pen.stuck() + " " +
           pen.shown(call_text(shown.calls[blocked->call].text, 40) + ": " +
                     plain(blocked->reason, 200)) +
           "\n";
  }
  return out;
}

// "① before ②: wrote what it read", and so on until the first comes again.
std::string around_the_cycle(const Counterexample& shown, const Pen& pen) {
  const std::vector<std::size_t> numbers = call_numbers(shown);
  std::string out;
  std::size_t lines = 0;
  for (const Edge& edge : shown.cycle)
    if (++lines <= most_calls)
      out += "  " + pen.number(numbers[edge.from]) + " before " + pen.number(numbers[edge.to]) +
             ": " + pen.shown(plain(edge.why, 200)) + "\n";
  if (lines > most_calls) out += "  (" + counted(lines - most_calls, "step") + " more)\n";
  return out;
}

std::string why_it_fits_nowhere(const Counterexample& shown, const Pen& pen) {
  std::string out;
  const std::string order = in_order(shown, shown.order, true, pen);
  if (!order.empty()) out += "  an order that works, with the state after each: " + order + "\n";
  std::size_t lines = 0;
  for (const Blocked& blocked : shown.blocked) {
    if (++lines > 10) {
      out += "  (" + counted(shown.blocked.size() - 10, "other operation") + " blocked, too)\n";
      break;
    }
    const ShownCall& call = shown.calls[blocked.call];
    out += "  " + pen.stuck() + " " +
           pen.shown(call_text(call.text, 40) + " (op " + std::to_string(call.index) +
                     "): " + plain(blocked.reason, 200)) +
           "\n";
  }
  return out + other_orders(shown, pen);
}

std::string picture_of(const Counterexample& shown, const Pen& pen) {
  const std::string drawn = shown.calls.size() <= most_calls ? drawing(shown, pen) : "";
  return (drawn.empty() ? listing(shown, pen) : drawn) + around_the_cycle(shown, pen);
}

std::string story(const Counterexample& shown, const Pen& pen) {
  std::string out = picture_of(shown, pen) + why_it_fits_nowhere(shown, pen);
  std::size_t lines = 0;
  for (const std::string& line : shown.let_then)
    if (++lines <= 30) out += "  " + pen.shown(call_text(line, 400)) + "\n";
  out += "  " + how_small(shown) + "\n";
  return pen.utf8 ? out : to_ascii(out);
}

std::string responses_to(const Results& results, const Counterexample& shown, std::size_t limit,
                         const Pen& pen) {
  std::string out;
  for (const std::string& line : response_lines(results, shown, limit))
    out += "  " + pen.shown(line) + "\n";
  return out;
}

// "faults that took effect: partition 2 of 2, kill 0 of 1"
std::string faults(const Results& results, const Pen& pen) {
  std::string out;
  for (const FaultCount& count : fault_counts(results))
    out += (out.empty() ? "" : ", ") + plain(count.fault, 60) + " " + grouped(count.verified) +
           " of " + grouped(count.planned);
  return out.empty() ? "" : "  faults that took effect: " + pen.shown(plain(out, 600)) + "\n";
}

// "recovery: 1.3 s after kill#2 at the longest; no change acknowledged for 2.8 s"
std::string recovery(const Results& results, const Pen& pen) {
  std::string out;
  if (const auto slowest = slowest_recovery(results))
    out = "  recovery: " + recovery_text(*slowest) + (slowest->reached ? " at the longest" : "") +
          "; no write acknowledged for " + format_duration(results.performance.longest_outage) +
          "\n";
  for (const Gate& gate : results.gates) out += "  " + gate_line(gate) + "\n";
  return pen.shown(out);
}

// Where else, or, of a history without keys, what else.
std::string other_keys(const Results& results, const Counterexample& shown) {
  std::string out;
  std::size_t others = 0;
  for (const Counterexample* other : counterexamples(results)) {
    if (other == &shown) continue;
    if (++others <= 5)
      out += (out.empty() ? "" : ", ") +
             (shown.key.empty() ? finding_for(results, *other).name : plain(other->key, 40));
  }
  if (others == 0) return "";
  if (others > 5) out += " and " + grouped(others - 5) + " more";
  return (shown.key.empty() ? "  also " : "  also on key ") + out + "\n";
}

std::string footer_line(const std::string& name, const std::string& text, const Pen& pen) {
  return text.empty() ? "" : pen.dim(name) + pen.shown(plain(text, 2000)) + "\n";
}

}  // namespace

std::string text_summary(const Results& results, const std::filesystem::path& run_dir, bool colour,
                         bool utf8) {
  const Pen pen{colour, utf8};
  std::string out = verdict_line(results, pen);
  const std::vector<RuledFinding> findings = leading_findings(results);
  const auto add_lines = [&](const std::vector<std::string>& lines) {
    for (const std::string& line : lines)
      if (!line.empty()) out += "  " + pen.shown(line) + "\n";
  };
  const bool has_headline = !findings.empty() && !results.system.empty();
  add_lines({has_headline ? findings.front().headline + "." : "", lead_sentence(results)});
  // One that the mode's promise may allow is no finding.
  const std::vector<const Counterexample*> all = counterexamples(results);
  const Counterexample* shown = all.empty() ? nullptr : all.front();
  if (!findings.empty()) {
    add_lines(first_finding_lines(results, findings.front()));
    shown = counterexample_of(results, findings.front());
  }
  if (shown != nullptr && results.outcome != Outcome::valid)
    out += story(*shown, pen) + responses_to(results, *shown, most_calls, pen) +
           pen.shown(other_keys(results, *shown));
  add_lines(other_finding_lines(results, findings));
  for (const std::string& remark : remarks(results)) out += "  " + pen.shown(remark) + "\n";
  if (const std::vector<std::string> toml = suggested_waivers(results); !toml.empty()) {
    out += "  To waive what is known, add to the system's TOML file or to a matrix:\n";
    for (const std::string& line : toml) out += "    " + pen.dim(line) + "\n";
  }
  if (!results.system.empty()) add_lines(claim_lines(results.claims));
  out += faults(results, pen);
  for (const std::string& line : coverage_lines(results)) out += "  " + pen.shown(line) + "\n";
  if (results.outcome != Outcome::invalid)
    for (const std::string& line : main_gap_lines(results)) out += "  " + pen.shown(line) + "\n";
  for (const std::string& line : tolerated_lines(results.tolerated, 20))
    out += "  tolerated " + pen.shown(line) + "\n";
  out += recovery(results, pen);
  std::size_t warnings = 0;
  for (const std::string& warning : results.warnings)
    if (++warnings <= 10) out += "  warning: " + pen.shown(plain(warning, 300)) + "\n";
  if (!run_dir.empty()) out += footer_line("report  ", (run_dir / "report.html").string(), pen);
  return out + footer_line("repeat  ", results.repeat_command, pen) +
         footer_line("check   ", results.check_command, pen);
}

std::string brief_summary(const Results& results, const std::filesystem::path& run_dir, bool colour,
                          bool utf8, const std::string& next) {
  const Pen pen{colour, utf8};
  std::vector<RuledFinding> findings;
  if (!is_waived(results)) findings = leading_findings(results);
  std::string out = verdict_line(results, pen);
  for (const std::string& line : brief_diagnosis(results, findings))
    out += "  " + pen.shown(line) + "\n";
  if (const Counterexample* shown =
          findings.empty() ? nullptr : counterexample_of(results, findings.front()))
    out += picture_of(*shown, pen) + responses_to(results, *shown, most_steps, pen);
  for (const std::string& line : brief_details(results, findings))
    out += "  " + pen.shown(line) + "\n";
  return out + footer_line("report  ", (run_dir / "report.html").string(), pen) +
         footer_line("repeat  ", results.repeat_command, pen) + footer_line("next    ", next, pen);
}

}  // namespace clew
