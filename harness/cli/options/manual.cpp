#include "harness/cli/options/manual.h"

#include <algorithm>
#include <array>
#include <map>
#include <sstream>
#include <string_view>
#include <utility>

#include "harness/util/text.h"

namespace clew {
namespace {

constexpr std::size_t width = 80;

struct Fact {
  std::string_view what, says;
};

constexpr std::array exit_codes{
    Fact{"0", "valid: no check found a violation, and all gates hold"},
    Fact{"1",
         "a violation: a safety or liveness check failed, or a server crashed or reported "
         "corruption. Of several runs, one violation is enough for this code"},
    Fact{"2",
         "unknown: clew has no verdict. The check ran out of time or memory, the run was "
         "incomplete or tested too little, a fault or a check failed to work, or an incident such "
         "as a server's exit or outage could not be explained. The output gives the reason"},
    Fact{"3",
         "the history is valid, but a condition of --gate failed. A gate that does not apply to "
         "the run is skipped"},
    Fact{"4",
         "an error of the environment, such as a cluster that did not start or a fault that this "
         "machine cannot inject"},
    Fact{"130, 143", "interrupted by SIGINT or SIGTERM; what was recorded is saved"},
    Fact{"254", "a usage error in an option, a file or a name; the message says how to fix it"},
    Fact{"255", "an internal error of clew"},
};

constexpr std::array variables{
    Fact{"CLEW_CACHE", "the absolute path of the folder for downloads; default: ~/.cache/clew"},
    Fact{"NO_COLOR", "if it is not empty, clew uses no colour, unless you give --color=always"},
    Fact{"CLICOLOR_FORCE, FORCE_COLOR",
         "if one is neither empty nor 0, clew uses colour even in a pipe"},
    Fact{"CI, GITHUB_ACTIONS, GITLAB_CI, BUILDKITE",
         "if one is set, clew prints progress as plain lines, and annotations for that CI service; "
         "see --ci"},
};

constexpr std::array files{
    Fact{"clew.toml",
         "default options, read from the current folder. --config names another file, and "
         "--print-config shows where each value comes from"},
    Fact{"store/JOB/TIME/",
         "one run, with report.html, results.json, history.jsonl, schedule.toml, junit.xml, "
         "summary.md, metrics.prom and the logs of the nodes"},
    Fact{"store/latest",
         "a link to the newest run whose cluster started; commands accept the word latest for it"},
};

// `clew --help` shows the first of each command, and a command's help all of its own.
constexpr std::array examples{
    Fact{"clew test etcd", "test five nodes for a minute under partitions, crashes and pauses"},
    Fact{"clew test etcd --nodes 3 --time-limit 5m --nemesis partition,kill:leader",
         "choose the cluster size, the duration and the faults"},
    Fact{"clew test etcd@3.5.16 --workload lock", "choose the version and the workload"},
    Fact{"clew test my.toml", "test your own system; clew new my writes that file"},
    Fact{"clew explore etcd --budget 10m", "search short simulated runs for bugs"},
    Fact{"clew check history.edn", "check a history that Jepsen recorded"},
    Fact{"clew check latest --key 17", "check one key of the newest run again"},
    Fact{"clew replay latest --test-count 5", "repeat the newest run five times"},
    Fact{"clew test-all nightly.toml --shard 2/5", "run the second of five shards of a matrix"},
    Fact{"clew prune --keep 20,30d,5GB", "compress older runs and delete those beyond the limits"},
};

// The order of `clew help`, which is that of the guides. Any other command comes last.
struct CommandGroup {
  std::string_view title;
  std::array<std::string_view, 4> commands;
};
constexpr std::array command_groups{
    CommandGroup{"Describe your store", {"new", "doctor", "list"}},
    CommandGroup{"Find bugs", {"test", "explore", "check"}},
    CommandGroup{"Understand a finding and verify its fix", {"minimize", "replay", "reproduce"}},
    CommandGroup{"Run every night", {"test-all", "collect", "serve", "prune"}},
    CommandGroup{"Certify a release", {"certify"}},
};

// Of `clew test`, whose --help leaves the others to --help-all.
constexpr std::array<std::string_view, 15> common_options{
    "nodes",      "cluster", "concurrency", "time-limit", "rate",
    "workload",   "nemesis", "schedule",    "dry-run",    "seed",
    "test-count", "store",   "fail-fast",   "json",       "quiet"};

// These follow all other groups of options.
constexpr std::array<std::string_view, 8> rare_groups{
    "Checker limits", "Machines over SSH", access_group, retention_group,
    shards_group,     "Notifications",     "Output",     "Configuration"};

std::vector<std::string> lines_of(const std::string& text) {
  std::vector<std::string> lines;
  std::istringstream in(text);
  for (std::string line; std::getline(in, line);) lines.push_back(line);
  return lines;
}

std::string upper(std::string name) {
  for (char& letter : name)
    letter = letter == '-'                    ? '_'
             : letter >= 'a' && letter <= 'z' ? static_cast<char>(letter - 'a' + 'A')
                                              : letter;
  return name;
}

// A help that ends in "; default: TEXT" states its own default, which is shown in place of the
// parser's. That is for defaults that depend on the system, the seed or other options.
std::pair<std::string, std::string> split_help(std::string_view help) {
  constexpr std::string_view marker = "; default: ";
  const std::size_t at = help.find(marker);
  if (at == help.npos) return {std::string(help), ""};
  return {std::string(help.substr(0, at)), std::string(help.substr(at + marker.size()))};
}

// "-r, --rate NUMBER"; of a positional "SYSTEM".
std::string option_title(const OptionRow& option) {
  if (option.flags.empty()) return upper(option.name);
  const std::string flags = join(option.flags, ", ");
  return option.placeholder.empty() ? flags : flags + " " + option.placeholder;
}

// The help, its choices and limits, and the default.
std::string about(const OptionRow& option) {
  auto [text, stated_default] = split_help(option.help);
  if (!option.choices.empty()) text += "; one of " + join(option.choices, ", ");
  if (!option.limits.empty()) text += "; " + option.limits;
  if (option.many) text += "; may be repeated";
  const std::string& shown = stated_default.empty() ? option.fallback : stated_default;
  return shown.empty() ? text : text + " (default: " + shown + ")";
}

std::string usage_of(const CommandRow& command) {
  std::string text = "clew " + command.name;
  for (const OptionRow& each : command.positionals) {
    const std::string name = upper(each.name) + (each.many ? "..." : "");
    text += each.required ? " " + name : " [" + name + "]";
  }
  return text + " [OPTION]...";
}

// In the order in which they were declared, each group once and the rare ones last.
std::vector<std::pair<std::string, std::vector<const OptionRow*>>> groups_of(
    const CommandRow& command) {
  std::vector<std::pair<std::string, std::vector<const OptionRow*>>> groups;
  for (const OptionRow& option : command.options) {
    auto it = groups.begin();
    while (it != groups.end() && it->first != option.group) ++it;
    if (it == groups.end()) it = groups.insert(it, {option.group, {}});
    it->second.push_back(&option);
  }
  const auto rarity = [](const std::string& group) {
    const auto* rare = std::find(rare_groups.begin(), rare_groups.end(), group);
    return rare == rare_groups.end() ? -1 : rare - rare_groups.begin();
  };
  std::stable_sort(groups.begin(), groups.end(),
                   [&](const auto& a, const auto& b) { return rarity(a.first) < rarity(b.first); });
  return groups;
}

// Words of `text` from column `from` on, broken before column `width`.
std::string wrapped(const std::string& text, std::size_t from) {
  std::string out;
  std::size_t at = from;
  std::size_t i = 0;
  while (i < text.size()) {
    const std::size_t end = std::min(text.find(' ', i), text.size());
    const std::string word = text.substr(i, end - i);
    if (at > from && at + 1 + word.size() > width) {
      out += "\n" + std::string(from, ' ');
      at = from;
    } else if (at > from) {
      out += ' ';
      ++at;
    }
    out += word;
    at += word.size();
    i = end + 1;
  }
  return out;
}

std::string entry(const std::string& title, const std::string& text) {
  return two_columns("  " + title, text, 30);
}

// Of one command, or if `command` is empty the first of each.
std::string examples_of(const std::string& command) {
  std::string out;
  std::string_view last;
  for (const Fact& example : examples) {
    const std::string_view name = example.what.substr(5, example.what.find(' ', 5) - 5);
    if (command.empty() ? name != std::exchange(last, name) : name == command)
      out += entry(std::string(example.what), std::string(example.says));
  }
  return out.empty() ? out : "\nExamples\n" + out;
}

std::string grouped_commands(std::vector<CommandRow> rest) {
  std::string out;
  for (const CommandGroup& group : command_groups) {
    std::string entries;
    for (const std::string_view name : group.commands) {
      const auto command = std::ranges::find(rest, name, &CommandRow::name);
      if (command == rest.end()) continue;  // clew-etcd has only `test`.
      entries += entry(command->name, command->summary);
      rest.erase(command);
    }
    if (!entries.empty()) out += "\n" + std::string(group.title) + "\n" + entries;
  }
  if (!rest.empty()) out += "\nOther commands\n";
  for (const CommandRow& command : rest) out += entry(command.name, command.summary);
  return out;
}

// Roff reads backslashes anywhere, dots and quotes at the start of a line; a bare - is a hyphen,
// which cannot be pasted as an option.
std::string roff(std::string_view text) {
  std::string out;
  for (const char letter : text) {
    if (letter == '\\') {
      out += "\\e";
    } else if (letter == '-') {
      out += "\\-";
    } else if (letter == '\n') {
      out += '\n';
    } else {
      if ((out.empty() || out.back() == '\n') && (letter == '.' || letter == '\'')) out += "\\&";
      out += letter;
    }
  }
  return out;
}

std::string roff_entry(std::string_view title, std::string_view text) {
  return ".TP\n.B " + roff(title) + "\n" + roff(text) + "\n";
}

template <class Facts>
std::string roff_section(const char* title, const Facts& facts) {
  std::string out = std::string(".SH ") + title + "\n";
  for (const Fact& fact : facts) out += roff_entry(fact.what, fact.says);
  return out;
}

std::string roff_command(const CommandRow& command) {
  std::string out = ".SS " + roff(usage_of(command)) + "\n" + roff(command.summary) + ".\n";
  if (!command.aliases.empty()) out += "Also called " + roff(join(command.aliases, ", ")) + ".\n";
  for (const OptionRow& each : command.positionals)
    out += roff_entry(option_title(each), about(each));
  for (const auto& [group, options] : groups_of(command)) {
    if (group != "Options") out += ".PP\n" + roff(group) + ":\n";
    for (const OptionRow* option : options)
      out += roff_entry(option_title(*option), about(*option));
  }
  if (!command.footer.empty()) out += ".PP\n";
  for (const std::string& line : lines_of(command.footer)) out += roff(line) + "\n.br\n";
  return out;
}

// A cell of a Markdown table.
std::string cell(const std::string& text) {
  std::string out;
  for (const char letter : text) {
    if (letter == '|' || letter == '<' || letter == '*' || letter == '_') out += '\\';
    out += letter;
  }
  return out;
}

// With a capital and a full stop.
std::string as_sentence(std::string text) {
  if (text.empty()) return text;
  if (text[0] >= 'a' && text[0] <= 'z') text[0] = static_cast<char>(text[0] - 'a' + 'A');
  return text.back() == '.' ? text : text + ".";
}

template <class Facts>
std::string table_of_facts(const char* title, const char* column, const Facts& facts) {
  std::string out = std::string("\n## ") + title + "\n\n| " + column + " | Meaning |\n|---|---|\n";
  for (const Fact& fact : facts)
    out += "| `" + std::string(fact.what) + "` | " + markdown_sentence(fact.says) + " |\n";
  return out;
}

// `shown`: the tables so far, each with the command that it was first shown for.
std::string options_section(const CommandRow& command, std::map<std::string, std::string>& shown) {
  std::string out = "\n## clew " + command.name + "\n\n`" + usage_of(command) + "`\n\n" +
                    markdown_sentence(command.summary) + "\n";
  if (!command.aliases.empty()) out += "Also called `" + join(command.aliases, "`, `") + "`.\n";
  const auto rows = [&](const char* title, const std::vector<const OptionRow*>& options) {
    if (options.empty()) return;
    std::string table = std::string("\n| ") + title + " | Meaning | Default |\n|---|---|---|\n";
    for (const OptionRow* option : options)
      table += "| `" + option_title(*option) + "` | " + meaning_and_default(*option) + " |\n";
    const auto [first, is_new] = shown.emplace(table, command.name);
    out += is_new || options.size() < 2 ? table
                                        : std::string("\n") + title + ": the same as for [clew " +
                                              first->second + "](#clew-" + first->second + ").\n";
  };
  std::vector<const OptionRow*> positionals;
  for (const OptionRow& each : command.positionals) positionals.push_back(&each);
  rows("Argument", positionals);
  for (const auto& [group, options] : groups_of(command))
    rows(group == "Options" ? "Option" : group.c_str(), options);
  for (const std::string& line : lines_of(command.footer)) out += "\n" + cell(line) + "\n";
  return out;
}

}  // namespace

std::string two_columns(const std::string& title, const std::string& text, std::size_t column) {
  std::string out = title;
  if (out.size() + 2 > column) {
    out += "\n" + std::string(column, ' ');
  } else {
    out.resize(column, ' ');
  }
  return out + wrapped(text, column) + "\n";
}

std::string help_text(const CommandTable& table) {
  std::string out = wrapped(table.summary, 0) + "\n" + examples_of("") +
                    "\nUsage: clew COMMAND [OPTION]...\n" + grouped_commands(table.commands);
  out += "\nExit codes\n";
  for (const Fact& fact : exit_codes) out += entry(std::string(fact.what), std::string(fact.says));
  return out +
         "\nclew help COMMAND shows a command's options, and clew list the systems, workloads\n"
         "and faults. For the whole reference: clew manual | man -l -\n";
}

std::string short_help_text(CommandRow command) {
  if (command.name != "test") return help_text(command);
  const auto is_of = [](const OptionRow& row, const std::string& owner) {
    return row.group.starts_with("Options of the " + owner);
  };
  const bool names_plugin = std::ranges::any_of(command.options, [&](const OptionRow& row) {
    return is_of(row, "system") || (is_of(row, "workload") && !is_of(row, "workload register"));
  });
  std::erase_if(command.options, [&](const OptionRow& row) {
    return is_of(row, "") ? !names_plugin : std::ranges::count(common_options, row.name) == 0;
  });
  for (OptionRow& row : command.options)
    if (!is_of(row, "")) row.group = "Common options";
  command.footer = "--help-all shows all options. " + command.footer;
  return help_text(command);
}

std::string help_text(const CommandRow& command) {
  std::string out = wrapped(command.summary, 0) + "\n" + examples_of(command.name) +
                    "\nUsage: " + wrapped(usage_of(command), 0) + "\n";
  if (!command.positionals.empty()) out += "\n";
  for (const OptionRow& each : command.positionals) out += entry(option_title(each), about(each));
  for (const auto& [group, options] : groups_of(command)) {
    out += "\n" + group + "\n";
    for (const OptionRow* option : options) out += entry(option_title(*option), about(*option));
  }
  if (!command.footer.empty()) out += "\n";
  for (const std::string& line : lines_of(command.footer)) out += wrapped(line, 0) + "\n";
  return out;
}

std::string man_page(const CommandTable& table) {
  std::string out = ".\\\" Made by clew manual.\n.TH CLEW 1 \"\" \"clew " CLEW_VERSION
                    "\" \"User commands\"\n.SH NAME\n"
                    "clew \\- test whether a distributed system is linearizable while it breaks\n"
                    ".SH SYNOPSIS\n.B clew\n.I COMMAND\n[\\fIOPTION\\fR]...\n.SH DESCRIPTION\n" +
                    roff(table.summary) + "\n.SH COMMANDS\n";
  for (const CommandRow& command : table.commands) out += roff_command(command);
  return out + roff_section("EXIT STATUS", exit_codes) + roff_section("ENVIRONMENT", variables) +
         roff_section("FILES", files) + roff_section("EXAMPLES", examples) +
         ".SH SEE ALSO\n.B clew\\-verify\nre\\-checks a certificate, and shares no code with "
         "clew.\n";
}

std::string markdown_sentence(std::string_view text) {
  return cell(as_sentence(std::string(text)));
}

std::string meaning_and_default(const OptionRow& option) {
  const auto [help, stated_default] = split_help(option.help);
  std::string out = markdown_sentence(help);
  if (!option.choices.empty()) out += " The values are `" + join(option.choices, "`, `") + "`.";
  if (!option.limits.empty()) out += " The range is " + cell(option.limits) + ".";
  if (option.many) out += " It may be given several times.";
  if (!stated_default.empty()) return out + " | " + cell(stated_default);
  return out + " | " + (option.fallback.empty() ? "" : "`" + option.fallback + "`");
}

std::string options_page(const CommandTable& table) {
  std::string out =
      "# Commands and options of clew\n\n<!-- Made by: clew manual --to markdown -->\n\n" +
      cell(table.summary) +
      "\nThe [catalogue](catalogue.md) lists its faults, scenarios, checks and workloads, and the "
      "[glossary](glossary.md) explains its terms.\n";
  std::map<std::string, std::string> shown;
  for (const CommandRow& command : table.commands) out += options_section(command, shown);
  return out + table_of_facts("Exit codes", "Code", exit_codes) +
         table_of_facts("Environment", "Variable", variables) +
         table_of_facts("Files", "Path", files) + table_of_facts("Examples", "Command", examples);
}

}  // namespace clew
