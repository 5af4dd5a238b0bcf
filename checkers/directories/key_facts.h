#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "checkers/values.h"
#include "checkers/verdict.h"

namespace clew::key_facts {

using Source = std::shared_ptr<const ShownCall>;

struct Contradiction {
  std::string anomaly{}, what{};
  std::vector<Source> sources{};
  std::string key{};  // Within the directory, if it is about one.
};

inline std::string revision_text(std::int64_t revision) {
  return "revision " + std::to_string(revision);
}

// All that is known of one key.
class KeyFacts {
 public:
  struct Fact {
    Atom value = nil_atom;
    bool changed = false;  // At this very revision; false: not known.
    Source source{};
  };

  void may_write(Atom value) { ++possible_[value]; }
  // Takes back one may_write.
  void never_written(Atom value) {
    const auto found = possible_.find(value);
    if (found == possible_.end()) return;
    if (--found->second == 0) possible_.erase(found);
    unchecked_ = true;
  }
  void holds(std::int64_t revision, const Fact& fact) {
    const auto [known, fresh] = facts_.try_emplace(revision, fact);
    if (fresh) {
      unchecked_ |= !only_confirms(known);
      return;
    }
    unchecked_ |= known->second.value != fact.value || (fact.changed && !known->second.changed);
    if (known->second.value != fact.value)
      rival_ = {revision, fact};
    else if (fact.changed && !known->second.changed)
      known->second = fact;
  }
  // A watch had no event in (after, until].
  void unchanged(std::int64_t after, std::int64_t until, const Source& watch) {
    if (is_quiet(after, until)) return;
    quiet_.push_back({after, until, watch});
    unchecked_ = true;
  }
  // A read at `until` says that the key was created at `from`.
  void exists(std::int64_t from, std::int64_t until, const Source& read) {
    Life& life = lives_[from];
    if (until <= life.until) return;
    life = {until, read};
    unchecked_ = true;
  }
  // A read at `until` says that the key was last written at `from`. With a value that was written
  // once, the other facts imply this.
  void unmodified(std::int64_t from, std::int64_t until, Atom value, const Source& read) {
    if (writes_of(value) < 2 || until <= from || until <= versions_[from].until) return;
    versions_[from] = {until, read};
    unchecked_ = true;
  }
  std::int64_t last_revision() const { return facts_.empty() ? 0 : facts_.rbegin()->first; }
  std::size_t size() const {
    return facts_.size() + quiet_.size() + lives_.size() + versions_.size() + possible_.size();
  }

  // Looks only if something was added since the last call.
  std::optional<Contradiction> new_contradiction(const Values& values) {
    if (!std::exchange(unchecked_, false)) return std::nullopt;
    if (rival_) {
      const Fact& first = facts_.at(rival_->first);
      return Contradiction{"wrong-value-at-revision",
                           "is both " + values.text(first.value) + " and " +
                               values.text(rival_->second.value) + " at " +
                               revision_text(rival_->first),
                           {first.source, rival_->second.source}};
    }
    auto found = misplaced_value(values);
    if (!found) found = missing_event(values);
    if (!found) found = outdated_version(values);
    return found ? found : broken_life(values);
  }

 private:
  using Dated = std::pair<const std::int64_t, Fact>;
  struct Quiet {
    std::int64_t after = 0, until = 0;
    Source watch{};
  };

  struct Life {
    std::int64_t until = 0;
    Source read{};
  };

  // A read after all else that is known, of the value that was there last. Every life ends at a
  // fact, so none reaches it.
  bool only_confirms(std::map<std::int64_t, Fact>::const_iterator added) const {
    return !added->second.changed && added != facts_.begin() && std::next(added) == facts_.end() &&
           std::prev(added)->second.value == added->second.value;
  }

  std::size_t writes_of(Atom value) const {
    const auto found = possible_.find(value);
    return found == possible_.end() ? 0 : found->second;
  }

  bool is_quiet(std::int64_t after, std::int64_t until) const {
    return after >= until || std::ranges::any_of(quiet_, [&](const Quiet& each) {
             return each.after <= after && until <= each.until;
           });
  }

  static std::string told(const Dated& fact, const Values& values) {
    return (fact.second.changed ? "becomes " : "is ") + values.text(fact.second.value) + " at " +
           revision_text(fact.first);
  }

  // Each write of a value begins at most one stretch of revisions in which the key holds it.
  std::optional<Contradiction> misplaced_value(const Values& values) const {
    std::vector<const Dated*> first(values.size());
    std::vector<std::size_t> stretches(values.size());
    const Dated* last = nullptr;
    for (const Dated& dated : facts_) {
      const Fact& fact = dated.second;
      const Dated* before = std::exchange(last, &dated);
      if (fact.value == nil_atom) {
        if (fact.changed && before != nullptr && before->second.value == nil_atom &&
            is_quiet(before->first, dated.first - 1))
          return Contradiction{"delete-of-nothing",
                               "is deleted at " + revision_text(dated.first) +
                                   ", though it is absent since " + revision_text(before->first),
                               {before->second.source, fact.source}};
        continue;
      }
      const std::size_t writes = writes_of(fact.value);
      if (writes == 0)
        return Contradiction{"never-written",
                             told(dated, values) + ", a value that no client wrote to it",
                             {fact.source}};
      if (first[fact.value] == nullptr) first[fact.value] = &dated;
      const bool begins = fact.changed || before == nullptr || before->second.value != fact.value;
      if (begins && ++stretches[fact.value] > writes && before != nullptr)
        return surplus_stretch(*first[fact.value], *before, dated, values);
    }
    return std::nullopt;
  }

  Contradiction surplus_stretch(const Dated& first, const Dated& before, const Dated& again,
                                const Values& values) const {
    const std::size_t writes = writes_of(again.second.value);
    const std::string but =
        writes == 1 ? ", but it was written once"
                    : ", but its " + std::to_string(writes) + " writes took effect before that";
    if (again.second.changed)
      return {first.second.changed ? "write-at-two-revisions" : "value-before-its-write",
              told(first, values) + ", and " + told(again, values) + but,
              {first.second.source, again.second.source}};
    return {"wrong-value-at-revision",
            told(first, values) + ", " + told(before, values) + ", and " + told(again, values) +
                " again" + but,
            {first.second.source, before.second.source, again.second.source}};
  }

  std::optional<Contradiction> outdated_version(const Values& values) const {
    for (const auto& [modified, version] : versions_)
      for (auto it = facts_.upper_bound(modified); it != facts_.end() && it->first <= version.until;
           ++it)
        if (it->second.changed || it->second.value != facts_.at(version.until).value)
          return Contradiction{"wrong-modified-revision",
                               told(*it, values) + ", but at " + revision_text(version.until) +
                                   " it counts as last modified at " + revision_text(modified),
                               {it->second.source, version.read}};
    return std::nullopt;
  }

  std::optional<Contradiction> missing_event(const Values& values) const {
    for (const Quiet& quiet : quiet_) {
      const Dated* before = nullptr;
      for (auto it = facts_.lower_bound(quiet.after);
           it != facts_.end() && it->first <= quiet.until; before = &*it++) {
        const bool changed = it->second.changed && it->first > quiet.after;
        if (!changed && (before == nullptr || before->second.value == it->second.value)) continue;
        return Contradiction{
            "missing-event",
            (changed ? "" : told(*before, values) + " and ") + told(*it, values) +
                ", but a watch has no event for it from " + revision_text(quiet.after + 1) +
                " to " + std::to_string(quiet.until),
            {changed ? nullptr : before->second.source, it->second.source, quiet.watch}};
      }
    }
    return std::nullopt;
  }

  std::optional<Contradiction> broken_life(const Values& values) const {
    for (const auto& [created, life] : lives_)
      for (auto it = facts_.lower_bound(created - 1); it != facts_.end() && it->first <= life.until;
           ++it)
        if ((it->second.value == nil_atom) != (it->first < created))
          return Contradiction{"wrong-created-revision",
                               told(*it, values) + ", but at " + revision_text(life.until) +
                                   " it counts as created at " + revision_text(created),
                               {it->second.source, life.read}};
    return std::nullopt;
  }

  std::map<std::int64_t, Fact> facts_;
  std::map<std::int64_t, Life> lives_;                  // By the revision that created the key.
  std::map<std::int64_t, Life> versions_;               // By the revision that modified it.
  std::optional<std::pair<std::int64_t, Fact>> rival_;  // Of a revision that has another value.
  std::vector<Quiet> quiet_;
  std::map<Atom, std::size_t> possible_;  // How often each value may have been written.
  bool unchecked_ = false;
};

}  // namespace clew::key_facts
