// The functions of C, C++ and Rust, from their debug information. Symbols alone would not tell
// which of them were inlined.
#include <dwarf.h>
#include <elfutils/libdw.h>

#include <filesystem>
#include <map>
#include <set>

#include "harness/sim/code/program.h"

namespace clew::sim {
namespace {

const char* text_attribute(Dwarf_Die& entry, unsigned name) {
  Dwarf_Attribute attribute{};
  return dwarf_formstring(dwarf_attr_integrate(&entry, name, &attribute));
}

// The entry that declares a function, and so stands in its namespace or class.
Dwarf_Off declaration_of(Dwarf_Die entry) {
  constexpr int most_links = 8;
  Dwarf_Attribute link{};
  for (int links = 0; links < most_links; ++links)
    if ((dwarf_attr(&entry, DW_AT_abstract_origin, &link) == nullptr &&
         dwarf_attr(&entry, DW_AT_specification, &link) == nullptr) ||
        dwarf_formref_die(&link, &entry) == nullptr)
      break;
  return dwarf_dieoffset(&entry);
}

// Clang numbers a unit's own file 0, which older releases of dwarf_decl_file() take for none.
std::string source_of(Dwarf_Die& entry) {
  Dwarf_Attribute attribute{};
  Dwarf_Word index = 0;
  Dwarf_Die unit{};
  Dwarf_Files* files = nullptr;
  if (dwarf_formudata(dwarf_attr_integrate(&entry, DW_AT_decl_file, &attribute), &index) != 0 ||
      dwarf_cu_die(attribute.cu, &unit, nullptr, nullptr, nullptr, nullptr, nullptr, nullptr) ==
          nullptr ||
      dwarf_getsrcfiles(&unit, &files, nullptr) != 0)
    return {};
  const char *file = dwarf_filesrc(files, index, nullptr, nullptr),
             *folder = text_attribute(unit, DW_AT_comp_dir);
  if (file == nullptr) return {};
  return *file == '/' || folder == nullptr || *folder != '/' ? file
                                                             : std::string(folder) + "/" + file;
}

class DwarfProgram final : public Program {
 public:
  DwarfProgram(ElfImage image, OwnCode own) : image_(std::move(image)), own_(std::move(own)) {
    if (image_.section(".debug_info").bytes.empty())
      throw UnreadableCode("has no debug information; build it with -g, and do not strip it");
    const std::unique_ptr<Dwarf, int (*)(Dwarf*)> dwarf(
        dwarf_begin_elf(image_.handle(), DWARF_C_READ, nullptr), dwarf_end);
    Dwarf_Die unit{}, split{};
    std::uint8_t type = 0;
    int status = 0;
    for (Dwarf_CU* it = nullptr;
         (status = dwarf_get_units(dwarf.get(), it, &it, nullptr, &type, &unit, &split)) == 0;) {
      if (type == DW_UT_skeleton && split.addr == nullptr)
        throw UnreadableCode(
            "was built with -gsplit-dwarf, and a .dwo file is missing; keep them where the "
            "compiler wrote them");
      read_unit(type == DW_UT_skeleton ? split : unit);
    }
    if (status < 0) throw_damaged(dwarf_errmsg(-1));
  }

  std::vector<CompiledFunction> functions() const override {
    std::vector<CompiledFunction> all;
    for (const auto& [place, function] : functions_)
      if (!function.entries.empty()) all.push_back(function);
    return all;
  }

  std::vector<Site> sites_at(const CodePlace& place) const override {
    std::vector<Site> sites;
    for (const auto& [source, it] : functions_)
      if (!place.function.empty() && ends_with_name(it.name, place.function))
        for (const Offset entry : it.entries)
          sites.push_back({entry, line_name(it.file, it.line) + " in " + it.name});
    return sites;
  }

  std::vector<Site> sites_in_slice(std::uint64_t /*slice*/,
                                   std::uint64_t /*slices*/) const override {
    throw UnreadableCode("is no Go program");
  }
  std::optional<GoRuntime> go_runtime() const override { return std::nullopt; }

 private:
  void read_unit(const Dwarf_Die& unit) {
    std::vector<std::pair<Dwarf_Die, std::string>> open{{unit, ""}};
    std::map<Dwarf_Off, std::string> scopes;
    std::vector<Dwarf_Die> definitions;
    std::set<Dwarf_Off> inlined;
    while (!open.empty()) {
      auto [entry, scope] = std::move(open.back());
      open.pop_back();
      int status = dwarf_child(&entry, &entry);
      for (; status == 0; status = dwarf_siblingof(&entry, &entry)) {
        const int tag = dwarf_tag(&entry);
        if (tag == DW_TAG_subprogram) {
          scopes[dwarf_dieoffset(&entry)] = scope;
          if (dwarf_hasattr(&entry, DW_AT_declaration) == 0) definitions.push_back(entry);
          open.emplace_back(entry, scope);
        } else if (tag == DW_TAG_inlined_subroutine || tag == DW_TAG_lexical_block) {
          if (tag == DW_TAG_inlined_subroutine && inlined.insert(declaration_of(entry)).second)
            definitions.push_back(entry);
          open.emplace_back(entry, scope);
        } else if (tag == DW_TAG_namespace || tag == DW_TAG_structure_type ||
                   tag == DW_TAG_class_type || tag == DW_TAG_enumeration_type) {
          const std::string name = plain_name(entry);
          open.emplace_back(
              entry, name.empty() || name.starts_with("{impl") ? scope : scope + name + "::");
        }
      }
      if (status < 0) throw_damaged(dwarf_errmsg(-1));
    }
    for (Dwarf_Die& entry : definitions) add(entry, scopes[declaration_of(entry)]);
  }

  // Without the arguments of a template, whose instances count as one function.
  static std::string plain_name(Dwarf_Die& entry) {
    const char* text = text_attribute(entry, DW_AT_name);
    const std::string name = text == nullptr ? "" : text;
    return name.starts_with("operator") ? name : name.substr(0, name.find('<'));
  }

  bool is_own(const std::string& file) const {
    static const OwnCode foreign{"/usr/include/", "/include/c++/", "/lib/gcc/", "/rustc/",
                                 "/rustlib/",     "/rust/deps/",   ".pb."};
    if (file.empty() || has_part_of(file, foreign)) return false;
    if (!own_.empty()) return has_part_of(file, own_);
    for (const char* libraries :
         {"cargo/registry/", "cargo/git/", "/deps/", "/_deps/", "/third_party/", "/vendor/"})
      if (const std::size_t at = file.rfind(libraries); at != file.npos)
        return is_consensus_code(file.substr(at));
    return true;
  }

  // An inlined call marks its function, and so does a definition without code, unless it denies
  // that.
  void add(Dwarf_Die& entry, const std::string& scope) {
    const std::string name = plain_name(entry);
    std::string file = source_of(entry);
    int line = 0;
    if (name.empty() || name.starts_with('{') || !is_own(file) ||
        dwarf_decl_line(&entry, &line) != 0 ||
        dwarf_hasattr_integrate(&entry, DW_AT_artificial) != 0)
      return;
    file = std::filesystem::path(file).lexically_normal();
    CompiledFunction& function =
        functions_
            .try_emplace({file, line, name}, CompiledFunction{{file, scope + name, file, line}})
            .first->second;
    Dwarf_Addr begin = 0, base = 0, end = 0;
    if (dwarf_tag(&entry) == DW_TAG_subprogram &&
        (dwarf_entrypc(&entry, &begin) == 0 || dwarf_ranges(&entry, 0, &base, &begin, &end) > 0)) {
      if (const auto offset = image_.offset_of_code(begin)) function.entries.push_back(*offset);
      return;
    }
    Dwarf_Attribute attribute{};
    Dwarf_Word how = DW_INL_inlined;
    dwarf_formudata(dwarf_attr(&entry, DW_AT_inline, &attribute), &how);
    function.is_inlined =
        function.is_inlined || how == DW_INL_inlined || how == DW_INL_declared_inlined;
  }

  const ElfImage image_;
  const OwnCode own_;
  std::map<std::tuple<std::string, int, std::string>, CompiledFunction> functions_{};
};

}  // namespace

std::unique_ptr<Program> read_dwarf_program(ElfImage image, const OwnCode& own) {
  return std::make_unique<DwarfProgram>(std::move(image), own);
}

}  // namespace clew::sim
