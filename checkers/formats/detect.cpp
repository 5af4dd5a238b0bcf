// Which format a text has; and of those that are not read, what they are.

#include <algorithm>
#include <array>
#include <cctype>

#include "checkers/formats/comments.h"
#include "checkers/formats/import_formats.h"
#include "checkers/formats/words.h"
#include "harness/error.h"

namespace clew {
namespace {

std::string_view skip_blanks_and_comments(std::string_view text) {
  for (;;) {
    text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n,"), text.size()));
    const std::size_t comment = comment_length(text);
    if (comment == 0) return text;
    text.remove_prefix(comment);
  }
}

// Whether `text` begins with these brackets and then a string, as only JSON does.
bool opens_json(std::string_view text, std::string_view brackets) {
  for (const char bracket : brackets) {
    if (!text.starts_with(bracket)) return false;
    text = skip_blanks_and_comments(text.substr(1));
  }
  return text.starts_with('"');
}

void refuse_binary(std::string_view text) {
  using namespace std::string_view_literals;
  if (text.starts_with("JEPSEN\0"sv))
    throw UsageError(
        "this is Jepsen's binary test.jepsen, which clew does not read; give history.edn beside "
        "it, or its folder");
  static constexpr std::array<std::pair<std::string_view, std::string_view>, 4> packed{
      {{"PK\x03\x04", "zip"},
       {"\x28\xb5\x2f\xfd", "zstd"},
       {"\xfd\x37zXZ", "xz"},
       {"BZh91AY", "bzip2"}}};
  for (const auto& [magic, name] : packed)
    if (text.starts_with(magic))
      throw UsageError("this file is compressed with " + std::string(name) +
                       ", and clew reads only gzip; unpack it first");
  constexpr std::size_t tar_magic_at = 257;
  if (text.size() > 512 && text.substr(tar_magic_at).starts_with("ustar") && text[99] == '\0')
    throw UsageError("this is a tar archive; unpack it, and give the run's folder or its history");
}

// A header row: short names between commas, semicolons or tabs.
bool is_table_header(std::string_view line) {
  for (const char separator : {',', ';', '\t'})
    if (std::count(line.begin(), line.end(), separator) >= 2 &&
        std::count(line.begin(), line.end(), ' ') <=
            2 * std::count(line.begin(), line.end(), separator))
      return true;
  return false;
}

[[noreturn]] void refuse_text(std::string_view text, std::string_view rest) {
  const std::string_view skipped = text.substr(0, text.size() - rest.size());
  const std::string where =
      "line " + std::to_string(std::count(skipped.begin(), skipped.end(), '\n') + 1) + ": ";
  if (text.find('\0') != std::string_view::npos)
    throw UsageError(where +
                     "this is not text; histories are read as UTF-8, plain or gzipped. For a "
                     "Jepsen run, give history.edn");
  if (rest.starts_with('<'))
    throw UsageError(where +
                     "this is HTML or XML, not a history; give the history it was made from");
  if (is_table_header(rest.substr(0, rest.find_first_of("\r\n"))))
    throw UsageError(where + "this is a CSV table, which clew does not read; " +
                     std::string(write_json_lines));
  throw UsageError(
      where +
      "this is not a history: neither clew's history.jsonl nor EDN nor a Jepsen console log");
}

}  // namespace

Format format_of(std::string_view text) {
  refuse_binary(text);
  const std::string_view rest = skip_blanks_and_comments(text);
  if (rest.empty()) {  // Nothing, in any notation; or a log with a prefix such as "# ".
    return is_jepsen_log(text) ? Format::jepsen_log : Format::jsonl;
  }
  if (opens_json(rest, "{") || opens_json(rest, "[{")) return Format::jsonl;
  const bool list = rest[0] == '[' || rest[0] == '(';
  const std::string_view first = list ? skip_blanks_and_comments(rest.substr(1)) : rest;
  const bool edn = first.starts_with('{') || first.starts_with('#');
  if (edn && !is_jepsen_log(rest.substr(0, rest.find_first_of("\r\n")))) return Format::edn;
  // Some logs begin their lines with "[INFO]" or "[2026-01-20 ...]".
  if (is_jepsen_log(text)) return Format::jepsen_log;
  if (is_plume_text(rest)) return Format::plume;
  if (list && (first.empty() || std::isalpha(static_cast<unsigned char>(first[0])) == 0))
    return Format::edn;
  refuse_text(text, rest);
}

std::string other_form_with(const std::vector<std::string>& members) {
  const auto has = [&](std::initializer_list<std::string_view> names) {
    return std::any_of(members.begin(), members.end(), [&](const std::string& member) {
      return std::any_of(names.begin(), names.end(),
                         [&](std::string_view name) { return same_word(member, name); });
    });
  };
  const std::string remedy = ", which clew does not read; " + std::string(write_json_lines);
  if (has({"valid?"}))
    return "these are Jepsen's results, not a history; give history.edn beside them, or its folder";
  if (has({"schema", "clew_version", "clew-version"}))
    return "this file describes a run and is not its history; give the run's folder";
  if (has({"logger_name"}))
    return "this is a log in JSON (--logging-json); give history.edn beside it, or its folder";
  if (has({"call"}) && has({"return"}) && has({"input"}))
    return "this is Porcupine's Operation, which clew reads only from JSON that has nothing else";
  if (has({"kind"}) && has({"id"}) && has({"value"})) return "this is Porcupine's Event" + remedy;
  if (has({"call", "start", "start_time", "begin", "invoke", "invoked", "invoke_time"}) &&
      has({"return", "end", "end_time", "finish", "complete", "completed", "complete_time"}))
    return "this record is a complete operation, with its start and its end" + remedy;
  for (const std::string_view name : {"history", "events", "ops", "operations"})
    if (has({name}))
      return "the events seem to be inside the member '" + std::string(name) +
             "'; give that list alone (in JSON: jq ." + std::string(name) + ")";
  return {};
}

}  // namespace clew
