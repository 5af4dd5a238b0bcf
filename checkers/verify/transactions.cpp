// Reads a history of transactions and its certificate. A bank needs no more than that.

#include "checkers/verify/transactions.h"

#include <simdjson.h>

#include <algorithm>
#include <functional>
#include <nlohmann/json.hpp>
#include <set>

namespace clew_verify::transactions {
namespace {

using Json = nlohmann::json;
using Element = simdjson::dom::element;

std::string text_at(Element event, const char* name) {
  return event[name].is_string() ? std::string(std::string_view(event[name])) : "";
}

// Shows the events of clients, and checks that the file is the certificate's.
void read_events(std::istream& in, const Json& certificate,
                 const std::function<void(Element)>& visit) {
  std::uint64_t hash = 0xcbf29ce484222325ULL;  // FNV-1a
  simdjson::dom::parser parser;
  for (std::string line; std::getline(in, line);) {
    if (!in.eof()) line += '\n';
    for (const char c : line) hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001b3ULL;
    if (line.find_first_not_of("\r\n") == line.npos) continue;
    auto event = parser.parse(line);
    if (event.error() == simdjson::NUMBER_ERROR) untold("a number has more than 64 bits");
    if (event.error() && in.eof()) break;  // Cut short, so it is no event.
    if (text_at(event.value(), "process") != "nemesis") visit(event.value());
  }
  if (std::stoull(certificate.at("history").at("fnv1a64").get<std::string>(), nullptr, 16) != hash)
    wrong("it was made for another history");
}

class Reader {
 public:
  // Registers start with `initial`.
  Reader(History& history, const Json& initial)
      : history_(history), initial_(number(history.lists ? Json() : initial)) {}

  void add(Element event) {
    const std::int64_t index = event["index"], process = event["process"], time = event["time"];
    const std::string type = text_at(event, "type");
    Process& own = processes_[process];
    if (text_at(event, "f") != "txn" || own.ended || own.open == (type == "invoke") ||
        time < own.time)
      throw Answer{254, "history: event " + std::to_string(index) + " is out of place"};
    own = {own.txn, time, type == "invoke", type == "info"};
    if (type == "invoke") {
      own.txn = history_.txns.size();
      if (!history_.by_index.emplace(index, own.txn).second) untold("two events have one index");
      history_.txns.push_back({index, process, time, INT64_MAX, own.txn});
      history_.txns.back().steps = steps_of(event, false);
      return;
    }
    Txn& txn = history_.txns[own.txn];
    txn.failed = type == "fail";
    txn.ok = type == "ok";
    if (!txn.ok) return;
    txn.completed = time;
    txn.steps = steps_of(event, true);
  }

  void index_writers() {
    for (const Txn& txn : history_.txns)
      for (const Step& step : txn.steps) {
        if (!step.write) continue;
        const Txn*& writer = history_.writers[{step.key, step.values[0]}];
        const bool was_there = step.values[0] == initial_ && read_as_initial_.contains(step.key);
        if (!txn.failed && (was_there || (writer != nullptr && !writer->failed)))
          history_.written_twice[step.key] = true;
        if (writer == nullptr || writer->failed) writer = &txn;
      }
  }

  int number(const Json& value) {
    return history_.numbers.emplace(value.dump(), history_.numbers.size()).first->second;
  }

 private:
  struct Process {
    std::size_t txn = 0;
    std::int64_t time = INT64_MIN;
    bool open = false, ended = false;
  };

  static Json json_of(Element value) {
    if (value.is_int64()) return std::int64_t(value);
    if (value.type() == simdjson::dom::element_type::DOUBLE) return double(value) + 0.0;  // Not -0.
    return Json::parse(simdjson::minify(value));
  }

  std::vector<Step> steps_of(Element event, bool with_reads) {
    const std::string scope = text_at(event, "key");
    std::vector<Step> steps;
    for (const Element part : event["value"].get_array()) {
      const std::string_view f = part.at(0);
      const Json key = json_of(part.at(1));
      const Element value = part.at(2);
      Step step{f != "r" && f != "read", number(scope.empty() ? key : Json::array({scope, key}))};
      if (step.write &&
          (value.is_null() || (history_.lists ? f != "append" : f != "w" && f != "write")))
        wrong("the model has no step such as " + simdjson::minify(part));
      if (!step.write && !with_reads) continue;
      if (history_.lists && !step.write && !value.is_null()) {
        for (const Element item : value.get_array()) step.values.push_back(number(json_of(item)));
      } else if (const int held = number(json_of(value)); step.write || held != initial_) {
        step.values.push_back(held);
      } else {
        read_as_initial_.insert(step.key);
      }
      steps.push_back(std::move(step));
    }
    return steps;
  }

  History& history_;
  int initial_;
  std::set<int> read_as_initial_{};  // Keys.
  std::unordered_map<std::int64_t, Process> processes_{};
};

Level level_named(std::string name) {
  static const std::map<std::string, Base> bases{
      {"read-uncommitted", read_uncommitted}, {"read-committed", read_committed},
      {"read-atomic", read_atomic},           {"snapshot-isolation", snapshot_isolation},
      {"repeatable-read", serializable},      {"serializable", serializable}};
  if (name == "strict-serializable") return {serializable, true, true};
  const bool strong = name.starts_with("strong-"), session = name.starts_with("strong-session-");
  name.erase(0, session ? 15 : strong ? 7 : 0);
  if (!bases.contains(name)) untold("the isolation level '" + name + "' is not known here");
  return {bases.at(name), strong, strong && !session};
}

void check_anomaly(const History& history, Reader& reader, Level level, const Json& anomaly) {
  if (anomaly.contains("reads"))
    return check_reads(history, level, anomaly.at("name"), reader.number(anomaly.at("key")),
                       anomaly.at("reads"));
  const Level own = level_named(anomaly.at("isolation"));
  if (own.base > level.base || own.session > level.session || own.realtime > level.realtime)
    wrong("an anomaly is of a stronger level than the one that was checked");
  std::vector<Case> cases;
  for (const Json& each : anomaly.at("cases")) {
    cases.push_back({.uses = each.at("uses")});
    for (const Json& edge : each.at("cycle"))
      cases.back().cycle.push_back({edge.at("from"), edge.value("read", std::int64_t{-1}),
                                    edge.at("kind"), reader.number(edge.value("key", Json())),
                                    edge.value("assumed", false)});
  }
  check_cases(history, own, cases);
}

std::string check_transactions(std::istream& in, const Json& certificate) {
  const Json &model = certificate.at("model"), &proof = certificate.at("transactions");
  if (model != "list-append" && model != "rw-register") untold("the model is not known here");
  History history{.lists = model == "list-append"};
  Reader reader(history, proof.value("initial", Json()));
  read_events(in, certificate, [&](Element event) { reader.add(event); });
  reader.index_writers();
  const Level level = level_named(proof.at("isolation"));
  if (proof.contains("unknown")) untold("undecided: " + proof["unknown"].get<std::string>());
  if (proof.contains("order")) {
    check_order(history, level, proof["order"]);
    return "valid";
  }
  if (proof.at("anomalies").empty()) wrong("it names no anomaly");
  for (const Json& anomaly : proof["anomalies"]) check_anomaly(history, reader, level, anomaly);
  return "invalid";
}

std::string check_bank(std::istream& in, const Json& certificate) {
  const Json& rules = certificate.at("transactions");
  std::set<std::int64_t> totals;
  if (!rules.at("total").is_null()) totals.insert(rules["total"].get<std::int64_t>());
  bool sound = true;
  read_events(in, certificate, [&](Element event) {
    if (text_at(event, "f") != "read" || text_at(event, "type") != "ok") return;
    std::int64_t total = 0;
    for (const Json& balance : Json::parse(simdjson::minify(Element(event["value"])))) {
      sound =
          sound && !balance.is_null() && (balance >= 0 || rules.at("negative-balances") == true);
      if (!balance.is_null() &&
          (!balance.is_number_integer() ||
           __builtin_add_overflow(total, balance.get<std::int64_t>(), &total)))
        untold("a balance or a total is no integer of 64 bits");
    }
    totals.insert(total);
  });
  return sound && totals.size() <= 1 ? "valid" : "invalid";
}

}  // namespace

Answer verify(std::istream& history, const std::string& certificate) {
  try {
    if (certificate.find("\"transactions\"") == certificate.npos) return {-1, ""};
    const Json parsed = Json::parse(certificate);
    if (!parsed.contains("transactions") || parsed.at("schema") != "clew.certificate/1")
      return {-1, ""};
    const std::string outcome = parsed.at("model") == "bank" ? check_bank(history, parsed)
                                                             : check_transactions(history, parsed);
    if (parsed.at("outcome") != outcome) wrong("its outcome is not what it shows");
    const std::string level = parsed["transactions"].value("isolation", "");
    const Json initial = parsed["transactions"].value("initial", Json());
    const std::string from = initial.is_null() ? "" : " from the initial value " + initial.dump();
    return {0, outcome + (level.empty() ? "" : " as " + level) + from + ": verified"};
  } catch (const Answer& answer) { return answer; } catch (const std::exception&) {
    return {254, "these are not a history.jsonl and its clew.certificate/1"};
  }
}

}  // namespace clew_verify::transactions
