#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/client.h"
#include "harness/records/key_kinds.h"

namespace clew::testing {

// A sequential store with revisions that has every operation of --operations, and at most one bug.
class SimulatedStore final : public Client {
 public:
  explicit SimulatedStore(std::string bug) : bug_(std::move(bug)) {}

  Completion invoke(const Op& op, Deadline /*deadline*/) override {
    changed_ = false;
    nested_ = op.f == "transact-nested";
    Completion done = Completion::ok(perform(op));
    if (std::exchange(rejected_, false)) return Completion::fail("key not found");
    if (changed_) ++revision_;
    if (op.f == "cas" && !changed_) return Completion::fail(std::string(compare_failed));
    done.revision =
        revision_ - (changed_ && op.f == "delete-range" && has("same-revision") ? 1 : 0);
    if (op.f == "write" && op.value.is_nil()) done.revision = 0;  // As the real clients do.
    return done;
  }

 private:
  using Versions = std::map<std::int64_t, Value>;  // By revision; nil is a delete.

  // Nested transactions have bugs of their own.
  bool has(const char* bug) const { return bug_ == bug && nested_ == bug_.starts_with("nested-"); }

  std::pair<std::int64_t, Value> at(const std::string& key, std::int64_t revision) {
    const Versions& versions = keys_[key];
    const auto after = versions.upper_bound(revision);
    if (after == versions.begin()) return {};
    return *std::prev(after);
  }
  Value get(const std::string& key) { return at(key, revision_ + 1).second; }

  Value stored(const Value& value) const {
    if (has("rounds") && value.is_int())
      return static_cast<std::int64_t>(static_cast<double>(value.as_int()));
    if (has("ends-at-nul") && value.is_text())
      return value.as_text().substr(0, value.as_text().find('\0'));
    return has("omits-empty") && value == Value("") ? Value() : value;
  }

  // Returns the number of keys changed.
  int put(const std::string& key, const Value& value) {
    if (value.is_nil() && get(key).is_nil()) return 0;
    if (has("keeps-first-write") && keys_[key].contains(revision_ + 1)) return 1;
    if (const std::size_t dash = key.find('-'); dash != std::string::npos)
      suffixes_.insert(key.substr(dash + 1));
    keys_[key][revision_ + 1] = stored(value);
    // A transaction that creates and deletes a key leaves no event.
    if (value.is_nil() && at(key, revision_).second.is_nil()) keys_[key].erase(revision_ + 1);
    changed_ = true;
    if (!has("stays-attached"))
      for (const std::string lease : {"0", "1"})
        if (const auto it = leases_.find(key.substr(0, key.find('-') + 1) + lease);
            it != leases_.end())
          it->second.erase(key);
    return 1;
  }

  std::vector<std::string> suffixes(const Op& op) const {
    const bool bounded = op.value.find("from") != nullptr;
    std::string from = bounded ? op.value.find("from")->as_text() : "";
    std::string to = bounded ? op.value.find("to")->as_text() : "";
    if (has("swaps-bounds") && to < from && !to.empty()) std::swap(from, to);
    if (has("closes-open-bound") && to.empty()) to = "~";
    std::vector<std::string> all;
    for (const std::string& suffix : suffixes_)
      if (suffix >= from && (to.empty() || suffix < to) &&
          !(suffix.empty() && has("skips-bare-prefix")))
        all.push_back(suffix);
    return all;
  }

  // The revision that created the key as it is at `revision`, and its writes since then.
  std::pair<std::int64_t, std::int64_t> life_of(const std::string& key, std::int64_t revision) {
    std::int64_t created = 0, version = 0;
    for (const auto& [at, value] : keys_[key]) {
      if (at > revision) break;
      if (value.is_nil() && !has("outlives-deletes")) version = 0;
      if (!value.is_nil() && version++ == 0) created = at;
    }
    return {created, has("never-counts") ? 1 : version};
  }

  Value range(const Op& op) {
    const bool old = op.f == "range-at";
    const std::int64_t revision =
        old && !has("ignores-revision") ? op.value.as_int() : revision_ + (changed_ ? 1 : 0);
    const Value* limit = op.value.find("limit");
    Value::List entries;
    for (const std::string& suffix : suffixes(op)) {
      const auto [modified, value] = at(op.key + suffix, revision);
      const auto [created, version] = life_of(op.key + suffix, revision);
      if (!value.is_nil())
        entries.emplace_back(has("wrong-modified") && !op.f.empty()
                                 ? Value::List{suffix, value, revision}
                                 : Value::List{suffix, value, modified, created, version});
      if (limit != nullptr && limit->as_int() > 0 && std::ssize(entries) == limit->as_int() &&
          !has("ignores-limit"))
        break;
    }
    return entries;
  }

  static bool passes(const Value& entry, const Value& test) {
    const Value::List& parts = test.as_list();
    if (entry.is_nil() && parts[0] == Value("value")) return false;
    const std::int64_t held = entry.is_nil() ? 0 : field_of(entry, parts[0]).as_int();
    const std::map<std::string, bool> results{{"=", held == parts[2].as_int()},
                                              {"!=", held != parts[2].as_int()},
                                              {"<", held < parts[2].as_int()},
                                              {">", held > parts[2].as_int()}};
    return results.at(parts[1].as_text());
  }
  static Value field_of(const Value& entry, const Value& name) {
    const std::map<std::string, std::size_t> places{
        {"value", 1}, {"modified", 2}, {"created", 3}, {"version", 4}};
    return name == Value("key") ? Value() : entry.as_list().at(places.at(name.as_text()));
  }
  Value::List entries_within(const std::string& prefix, const Value& bounds) {
    return range({.key = prefix,
                  .value =
                      Value::object({{"from", *bounds.find("from")}, {"to", *bounds.find("to")}})})
        .as_list();
  }

  bool holds(Value::List entries, const Value& condition) const {
    std::erase_if(entries, [&](const Value& entry) {
      return std::ranges::count(suffixes({.value = condition}), entry.as_list()[0].as_text()) == 0;
    });
    if (entries.empty()) entries.emplace_back();
    return std::ranges::all_of(
        entries, [&](const Value& entry) { return passes(entry, *condition.find("each")); });
  }

  Value::Object select(const Op& op) {
    Value::List found = entries_within(op.key, op.value);
    const std::int64_t count = std::ssize(found), limit = op.value.find("limit")->as_int();
    for (const Value& test : op.value.find("where")->as_list())
      std::erase_if(found, [&](const Value& entry) { return !passes(entry, test); });
    if (const Value& sort = *op.value.find("sort"); sort != Value("key") && !has("never-sorts"))
      std::ranges::sort(found, {}, [&](const Value& it) { return field_of(it, sort).as_int(); });
    if (op.value.find("descending")->as_bool()) std::ranges::reverse(found);
    if (*op.value.find("returns") == Value("count")) found.clear();
    const bool more = limit > 0 && std::ssize(found) > limit;
    if (more) found.resize(static_cast<std::size_t>(limit));
    for (Value& entry : found) {
      Value::List items = entry.as_list();
      if (*op.value.find("returns") == Value("keys")) items[1] = {};
      entry = items;
    }
    return {{"found", found}, {"count", count}, {"more", more && !has("nested-no-more")}};
  }

  Value query(const Op& op) {
    Value::Object result = select(op);
    const Value all = range({.key = op.key});
    result.emplace_back("all", all);
    result.emplace_back("succeeded", holds(all.as_list(), *op.value.find("if")));
    return Value::object(result);
  }

  Value::Object nested_step(const std::string& prefix, const Value& step, const Value& before) {
    const std::string& does = step.find("do")->as_text();
    if (does == "get") return select({.key = prefix, .value = step});
    if (does == "transact")
      return nested(prefix, step, has("nested-compares-late") ? range({.key = prefix}) : before);
    if (does == "delete") {
      const Value::List gone = entries_within(prefix, step);
      for (const std::string& suffix : suffixes({.value = step}))
        if (!has("nested-keeps-keys")) put(prefix + suffix, {});
      return {{"previous", gone},
              {"count", std::ssize(has("nested-miscounts") ? before.as_list() : gone)}};
    }
    const std::string& key = step.find("key")->as_text();
    Value::List previous =
        entries_within(prefix, Value::object({{"from", key}, {"to", key + "+"}}));
    const Value* value = step.find("value");
    rejected_ |= value == nullptr && previous.empty() && !has("nested-keeps-nothing");
    put(prefix + key, value == nullptr ? get(prefix + key) : *value);
    if (has("nested-forgets-previous")) previous.clear();
    return {{"previous", previous}};
  }

  Value::Object nested(const std::string& prefix, const Value& request, const Value& before) {
    const bool succeeded = std::ranges::all_of(request.find("if")->as_list(), [&](const Value& it) {
      return holds(before.as_list(), it);
    });
    Value::List results;
    for (const Value& step : request.find(succeeded ? "then" : "else")->as_list()) {
      Value::Object result = nested_step(prefix, step, before);
      result.emplace_back("do", *step.find("do"));
      results.push_back(Value::object(result));
    }
    return {{"succeeded", succeeded}, {"steps", results}};
  }

  Value transact_nested(const Op& op) {
    if (has("nested-rejects")) return Value::object({{"rejected", "duplicate key"}});
    const Value before = range({.key = op.key});
    Value::Object result = nested(op.key, op.value, before);
    result.emplace_back("before", before);
    result.emplace_back("after", range({.key = op.key}));
    if (rejected_)
      for (const std::string& suffix : suffixes({})) keys_[op.key + suffix].erase(revision_ + 1);
    return Value::object(result);
  }

  Value watch_versions(const Op& op) {
    std::multimap<std::int64_t, Value> events;
    for (const auto& [key, versions] : keys_) {
      std::int64_t version = 0;
      for (const auto& [revision, value] : versions) {
        version = value.is_nil() ? 0 : version + 1;
        if (key.starts_with(op.key) && revision >= op.value.as_int() &&
            !(has("skips-between-batches") && revision % 10 == 0))
          events.emplace(revision, Value::List{revision, key, version});
      }
    }
    Value::List list;
    for (const auto& [revision, event] : events) list.push_back(event);
    return list;
  }

  Value transact(const Op& op) {
    bool succeeded = true;
    for (const Value& each : op.value.find("if")->as_list()) {
      const Value::List& condition = each.as_list();
      const Value held = get(op.key + condition[0].as_text());
      const bool holds = condition[1] == Value("=") ? held == condition[2]
                                                    : !held.is_nil() && held != condition[2];
      succeeded = holds && (succeeded || has("last-condition"));
    }
    Value::List gets, previous;
    for (const Value& each : op.value.find(succeeded ? "then" : "else")->as_list()) {
      const Value::List& step = each.as_list();
      const std::string key = op.key + step[1].as_text();
      if (step[0] == Value("get")) {
        gets.push_back(get(key));
        continue;
      }
      if (!has("omits-results")) previous.push_back(has("forgets-previous") ? Value() : get(key));
      if (has("keeps-modified") && step.size() > 2 && get(key) == step[2])
        changed_ = true;
      else
        put(key, step.size() > 2 ? step[2] : Value());
    }
    return Value::object({{"succeeded", succeeded}, {"gets", gets}, {"previous", previous}});
  }

  Value watch(const Op& op) {
    std::multimap<std::int64_t, Value> events;
    const Value* wanted = has("ignores-filter") ? nullptr : op.value.find("events");
    const auto is_wanted = [&](const Value& value) {
      return wanted == nullptr || *wanted != Value(value.is_nil() ? "puts" : "deletes");
    };
    const Value& start = op.value.is_int() ? op.value : *op.value.find("revision");
    const std::int64_t from = start.as_int() - (has("starts-early") ? 20 : 0);
    for (const std::string& suffix : suffixes(op))
      for (const auto& [revision, value] : keys_[op.key + suffix])
        if (revision >= from && is_wanted(value) && !(value.is_nil() && has("drops-deletes")))
          events.emplace(
              revision,
              Value::List{revision, suffix, has("invents-values") ? Value(-1) : value,
                          at(op.key + suffix, revision - (has("previous-is-new") ? 0 : 1)).second});
    Value::List list;
    for (const auto& [revision, event] : events)
      list.insert(list.end(), has("repeats-events") ? 2 : 1, event);
    if (op.f != "watch-progress") return list;
    if (has("progress-hides-events")) list.clear();
    list.insert(has("early-progress") ? list.begin() : list.end(), Value(Value::List{revision_}));
    return list;
  }

  Value use_lease(const Op& op) {
    const bool writes = op.f == "write-leased";
    const std::string name = op.key + to_json(writes ? op.value.as_list()[2] : op.value);
    if (op.f == "grant-lease") leases_[name];
    if (op.f == "grant-lease" && has("grant-detaches")) leases_[name].clear();
    if (!leases_.contains(name)) return false;
    if (writes) {
      const std::string key = op.key + op.value.as_list()[0].as_text();
      put(key, op.value.as_list()[1]);
      if (!has("never-attached")) leases_[name].insert(key);
    }
    if (op.f == "revoke-lease") {
      const auto lease = leases_.extract(name);
      for (const std::string& key : lease.mapped()) put(key, {});
    }
    return true;
  }

  Value overwrite(const Op& op) {
    const std::string key = op.key + op.value.as_list()[0].as_text();
    if (get(key).is_nil()) return false;
    const auto before = leases_;
    put(key, op.value.as_list()[1]);
    if (!has("overwrite-detaches")) leases_ = before;
    return true;
  }

  Value grow(const Op& op) {
    const Value held = get(op.key);
    if (op.f != "append") {
      const std::int64_t before = held.is_nil() ? 0 : held.as_int();
      const std::int64_t step = has("adds-one") ? 1 : op.value.as_int();
      put(op.key, before + step * (has("increments-twice") ? 2 : 1));
      return has("returns-old-sum") ? Value(before) : get(op.key);
    }
    Value::List list = held.is_nil() ? Value::List() : held.as_list();
    list.insert(list.end(), has("appends-twice") ? 2 : 1, op.value);
    put(op.key, list);
    return list;
  }

  bool matches(const Value& held, const Value& expected) const {
    return held == expected || (has("creates-twice") && expected.is_nil());
  }

  Value perform(const Op& op) {
    if (op.f == "read" && has("trims-slash") && op.key.ends_with('/'))
      return get(op.key.substr(0, op.key.size() - 1));
    if (op.f == "read") return get(op.key);
    if (op.f == "delete") return put(op.key, {});
    if (op.f == "range" || op.f == "scan" || op.f == "range-at") return range(op);
    if (op.f == "query") return query(op);
    if (op.f == "transact") return transact(op);
    if (op.f == "transact-invalid" && has("rejects-too-late")) transact(op);
    if (op.f == "transact-invalid") return has("accepts-invalid");
    if (op.f == "overwrite") return overwrite(op);
    if (op.f == "transact-nested") return transact_nested(op);
    if (op.f == "watch-versions") return watch_versions(op);
    if (op.f == "check-api") return Value::List{};
    if (tests_expiry(op.f)) return {};  // It has no clock; see lease_expiry_test.cpp.
    if (op.f.starts_with("watch-")) return watch(op);
    if (op.f.find("lease") != std::string::npos) return use_lease(op);
    if (op.f == "delete-range") {
      int deleted = 0;
      for (const std::string& suffix : suffixes(op)) deleted += put(op.key + suffix, {});
      return deleted;
    }
    if (op.f == "add-and-get") return grow(op);
    if (op.f == "write" && !(has("skips-equal-value") && get(op.key) == op.value))
      put(op.key, op.value);
    if (op.f == "cas" && matches(get(op.key), op.value.as_list()[0]))
      put(op.key, op.value.as_list()[1]);
    if (op.f == "increment" || op.f == "append") grow(op);
    return op.value;
  }

  std::string bug_;
  std::map<std::string, Versions> keys_;
  std::map<std::string, std::set<std::string>> leases_;
  std::set<std::string> suffixes_;  // Of all directories.
  std::int64_t revision_ = 1;
  bool changed_ = false, nested_ = false, rejected_ = false;
};

}  // namespace clew::testing
