#include "harness/analysis/key_reads.h"

#include <algorithm>
#include <set>
#include <unordered_map>

#include "checkers/values.h"

namespace clew {
namespace {

KeyReads::Shape shape_of(const std::set<std::string_view>& verbs, std::string_view model) {
  using Shape = KeyReads::Shape;
  const auto only = [&](const std::set<std::string_view>& known) {
    return std::ranges::includes(known, verbs);
  };
  if (model == "set") return only({"add", "read"}) ? Shape::set : Shape::other;
  // A history with several families of keys has the model of the first one that failed.
  if (model != "cas-register" && model != "rw-register" && model != "counter" &&
      model != "append-list" && model != "directory")
    return Shape::other;
  if (only({"read"})) return Shape::other;
  if (only({"cas", "read", "write"})) return Shape::cell;
  if (only({"append", "read"})) return Shape::list;
  return only({"add", "increment", "read"}) ? Shape::counter : Shape::other;
}

bool is_cas(const Op& request) {
  return request.f == "cas" && request.value.is_list() && request.value.as_list().size() == 2;
}

}  // namespace

KeyReads::KeyReads(const History& history, std::span<const std::size_t> invocations,
                   std::string_view model) {
  const auto ops = history.ops();
  std::set<std::string_view> verbs;
  for (const std::size_t at : invocations) verbs.insert(ops[at].f);
  shape_ = shape_of(verbs, model);
  if (shape_ == Shape::other) return;
  if (shape_ == Shape::cell) writes_.push_back({.done = Nanos::min()});
  for (const std::size_t at : invocations) {
    const Op& request = ops[at];
    const std::size_t end = history.completion(at);
    const Kind kind = end == History::none ? Kind::info : ops[end].kind;
    if (kind == Kind::fail) continue;
    const Nanos ended = end == History::none ? never : ops[end].time;
    const Nanos acknowledged = kind == Kind::ok ? ended : never;
    if (request.f != "read") {
      writes_.push_back({&request, request.time, ended, acknowledged, acknowledged});
      if (kind == Kind::ok) writes_.back().served_by = ops[end].served_by;
    }
    if (kind == Kind::ok && (request.f == "read" || is_cas(request)))
      reads_.push_back({&request, &ops[end], ended});
  }
  if (shape_ == Shape::counter ? find_counts() : find_sources()) return;
  shape_ = Shape::other;
  writes_.clear();
  reads_.clear();
}

bool KeyReads::find_sources() {
  Values values;
  std::unordered_map<Atom, std::size_t> writers;
  for (std::size_t i = 0; i < writes_.size(); ++i) {
    const Op* request = writes_[i].request;
    const Atom written =
        request == nullptr
            ? nil_atom
            : values.intern(is_cas(*request) ? request->value.as_list()[1] : request->value);
    if (!writers.emplace(written, i).second) return false;
  }
  for (KeyRead& read : reads_) {
    const Value& value =
        is_cas(*read.request) ? read.request->value.as_list()[0] : read.response->value;
    std::span<const Value> items;
    if (shape_ == Shape::cell) {
      items = {&value, 1};
    } else if (value.is_list()) {
      items = value.as_list();
    } else if (!value.is_nil()) {
      return false;
    }
    for (const Value& item : items) {
      const auto writer = writers.find(values.intern(item));
      if (writer == writers.end() || writes_[writer->second].invoked > read.returned) continue;
      KeyWrite& write = writes_[writer->second];
      write.done = std::min(write.done, read.returned);
      write.seen_elsewhere |= write.request != nullptr && write.request->node != read.request->node;
      read.sources.push_back(writer->second);
      read.newest = std::max(read.newest, write.invoked);
    }
    std::ranges::sort(read.sources);
  }
  if (shape_ != Shape::cell) return true;
  std::vector<std::vector<std::size_t>> children(writes_.size());
  std::vector<std::size_t> roots;
  for (std::size_t i = 0; i < writes_.size(); ++i) {
    const Op* request = writes_[i].request;
    const auto parent = request != nullptr && is_cas(*request)
                            ? writers.find(values.intern(request->value.as_list()[0]))
                            : writers.end();
    (parent == writers.end() ? roots : children[parent->second]).push_back(i);
  }
  number_tree(children, roots);
  return true;
}

// Writes in a cycle of CAS are never reached, and keep `enter` 0.
void KeyReads::number_tree(const std::vector<std::vector<std::size_t>>& children,
                           std::span<const std::size_t> roots) {
  std::size_t place = 0;
  for (const std::size_t root : roots) {
    std::vector<std::size_t> stack{root};
    while (!stack.empty()) {
      const std::size_t top = stack.back();
      KeyWrite& write = writes_[top];
      if (write.enter != 0) {
        write.leave = place;
        stack.pop_back();
        continue;
      }
      write.root = root;
      write.enter = ++place;
      stack.insert(stack.end(), children[top].begin(), children[top].end());
    }
  }
}

bool KeyReads::find_counts() {
  std::int64_t step = 0;
  for (const KeyWrite& write : writes_) {
    const Value& value = write.request->value;
    const std::int64_t amount = value.is_int() ? value.as_int() : value.is_nil() ? 1 : 0;
    if (amount <= 0 || (step != 0 && amount != step)) return false;
    step = amount;
  }
  if (step == 0) return false;
  for (KeyRead& read : reads_) {
    const Value& value = read.response->value;
    if (!value.is_nil() && (!value.is_int() || value.as_int() < 0)) return false;
    read.count = value.is_nil() ? 0 : value.as_int() / step;
    const auto count = static_cast<std::size_t>(read.count);
    if (count > 0 && count <= writes_.size() && writes_[count - 1].invoked <= read.returned)
      read.newest = writes_[count - 1].invoked;
  }
  return true;
}

KeyReads::Sight KeyReads::sight(const KeyRead& read, std::size_t write) const {
  const KeyWrite& wanted = writes_[write];
  const bool too_early = read.request->time <= wanted.done;
  if (shape_ != Shape::cell) {
    if (std::ranges::binary_search(read.sources, write)) return Sight::shows;
    return too_early ? Sight::neither : Sight::misses;
  }
  if (read.sources.empty()) return Sight::neither;
  const KeyWrite& source = writes_[read.sources.front()];
  if (source.enter == 0 || wanted.enter == 0) return Sight::neither;
  if (wanted.enter <= source.enter && source.enter <= wanted.leave) return Sight::shows;
  // A chain of CAS has no room for another write, so it is as old as its root.
  const bool older = source.root == wanted.root || writes_[source.root].done < wanted.invoked;
  return older && !too_early ? Sight::misses : Sight::neither;
}

}  // namespace clew
