#include "checkers/transactions/evidence.h"

#include "checkers/transactions/describe.h"

namespace clew::txn {
namespace {

template <class Items, class Write>
std::string json_list(const Items& items, const Write& write) {
  std::string out = "[";
  for (const auto& item : items) {
    if (out.size() > 1) out += ',';
    out += write(item);
  }
  return out + "]";
}

std::string index_json(const TxnHistory& history, Id txn) {
  return std::to_string(history.txns[txn].index);
}

std::string link_json(const TxnHistory& history, const Link& link) {
  std::string out =
      R"({"from":)" + index_json(history, link.from) + R"(,"kind":")" + kind_name(link.kind) + '"';
  if (link.step != none) {
    const MicroOp& step = history.steps[link.step];
    out += R"(,"key":)" + history.json(history.keys[step.key].name);
    if (!step.write) out += R"(,"read":)" + index_json(history, step.txn);
  }
  return out + (link.assumed ? R"(,"assumed":true})" : "}");
}

std::string finding_json(const TxnHistory& history, const Finding& finding) {
  const std::string head = "\n{\"name\":\"" + finding.name + "\",";
  if (finding.cases.empty()) {
    const auto reader = [&](Id step) { return index_json(history, history.steps[step].txn); };
    return head + R"("key":)" +
           history.json(history.keys[history.steps[finding.reads.front()].key].name) +
           R"(,"reads":)" + json_list(finding.reads, reader) + "}";
  }
  const auto one_case = [&](const Case& each) {
    return R"({"cycle":)" +
           json_list(each.cycle, [&](const Link& link) { return link_json(history, link); }) +
           R"(,"uses":)" + json_list(each.uses, [](Id used) { return std::to_string(used); }) + "}";
  };
  return head + R"("isolation":")" + name_of(finding.level) + R"(","cases":)" +
         json_list(finding.cases, one_case) + "}";
}

}  // namespace

std::string evidence_json(const TxnHistory& history, const std::string& level,
                          const Decision& decision) {
  std::string head = R"("isolation":")" + level + "\",";
  if (!history.initial.empty()) head += R"("initial":)" + history.initial + ",";
  if (decision.outcome == Outcome::unknown)
    return head + R"("unknown":)" + to_json(Value(std::string(decision.cause)));
  if (decision.outcome == Outcome::valid)
    return head + R"("order":)" +
           json_list(decision.order, [&](Id txn) { return index_json(history, txn); });
  return head + R"("anomalies":)" + json_list(decision.findings, [&](const Finding& finding) {
           return finding_json(history, finding);
         });
}

}  // namespace clew::txn
