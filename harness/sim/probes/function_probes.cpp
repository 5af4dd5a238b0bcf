#include "harness/sim/probes/function_probes.h"

namespace clew::sim {

FunctionProbes::FunctionProbes(Breakpoints& breakpoints, const WatchedFiles& known)
    : breakpoints_(breakpoints) {
  for (const WatchedFile& file : known)
    watches_[file.key] = {{file.entries.begin(), file.entries.end()}, {file.key}};
}

FunctionProbes::Watch FunctionProbes::begin_watch(CodeFile& file) const {
  Watch watch{.news = {file.key}};
  for (const char* folder : {"/bin/", "/lib", "/usr/bin/", "/usr/lib"})
    watch.news.is_of_system = watch.news.is_of_system || file.seen_at.starts_with(folder);
  if (!file.why_unreadable.empty())
    watch.news.is_of_system = false;  // An interpreter always matters.
  try {
    const Program& program = breakpoints_.program_of(file);
    watch.news.functions = program.functions();
    for (const CompiledFunction& it : watch.news.functions)
      watch.waiting.insert(it.entries.begin(), it.entries.end());
    if (watch.waiting.empty())
      throw UnreadableCode(
          "has no function of the server's own; name its packages or files in own-code, under "
          "[facts]");
    watch.news.can_stall = program.go_runtime().has_value();
  } catch (const UnreadableCode& why) { watch.news.note = file.name + " " + why.what(); }
  return watch;
}

void FunctionProbes::see_new_code(pid_t process, const LoadedCode& code) {
  if (!watches_.contains(code.file->key)) watches_[code.file->key] = begin_watch(*code.file);
  Watch& watch = watches_[code.file->key];
  try {
    breakpoints_.set(process, code, std::vector(watch.waiting.begin(), watch.waiting.end()));
  } catch (const UnreadableCode& why) {
    watch = {.news = {.key = code.file->key, .note = code.file->name + " " + why.what()}};
  }
}

void FunctionProbes::see_breakpoint(const CodeFile& file, Offset offset) {
  if (Watch& watch = watches_.at(file.key); watch.waiting.erase(offset) > 0)
    watch.news.entries.push_back(offset);
}

WatchedFiles FunctionProbes::news() const {
  WatchedFiles all;
  for (const auto& [key, watch] : watches_) all.push_back(watch.news);
  return all;
}

}  // namespace clew::sim
