#include "checkers/formats/import.h"

#include <algorithm>

#include "checkers/formats/import_formats.h"
#include "checkers/formats/time_unit.h"
#include "harness/history_error.h"

namespace clew {
namespace {

constexpr std::string_view byte_order_mark = "\xef\xbb\xbf";

void warn_of_time_unit(Imported& imported) {
  if (imported.ops.empty()) return;
  TimeSpan span;  // Any two events will do, and a pass over millions would take time.
  span.add(imported.ops.front().time);
  span.add(imported.ops.back().time);
  if (auto warning = time_unit_warning(span)) imported.notes.push_back(std::move(*warning));
}

}  // namespace

std::string_view to_string(Format format) {
  switch (format) {
    case Format::jsonl: return "jsonl";
    case Format::edn: return "edn";
    case Format::porcupine: return "porcupine";
    case Format::jepsen_log: return "jepsen-log";
    case Format::plume: return "plume";
  }
  return "";
}

ImportOptions import_options(std::string_view fail_means, bool independent,
                             std::string_view fields) {
  ImportOptions options{.independent = independent, .fields = PorcupineFields(fields)};
  if (!fail_means.empty())
    options.fail_means = fail_means == "absent" ? FailMeans::absent : FailMeans::observed;
  return options;
}

void tell_unknown(const std::map<std::string, std::size_t>& names, std::vector<std::string>& lost) {
  constexpr std::size_t most = 10;
  std::string told;
  std::size_t count = 0;
  for (const auto& [name, events] : names)
    if (++count <= most)
      told += (count > 1 ? ", " : "") + excerpt(name, 20) + " of " + counted(events, "event");
  if (count > most) told += " and " + std::to_string(count - most) + " more";
  if (count > 0) lost.push_back("members that clew has no place for: " + told);
}

bool repeats_an_index(std::vector<std::int64_t> indexes) {
  std::sort(indexes.begin(), indexes.end());
  return std::adjacent_find(indexes.begin(), indexes.end()) != indexes.end();
}

Imported import_history(std::string& text, const ImportOptions& options) {
  const bool utf16 = is_utf16(text);
  if (utf16) text = utf16_to_utf8(std::move(text));
  if (text.starts_with(byte_order_mark)) text.erase(0, byte_order_mark.size());
  const Format format = options.format ? *options.format : format_of(text);
  // Lines of an old Mac. In EDN line ends are white space like any other.
  if (format != Format::edn && format != Format::porcupine && text.find('\n') == text.npos)
    std::replace(text.begin(), text.end(), '\r', '\n');
  if (format != Format::jsonl && !options.fields.empty()) throw UsageError(idle_fields);
  Imported imported;
  if (format == Format::jsonl) {
    imported = import_jsonl(text, options);
  } else if (format == Format::jepsen_log) {
    imported =
        import_jepsen_log(text, options.fail_means.value_or(FailMeans::observed), options.limits);
    for (Op& op : imported.ops) {  // These lines have no place for a consumer's moves.
      if (op.f == "subscribe") keep_consumer_move(op, messaging::rebalanced, true);
      if (op.f == "assign") keep_consumer_move(op, messaging::sought_beginning, true);
    }
  } else if (format == Format::plume) {
    imported = import_plume(text, options.limits);
  } else {
    imported = import_edn(text, options);
  }
  if (imported.timed && format != Format::jepsen_log) warn_of_time_unit(imported);
  if (options.independent || imported.tuples == Tuples::certain) {
    take_keys(imported, options.independent);
    if (!options.independent) imported.notes.emplace_back(tuples_note);
    imported.tuples = Tuples::certain;
    imported.verbatim = false;
  }
  if (imported.may_have_triples || imported.tuples == Tuples::certain) {
    drop_repeated_keys(imported);
    normalise_transactions(imported);
  }
  if (options.fail_means == FailMeans::absent) forget_refusals(imported.ops);
  if (options.fail_means == FailMeans::observed) observe_refusals(imported);
  if (utf16) imported.verbatim = false;
  return imported;
}

History history_of(Imported& imported) {
  try {
    return History(std::move(imported.ops), std::move(imported.heirs));
  } catch (const HistoryError& e) {
    throw UsageError("line " + std::to_string(imported.lines.at(e.event)) + ": " + e.what());
  }
}

History load_history(std::string text, FailMeans fail_means) {
  Imported imported = import_history(text, {.fail_means = fail_means});
  return history_of(imported);
}

}  // namespace clew
