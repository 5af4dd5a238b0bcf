// Which functions of a Go program are watched, and where they can stall.
#include <map>
#include <set>

#include "harness/rng.h"
#include "harness/sim/code/go_sites.h"
#include "harness/sim/code/program.h"
#include "harness/util/text.h"

namespace clew::sim {
namespace {

// The releases on which the test that stalls at every site has passed.
constexpr int oldest_go = 18, newest_go = 27;
// So small a function can be inlined without leaving an instruction of its own.
constexpr std::uint64_t largest_traceless_function = 32;

class GoProgram final : public Program {
 public:
  GoProgram(ElfImage image, OwnCode own)
      : image_(std::move(image)), table_(image_), own_(std::move(own)) {
    const Function* main = table_.find("runtime.main");
    if (main == nullptr) throw_damaged("it has no runtime.main");
    const std::string_view file = table_.file_of(*main);
    standard_folder_ = file.substr(0, file.rfind("runtime/"));
  }

  std::vector<CompiledFunction> functions() const override {
    std::map<std::string_view, std::set<int>> inlined;
    for (const Function& caller : table_.functions())
      if (!is_standard(table_.file_of(caller)))
        for (const GoTable::Line& line : table_.lines_of(caller))
          if (line.is_inlined) inlined[line.file].insert(line.number);
    std::vector<CompiledFunction> all;
    for (const Function& it : table_.functions()) {
      if (!is_own(it) || it.outer_name() != it.name) continue;
      std::vector<GoTable::Line> lines = table_.lines_of(it);
      std::erase_if(lines, [&](const GoTable::Line& line) {
        return line.is_inlined || line.file != table_.file_of(it);
      });
      if (lines.empty()) continue;
      const auto [first, last] = std::ranges::minmax(lines, {}, &GoTable::Line::number);
      const auto copy = inlined[first.file].lower_bound(first.number);
      all.push_back(
          {{unescaped(it.package()), short_name(it.name), source_path(first.file), first.number},
           {offset(it.begin)},
           (copy != inlined[first.file].end() && *copy <= last.number) ||
               it.end - it.begin <= largest_traceless_function});
    }
    return all;
  }

  // A fix may have moved or removed the line. Then all of its function takes its place.
  std::vector<Site> sites_at(const CodePlace& place) const override {
    std::vector<Site> at_sync, at_line, throughout;
    const auto is_on_line = [&](const GoTable::Line& it) {
      return !place.line.empty() &&
             ends_with_name(std::string(it.file) + ":" + std::to_string(it.number), place.line);
    };
    const auto any = [](const GoTable::Line& /*line*/) { return true; };
    for (const Function& it : table_.functions()) {
      if (place.function.empty()
              ? !is_own(it) || std::ranges::none_of(table_.lines_of(it), is_on_line)
              : !has_name(it, place.function) || !is_ordinary(it))
        continue;
      if (!add_sync_sites(it, is_on_line, at_sync)) continue;
      add_line_sites(it, is_on_line, at_line);
      add_sync_sites(it, any, throughout);
      add_line_sites(it, any, throughout);
    }
    return !at_sync.empty() ? at_sync : place.function.empty() ? at_line : throughout;
  }

  std::vector<Site> sites_in_slice(std::uint64_t slice, std::uint64_t slices) const override {
    std::vector<Site> sites;
    for (const Function& it : table_.functions())
      if (Rng::stream(slice / slices, it.name).below(slices) == slice % slices && is_own(it))
        add_sync_sites(
            it, [](const GoTable::Line& /*line*/) { return true; }, sites);
    return sites;
  }

  std::optional<GoRuntime> go_runtime() const override {
    const std::string& release = table_.release();
    if (const long minor =
            release.starts_with("go1.") ? std::strtol(release.c_str() + 4, nullptr, 10) : 0;
        minor < oldest_go || minor > newest_go)
      throw UnreadableCode("was built by " + release +
                           ", and clew stalls goroutines only in Go 1." +
                           std::to_string(oldest_go) + " to 1." + std::to_string(newest_go));
    const Function *debug_call = table_.find("runtime.debugCallV2"),
                   *sleep = table_.find("time.Sleep");
    if (debug_call == nullptr || sleep == nullptr)
      throw UnreadableCode("has no time.Sleep, by which clew stalls a goroutine");
    return GoRuntime{offset(debug_call->begin), offset(sleep->begin)};
  }

 private:
  using Function = GoTable::Function;

  Offset offset(std::uint64_t address) const {
    if (const auto found = image_.offset_of_code(address)) return *found;
    throw_damaged("a Go function is outside its code");
  }

  // Go escapes the dots in the last part of a package's path.
  static std::string unescaped(std::string_view name) {
    return replace_all(std::string(name), "%2e", ".");
  }

  // After -trimpath a file begins with its module, and tools look for it from that module's folder.
  std::string source_path(std::string_view file) const {
    const std::string module = table_.main_module() + "/";
    const bool is_local =
        is_in_module(file) && file.starts_with(module) && file.find('@') == file.npos;
    return std::string(file.substr(is_local ? module.size() : 0));
  }

  static std::string without_types(std::string_view name) {
    const std::size_t open = name.find('[');
    return std::string(name.substr(0, open))
        .append(open == name.npos ? "" : name.substr(name.rfind(']') + 1));
  }

  static bool has_name(const Function& function, const std::string& wanted) {
    return ends_with_name(without_types(function.outer_name()), wanted) ||
           ends_with_name(unescaped(without_types(function.outer_name())), wanted) ||
           short_name(function.outer_name()) == wanted;
  }

  // The package at raft/v3 is called raft.
  static std::string short_name(std::string_view name) {
    std::string whole = without_types(name);
    if (const std::size_t slash = whole.rfind('/'), dot = whole.find('.', slash);
        dot != whole.npos && whole[slash + 1] == 'v' && dot > slash + 2 &&
        whole.find_first_not_of("0123456789", slash + 2) == dot)
      whole.erase(slash, dot - slash);
    return unescaped(whole.substr(whole.rfind('/') + 1));
  }

  bool is_in_module(std::string_view path) const {
    return !table_.main_module().empty() && path.starts_with(table_.main_module());
  }

  // After -trimpath, only a host name tells other packages from the standard ones.
  bool is_standard(std::string_view file) const {
    if (!standard_folder_.empty()) return file.starts_with(standard_folder_);
    return file.find('.') > file.find('/') && !is_in_module(file) &&
           !file.starts_with("command-line-arguments/");
  }

  // Neither assembly, nor a wrapper, nor of the runtime.
  bool is_ordinary(const Function& function) const {
    const std::string_view file = table_.file_of(function), package = function.package();
    const bool is_of_runtime = package.starts_with("runtime") || package.starts_with("internal/") ||
                               package.starts_with("sync") || package == "syscall" ||
                               package == "reflect";
    return file.ends_with(".go") && !is_of_runtime && !is_standard(file) &&
           file.find("_cgo_") == file.npos;
  }

  bool is_own(const Function& function) const {
    const std::string_view file = table_.file_of(function);
    if (!is_ordinary(function) || file.find(".pb.") != file.npos) return false;
    const std::string package = unescaped(function.package());
    if (!own_.empty()) return has_part_of(package, own_) || has_part_of(file, own_);
    return package == "main" || is_in_module(package) || is_consensus_code(package);
  }

  // Inlined code of the standard library, such as a lock, goes by the line that calls it.
  std::vector<GoTable::Line> own_lines(const Function& function) const {
    std::vector<GoTable::Line> lines = table_.lines_of(function);
    std::erase_if(lines, [&](const GoTable::Line& it) {
      return is_standard(it.file) || !it.file.ends_with(".go");
    });
    return lines;
  }

  Site site(std::uint64_t address, const GoTable::Line& line, const Function& function) const {
    return {offset(address),
            line_name(line.file, line.number) + " in " + short_name(function.outer_name())};
  }

  // False if the function must never sleep.
  bool add_sync_sites(const Function& function, const auto& is_wanted,
                      std::vector<Site>& sites) const {
    const auto found = sync_sites(image_, table_, function);
    if (!found || found->empty()) return found.has_value();
    const std::vector<GoTable::Line> lines = own_lines(function);
    for (const SyncSite& it : *found)
      if (auto line = std::ranges::upper_bound(lines, it.cause, {}, &GoTable::Line::begin);
          line != lines.begin() && is_wanted(*std::prev(line)))
        sites.push_back(site(it.address, *std::prev(line), function));
    return true;
  }

  // Not at the entry, where the stack has not been checked yet.
  void add_line_sites(const Function& function, const auto& is_wanted,
                      std::vector<Site>& sites) const {
    for (const GoTable::Line& line : own_lines(function))
      if (line.begin != function.begin && is_wanted(line))
        sites.push_back(site(line.begin, line, function));
  }

  const ElfImage image_;
  const GoTable table_;
  const OwnCode own_;
  std::string_view standard_folder_{};
};

}  // namespace

std::unique_ptr<Program> read_go_program(ElfImage image, const OwnCode& own) {
  return std::make_unique<GoProgram>(std::move(image), own);
}

}  // namespace clew::sim
