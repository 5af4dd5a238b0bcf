#include "reports/exploration/function_list.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>

#include "harness/util/nearest.h"
#include "harness/util/text.h"
#include "reports/wording.h"

namespace clew {
namespace {

struct FunctionGroup {
  std::string name{};
  std::size_t entered = 0;
  std::vector<const ServerFunction*> missed{};
};

// Consensus code comes first, then what has run in part. The rest is mostly features that no
// workload uses.
std::vector<FunctionGroup> groups_of(const FunctionCoverage& code) {
  std::map<std::string, FunctionGroup> by_name;
  for (const ServerFunction& it : code.functions) {
    FunctionGroup& group = by_name.try_emplace(it.package, FunctionGroup{it.package}).first->second;
    if (it.is_entered)
      ++group.entered;
    else
      group.missed.push_back(&it);
  }
  std::vector<FunctionGroup> groups;
  for (auto& [name, group] : by_name)
    if (!group.missed.empty()) groups.push_back(std::move(group));
  std::ranges::stable_sort(groups, std::greater(), [](const FunctionGroup& it) {
    return std::pair(is_consensus_code(it.name), it.entered);
  });
  return groups;
}

std::string lcov_record(const std::string& file,
                        const std::vector<const ServerFunction*>& functions) {
  std::string starts, counts, lines;
  std::set<std::string> names;
  std::map<int, bool> is_run;
  for (const ServerFunction* it : functions) {
    std::string name = replace_all(plain(it->name, 400), ",", " ");
    if (!names.insert(name).second) name += ":" + std::to_string(it->line);  // An overload.
    starts += "FN:" + std::to_string(it->line) + "," + name + "\n";
    counts += (it->is_entered ? "FNDA:1," : "FNDA:0,") + name + "\n";
    is_run[it->line] |= it->is_entered;
  }
  // Viewers skip a file without lines.
  for (const auto& [line, has_run] : is_run)
    lines += "DA:" + std::to_string(line) + (has_run ? ",1\n" : ",0\n");
  return "SF:" + plain(file, 4000) + "\n" + starts + counts +
         "FNF:" + std::to_string(functions.size()) +
         "\nFNH:" + std::to_string(std::ranges::count_if(functions, &ServerFunction::is_entered)) +
         "\n" + lines + "end_of_record\n";
}

// "never entered 412 of 2,310 functions", and a line on what has no list. Either may be missing.
std::vector<std::string> function_summary(const FunctionCoverage& code) {
  constexpr std::size_t most_files = 3;
  std::vector<std::string> lines, notes = code.notes;
  if (!code.functions.empty())
    lines.push_back("never entered " +
                    grouped(static_cast<std::uint64_t>(
                        std::ranges::count(code.functions, false, &ServerFunction::is_entered))) +
                    " of " + counted(code.functions.size(), "function"));
  if (notes.size() > most_files) {
    notes.resize(most_files);
    notes.push_back("and " + counted(code.notes.size() - most_files, "more file"));
  }
  if (!notes.empty())
    lines.push_back((lines.empty() ? "no list of functions: " : "") + join(notes, "; "));
  return lines;
}

}  // namespace

void merge(FunctionCoverage& all, const FunctionCoverage& part) {
  std::map<std::tuple<std::string, int, std::string>, ServerFunction> by_place;
  for (const auto* functions : {&std::as_const(all).functions, &part.functions})
    for (const ServerFunction& it : *functions)
      by_place.try_emplace({it.file, it.line, it.name}, it).first->second.is_entered |=
          it.is_entered;
  all.functions.clear();
  for (auto& [place, function] : by_place) all.functions.push_back(std::move(function));
  for (const std::string& note : part.notes)
    if (!contains(all.notes, note)) all.notes.push_back(note);
}

void write_function_list(Markup& page, const FunctionCoverage& code) {
  if (code.functions.empty() && code.notes.empty()) return;
  page.element("h2", "Functions never entered");
  page.element("p",
               (code.functions.empty() ? "There is " : "The search ") +
                   join(function_summary(code), "; ") + "." +
                   (code.functions.empty()
                        ? ""
                        : " Functions that the compiler has inlined or dropped are not listed."));
  for (const FunctionGroup& group : groups_of(code)) {
    page.open("details")
        .element("summary", group.name + ": " + grouped(group.missed.size()) + " of " +
                                grouped(group.missed.size() + group.entered))
        .open("ul");
    for (const ServerFunction* it : group.missed)
      page.open("li")
          .element("code", it->name)
          .text(" " + std::filesystem::path(it->file).filename().string() + ":" +
                std::to_string(it->line))
          .close();
    page.close().close();
  }
}

void fields(JsonFields& json, FunctionCoverage& code) {
  json.list("functions", code.functions, [&](ServerFunction& it) {
    json("package", it.package)("name", it.name)("file", it.file)("line", it.line);
    json("entered", it.is_entered);
  });
  json("notes", code.notes);
}

std::string function_list_lcov(const FunctionCoverage& code) {
  std::map<std::string, std::vector<const ServerFunction*>> by_file;
  for (const ServerFunction& it : code.functions) by_file[it.file].push_back(&it);
  std::string text;
  for (const auto& [file, functions] : by_file) text += lcov_record(file, functions);
  return text;
}

}  // namespace clew
