#include "harness/cli/exported_history.h"

#include <cstdio>
#include <memory>
#include <utility>

#include "checkers/formats/export.h"
#include "checkers/formats/poll_results.h"
#include "harness/error.h"
#include "harness/io/history_file.h"
#include "harness/io/input.h"

namespace clew {
namespace {

constexpr std::uintmax_t streamed_export_bytes = std::uintmax_t{1} << 20;

bool is_worth_streaming(const std::filesystem::path& file, const ImportOptions& options) {
  return file != "-" && history_text_bytes(file) >= streamed_export_bytes && !options.fail_means &&
         !options.independent && !options.format && options.fields.empty();
}

}  // namespace

ExportedHistory ExportedHistory::of_run(const std::filesystem::path& file, int concurrency,
                                        const ImportOptions& options, std::string name) {
  ExportedHistory out(std::move(name));
  out.is_run_ = true;
  out.concurrency_ = concurrency;
  if (is_worth_streaming(file, options) && out.survey({.path = file, .concurrency = concurrency}))
    return out;
  HistoryFile whole = read_history_file(file);
  out.imported_.ops = std::move(whole.ops);
  out.imported_.cut = whole.cut;
  if (options.fail_means == FailMeans::absent) forget_refusals(out.imported_.ops);
  return out;
}

ExportedHistory ExportedHistory::of_file(const std::filesystem::path& file,
                                         const ImportOptions& options, std::string name) {
  ExportedHistory out(std::move(name));
  const auto import = std::make_shared<LineImport>();
  const auto parser = [import]() -> LineParser {
    *import = LineImport(import->repeats_index());
    return std::bind_front(&LineImport::read, import);
  };
  try {
    if (is_worth_streaming(file, options) && !may_have_poll_results_beside(file) &&
        out.survey({.path = file, .parser = parser})) {
      out.imported_.notes = import->notes();
      out.imported_.lost = import->lost();
      return out;
    }
  } catch (const NotStreamable&) { out.stream_.reset(); }
  std::string text = read_input(file);
  try {
    out.imported_ = import_history(text, options);
    complete_poll_results(out.imported_, file);
  } catch (const UsageError& e) { throw UsageError(out.name_ + ": " + e.what()); }
  return out;
}

bool ExportedHistory::survey(EventFile file) try {
  std::uint64_t of_clients = 0;
  Nanos first{}, last{};
  outline_ = read_in_time_order(file, [&](const Op& op, const Op& /*invocation*/) {
    if (of_clients++ == 0) first = op.time;
    last = op.time;
  });
  if (first == last) return false;  // See export_history().
  has_nemesis_ = of_clients < outline_.events;
  imported_.cut = outline_.cut;
  stream_ = std::move(file);
  return true;
} catch (const NotStreamable&) { return false; } catch (const UsageError&) {
  return false;  // The reader of whole files adds the line.
}

void ExportedHistory::restore_clients() {
  for (Op& op : imported_.ops)
    if (const auto heir = imported_.heirs.find(op.process); heir != imported_.heirs.end())
      op.process = heir->second;
}

void ExportedHistory::write(Format format, const std::string& output, const Voice& voice) {
  const auto produce = [&](const OutputSink& sink) {
    std::vector<std::string> lost;
    if (!stream_) {
      Exported exported = export_history(imported_.ops, format);
      sink(exported.text);
      lost = std::move(exported.lost);
    } else if (format != Format::porcupine) {
      lost = export_events(unpaired_events(*stream_), format, sink);
    } else {
      const auto events = [&](const EventVisitor& visit) {
        paired_events(*stream_, outline_)(visit);
        if (has_nemesis_) visit(outline_.history.ops().back(), nullptr);  // It stands for all.
      };
      lost = export_events(events, format, sink);
    }
    imported_.lost.insert(imported_.lost.end(), lost.begin(), lost.end());
  };
  deliver(produce, output, voice);
}

void ExportedHistory::write(const Writer& writer, const std::string& output, const Voice& voice) {
  const auto produce = [&](const OutputSink& sink) {
    if (stream_) return writer(paired_events(*stream_, outline_), outline_.history, sink);
    const History history =
        is_run_ ? History(std::move(imported_.ops), concurrency_) : history_of(imported_);
    writer(paired_events(history), history, sink);
  };
  deliver(produce, output, voice);
}

void ExportedHistory::deliver(const std::function<void(const OutputSink&)>& produce,
                              const std::string& output, const Voice& voice) const {
  try {
    write_output(output, produce);
  } catch (const UsageError& e) {
    throw UsageError(name_ + ": " + e.what());
  } catch (const NotStreamable& why) {
    throw UsageError(name_ + ": it changed while it was read: " + why.what());
  }
  std::vector<std::string> lost = imported_.lost;
  if (!imported_.names.empty()) lost.push_back("the names of clients: " + imported_.names);
  if (imported_.cut) lost.emplace_back(lost_by_cut);
  tell_lost(name_, lost, voice);
  for (const std::string& note : imported_.notes)
    if (!voice.quiet) std::fprintf(stderr, "clew: %s: %s\n", name_.c_str(), note.c_str());
}

}  // namespace clew
