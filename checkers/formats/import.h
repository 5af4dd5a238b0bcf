#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/fail_means.h"
#include "checkers/formats/porcupine_fields.h"
#include "harness/history.h"
#include "harness/io/read_limits.h"

namespace clew {

// The notations a history may have:
//   jsonl       clew's own, one event a line; also one JSON array, or indented objects. Where no
//               event has a time, their order counts.
//   edn         Jepsen's and Knossos' histories: a list or vector of maps, or a
//               map a line. Lines of Porcupine's key-value tests are that, too.
//   porcupine   the same on paper: only `clew convert` writes it.
//   jepsen_log  a console log ("INFO  jepsen.util - 0\t:invoke\t:read\tnil"), old or new, with
//               tabs or spaces, or the lines of history.txt.
//   plume       the transactions of Plume and PolySI: w(key,value,session,transaction).
enum class Format : std::uint8_t { jsonl, edn, porcupine, jepsen_log, plume };

std::string_view to_string(Format format);

struct ImportOptions {
  // Where absent: what is usual for the format. A failed cas did not happen in EDN
  // unless its :error is "compare-failed"; in the logs it is a refusal.
  std::optional<FailMeans> fail_means{};
  // Values are the tuples [key value] of jepsen.independent. This is found out
  // if somebody read: a read that asks for [key nil] has its key there.
  bool independent = false;
  std::optional<Format> format{};  // Absent: found out from the text.
  ReadLimits limits{};
  PorcupineFields fields{};
};

// Whether values are the tuples [key value] of jepsen.independent.
enum class Tuples : std::uint8_t {
  none,
  possible,  // All are pairs, but no read says that the first item is a key.
  certain
};

struct Imported {
  Format format = Format::jsonl;
  std::vector<Op> ops{};               // In the order of the file.
  std::vector<std::uint32_t> lines{};  // Where each of them begins.
  // The text ended inside an event, which was left out.
  bool cut = false;
  // The last event has no newline behind it, and its value may be the beginning of a longer one.
  bool ambiguous_end = false;
  Tuples tuples = Tuples::none;  // Where certain, the keys were taken out of the values.
  bool indexed = false;          // Every event came with an index.
  bool timed = true;  // Else only the order is known, and the times stand for places in it.
  // What a reader may know in passing, which spares others a pass over millions of events.
  bool may_have_triples = true;  // See has_triples().
  bool indexes_are_places = false;
  // Each event is just as clew itself would write it.
  bool verbatim = false;
  // What the text said and an Op cannot hold: one sentence each.
  std::vector<std::string> lost{};
  // How the text was understood, where there was a choice: one sentence each.
  std::vector<std::string> notes{};
  // Clients that have names in the file: "c1 is 0, c2 is 1".
  std::string names{};
  // Who went on after an unknown outcome, under another number.
  History::Heirs heirs{};
  std::string model{};  // That the format implies; empty if it does not.
};

// The options as they are typed: `fail_means` is "absent", "observed" or empty.
ImportOptions import_options(std::string_view fail_means, bool independent,
                             std::string_view fields);

// --fail-means absent: no failure is an observation.
void forget_refusals(std::vector<Op>& ops);

// Throws UsageError where the text has none of the formats.
Format format_of(std::string_view text);

// Pure: text in, events out. Throws UsageError with line, and column where lines
// are long, and LimitReached. `text` may get some bytes more at its end.
Imported import_history(std::string& text, const ImportOptions& options);

// Makes a history of the events, which `imported` loses. Throws UsageError with the line of one
// that contradicts the others.
History history_of(Imported& imported);

// Both, for whoever needs nothing but the history.
History load_history(std::string text, FailMeans fail_means);

}  // namespace clew
