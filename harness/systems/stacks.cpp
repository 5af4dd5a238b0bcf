#include "harness/systems/stacks.h"

#include <algorithm>
#include <fstream>
#include <set>
#include <vector>

#include "harness/util/text.h"

namespace clew {
namespace {

// "raft.(*Raft).run" of Go's "github.com/x/raft.(*Raft).run(0xc0)", and likewise of the JVM's
// "\tat a.b.C.run(C.java:7)". Empty for other lines, and for the standard libraries.
std::string own_function(const std::string& line) {
  if (!line.ends_with(')')) return {};
  std::string name = line.substr(0, line.rfind('('));
  if (name.starts_with("\tat ")) {
    name.erase(0, 4);
    return name.starts_with("java.") || name.starts_with("jdk.") || name.starts_with("sun.") ? ""
                                                                                             : name;
  }
  const std::size_t slash = name.find('/');
  const bool is_own =
      name.starts_with("main.") || (slash != std::string::npos && name.find('.') < slash);
  return is_own && name.find_first_of(" \t") == std::string::npos ? name.substr(name.rfind('/') + 1)
                                                                  : "";
}

// The innermost such function of each thread.
std::set<std::string> waits_in(const std::string& dump) {
  std::set<std::string> functions;
  for (const std::string& thread : split_by(dump, "\n\n"))
    for (const std::string& line : split_by(thread, "\n"))
      if (std::string function = own_function(line); !function.empty()) {
        functions.insert(std::move(function));
        break;
      }
  return functions;
}

}  // namespace

Runtime runtime_of(const std::filesystem::path& program) {
  if (program.filename() == "java") return Runtime::jvm;
  // Go's linker puts a note with its build id behind the ELF headers.
  std::string head(8192, '\0');
  std::ifstream(program, std::ios::binary).read(head.data(), std::ssize(head));
  using namespace std::string_view_literals;
  return head.starts_with("\177ELF") && head.find("\4\0\0\0Go\0\0"sv) != std::string::npos
             ? Runtime::go
             : Runtime::unknown;
}

bool is_stack_line(std::string_view line) {
  return line.starts_with('\t') || line.starts_with('"') || line.starts_with("goroutine ") ||
         line.starts_with("created by ") || line.starts_with("SIGQUIT") ||
         line.find('(') < line.find(' ');
}

std::string unusual_waits(const std::map<std::string, std::string>& dumps) {
  constexpr std::size_t most_named = 8;
  std::map<std::string, std::vector<std::string>> nodes_in, own;
  for (const auto& [node, dump] : dumps)
    for (const std::string& function : waits_in(dump)) nodes_in[function].push_back(node);
  for (const auto& [function, nodes] : nodes_in)
    if (nodes.size() == 1 && dumps.size() > 1) own[nodes.front()].push_back(function);
  std::vector<std::string> parts;
  for (auto& [node, functions] : own) {
    const char* more = functions.size() > most_named ? " and more" : "";
    functions.resize(std::min(functions.size(), most_named));
    parts.push_back("only " + node + " waits in " + join(functions, ", ") + more);
  }
  return join(parts, "; ");
}

}  // namespace clew
