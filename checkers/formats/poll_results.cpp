#include "checkers/formats/poll_results.h"

#include <algorithm>

#include "checkers/formats/import_formats.h"
#include "harness/error.h"
#include "harness/io/input.h"

namespace clew {
namespace {

bool is_same_event(const Op& a, const Op& b) {
  return a.process == b.process && a.kind == b.kind && a.f == b.f &&
         (a.kind != Kind::ok || a.f != "send" || a.value == b.value);
}

void take_poll_results(Imported& imported, std::vector<Op> others, const std::string& name) {
  std::erase_if(others, [](const Op& op) { return op.process == nemesis_process; });
  std::vector<Op*> own;
  for (Op& op : imported.ops)
    if (op.process != nemesis_process) own.push_back(&op);
  if (!std::ranges::equal(own, others,
                          [](const Op* a, const Op& b) { return is_same_event(*a, b); }))
    throw UsageError("it has other events");
  std::size_t taken = 0;
  for (std::size_t i = 0; i < own.size(); ++i) {
    if (!lacks_poll_result(*own[i]) || lacks_poll_result(others[i])) continue;
    own[i]->value = std::move(others[i].value);
    ++taken;
  }
  if (taken > 0)
    imported.notes.push_back("the results of " + counted(taken, "poll") + " are from " + name);
}

}  // namespace

bool may_have_poll_results_beside(const std::filesystem::path& file) {
  return file.filename().string().starts_with("history.edn");
}

bool lacks_poll_result(const Op& op) {
  static const Value bare = Value::List{"poll"};
  return op.kind == Kind::ok && op.value.is_list() &&
         std::ranges::count(op.value.as_list(), bare) > 0;
}

void complete_poll_results(Imported& imported, const std::filesystem::path& file,
                           const ReadLimits& limits) {
  if (!may_have_poll_results_beside(file) || std::ranges::none_of(imported.ops, lacks_poll_result))
    return;
  for (const std::string name : {"history.txt", "history.txt.gz"}) {
    const std::filesystem::path other = file.parent_path() / name;
    if (std::error_code error; !std::filesystem::is_regular_file(other, error)) continue;
    try {
      std::string text = read_input(other.string(), limits);
      return take_poll_results(imported, import_history(text, {.limits = limits}).ops, name);
    } catch (const UsageError& e) {
      imported.notes.push_back("polls lack their results, and " + name +
                               " cannot supply them: " + e.what());
    }
  }
}

}  // namespace clew
