#include "tests/checkers/transactions/certified.h"

#include <sstream>

#include "checkers/certificate.h"
#include "checkers/formats/edn.h"
#include "checkers/formats/import.h"
#include "checkers/verify/transactions.h"
#include "harness/io/history_file.h"

namespace clew::testing {

std::string Certified::verified() const {
  std::istringstream events(history);
  return clew_verify::transactions::verify(events, certificate).second;
}

std::vector<std::string> Certified::anomalies() const {
  std::vector<std::string> names;
  names.reserve(verdict.counterexamples.size());
  for (const Counterexample& shown : verdict.counterexamples) names.push_back(shown.anomaly);
  return names;
}

Certified certify(const Checker& checker, const History& history) {
  Certified out{checker.check(history, {.counterexamples = 100, .proofs = true}, {}),
                jsonl_of(history.ops())};
  out.certificate =
      certificate_json(out.verdict, {"history.jsonl", history.ops().size(), fnv1a64(out.history)},
                       FailMeans::absent);
  return out;
}

Certified certify(const History& history, Datatype datatype, const std::string& level) {
  Options options;
  options.set(isolation_option, {level});
  return certify(*transaction_checker(datatype, options), history);
}

std::string jsonl_of(std::span<const Op> ops) {
  std::string text;
  for (const Op& op : ops) append_history_line(text, op);
  return text;
}

std::string jepsen_line(const Op& op) {
  std::string line = "{:index " + std::to_string(op.index) + ", :time " +
                     std::to_string(op.time.count()) +
                     ", :type :" + std::string(to_string(op.kind)) + ", :process " +
                     std::to_string(op.process) + ", :f :txn, :value [";
  for (const Value& part : op.value.as_list()) {
    line += (line.ends_with('[') ? "[:" : " [:") + part.as_list()[0].as_text();
    for (const std::size_t i : {1U, 2U}) append_edn(line += ' ', part.as_list()[i]);
    line += ']';
  }
  return line + "]}\n";
}

History history_in(std::string text) {
  Imported imported = import_history(text, {});
  return history_of(imported);
}

}  // namespace clew::testing
