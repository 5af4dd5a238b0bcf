#include "checkers/transactions/builder.h"

#include <algorithm>

#include "harness/util/huge_pages.h"

namespace clew::txn {

void Builder::reserve(std::size_t txns) {
  reserve_on_huge_pages(history_.txns, txns);
  reserve_on_huge_pages(history_.acknowledged, txns);
  reserve_on_huge_pages(history_.steps, 3 * txns);
  reserve_on_huge_pages(history_.elements, 2 * txns);
  reserve_on_huge_pages(history_.versions, 2 * txns);
}

Token Builder::token(const Value& value) {
  return value.is_int() && value.as_int() < first_name ? value.as_int()
                                                       : name(canonical_json(value));
}

Token Builder::name(std::string json) {
  const auto [it, fresh] = names_.try_emplace(json, first_name + count_of(history_.names));
  if (fresh) history_.names.push_back(std::move(json));
  return it->second;
}

void Builder::declare_writes(const Event& invocation) {
  for (const Event::Part& part : invocation.parts)
    if (part.write) element_of(key_of(part.key), invocation.values[part.first]);
}

const char* Builder::add(const Event& event) {
  Session& session = sessions_[event.process];
  if (event.time < session.time) return "its process goes back in time";
  session.time = event.time;
  if (event.kind == Kind::invoke) {
    if (session.open != none || session.retired) return "its process has another operation open";
    invoke(event, session);
    return nullptr;
  }
  if (session.open == none) return "it completes nothing that was invoked";
  const Id id = std::exchange(session.open, none);
  Txn& txn = history_.txns[id];
  txn.outcome = event.kind;
  txn.completed = event.time;
  if (!event.node.empty()) txn.node = node_of(event.node);  // The one that answered.
  session.retired = event.kind == Kind::info;
  if (event.kind != Kind::ok) return nullptr;
  session.last_ok = id;
  history_.acknowledged.push_back(id);
  return take_results(event, txn) ? nullptr
                                  : "an ok must repeat the steps of its invocation, in their order";
}

void Builder::invoke(const Event& event, Session& session) {
  session.open = count_of(history_.txns);
  const Id first = count_of(history_.steps);
  for (const Event::Part& part : event.parts) {
    const Id key = key_of(part.key);
    const Id item = part.write ? element_of(key, event.values[part.first]) : none;
    history_.steps.push_back({session.open, key, item, part.write});
  }
  history_.txns.push_back({.index = event.index,
                           .process = event.process,
                           .invoked = event.time,
                           .first_step = first,
                           .end_step = count_of(history_.steps),
                           .previous = session.last_ok,
                           .node = node_of(event.node)});
}

bool Builder::take_results(const Event& event, const Txn& txn) {
  if (event.parts.size() != txn.end_step - txn.first_step) return false;
  Id at = txn.first_step;
  for (Event::Part& part : event.parts) {
    MicroOp& step = history_.steps[at++];
    const auto values = event.values.subspan(part.first, part.end - part.first);
    if (step.write != part.write || history_.keys[step.key].name != part.key) return false;
    if (step.write && history_.elements[step.item].value != values[0]) return false;
    if (!step.write) step.item = part.begins_as = version_of(step.key, part.begins_as, values);
  }
  return true;
}

Id Builder::key_of(Token token) {
  constexpr Token most_small = 1 << 20;
  const bool small = token >= 0 && token < most_small;
  const auto at = static_cast<std::size_t>(token);
  if (small && at >= small_keys_.size()) small_keys_.resize(2 * at + 1, none);
  Id& key = small ? small_keys_[at] : other_keys_.try_emplace(token, none).first->second;
  if (key != none) return key;
  key = count_of(history_.keys);
  history_.keys.push_back({token, count_of(history_.versions)});
  history_.versions.emplace_back();
  tables_.push_back({std::vector<Id>(16, none), 0});
  return key;
}

Id& Builder::slot_of(ElementTable& table, Token value) const {
  const std::size_t mask = table.slots.size() - 1;
  const std::uint64_t hash = static_cast<std::uint64_t>(value) * 0x9e3779b97f4a7c15ULL;
  for (std::size_t at = hash >> 32U;; ++at) {
    Id& slot = table.slots[at & mask];
    if (slot == none || history_.elements[slot].value == value) return slot;
  }
}

Id Builder::element_of(Id key, Token value) {
  ElementTable& table = tables_[key];
  Id& slot = slot_of(table, value);
  if (slot != none) return slot;
  const Id element = slot = count_of(history_.elements);
  history_.elements.push_back({value, none});
  if (std::size_t{++table.used} * 4 > table.slots.size() * 3) {
    const auto old = std::exchange(table.slots, std::vector<Id>(4 * table.slots.size(), none));
    for (const Id each : old)
      if (each != none) slot_of(table, history_.elements[each].value) = each;
  }
  return element;
}

Id Builder::version_of(Id key, Id version, std::span<const Token> values) {
  const auto is_missing = [&](Token value) {
    return partial_ && slot_of(tables_[key], value) == none;
  };
  if (!values.empty() && is_missing(values.back())) return none;
  if (version == none) version = history_.keys[key].root;
  for (const Token value : values) {
    const Id child = history_.versions[version].child;
    if (child != none && history_.versions[child].value == value) {
      version = child;
    } else if (!is_missing(value)) {
      version = extend(version, element_of(key, value));
    }
  }
  return version;
}

Id Builder::extend(Id version, Id element) {
  Id& first = history_.elements[element].version;
  if (first != none && history_.versions[first].parent == version) return first;
  Id& known = first == none ? first : forks_.try_emplace({element, version}, none).first->second;
  if (known != none) return known;
  known = count_of(history_.versions);
  history_.versions.push_back({history_.elements[element].value, element, version, none});
  if (history_.versions[version].child == none) history_.versions[version].child = known;
  return known;
}

// Only for display: nodes beyond the first few hundred go unnamed.
std::uint16_t Builder::node_of(std::string_view node) {
  constexpr std::size_t most_nodes = 256;
  if (node.empty()) return 0;
  std::vector<std::string>& nodes = history_.nodes;
  const auto at = std::find(nodes.begin(), nodes.end(), node) - nodes.begin();
  if (at == most_nodes) return 0;
  if (at == std::ssize(nodes)) nodes.emplace_back(node);
  return static_cast<std::uint16_t>(at);
}

TxnHistory Builder::finish(Datatype datatype) {
  history_.datatype = datatype;
  const auto earlier = [&](Id a, Id b) {
    return history_.txns[a].completed < history_.txns[b].completed;
  };
  std::vector<Id>& acknowledged = history_.acknowledged;
  if (!std::is_sorted(acknowledged.begin(), acknowledged.end(), earlier))
    std::stable_sort(acknowledged.begin(), acknowledged.end(), earlier);
  return std::move(history_);
}

}  // namespace clew::txn
