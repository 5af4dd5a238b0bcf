#include <cstdio>

#include "harness/campaigns/bugs/collection.h"
#include "harness/cli/catalogue.h"
#include "harness/cli/options/manual.h"
#include "harness/cli/subcommand.h"
#include "harness/error.h"
#include "harness/util/text.h"
#include "harness/value.h"

namespace clew {

namespace {

Value to_value(const std::vector<Item>& items) {
  Value::List list;
  for (const Item& item : items) {
    Value::Object object{{"name", item.name},
                         {"summary", item.summary},
                         {"fits", Value::List(item.fits.begin(), item.fits.end())}};
    for (const auto& [name, text] : item.details) object.emplace_back(name, text);
    list.push_back(Value::object(std::move(object)));
  }
  return list;
}

void print(const std::vector<Item>& items, const std::string& indent = "") {
  const std::size_t column = indent.size() + 22;
  for (const Item& item : items) {
    std::string text = two_columns(indent + item.name, item.summary, column);
    if (!item.fits.empty()) text += two_columns(indent + "  fits", join(item.fits, ", "), column);
    for (const auto& [name, detail] : item.details)
      text += two_columns(indent + "  " + name, detail, column);
    std::fputs(text.c_str(), stdout);
  }
}

void print_lines(const std::vector<Item>& items, const std::string& indent = "") {
  for (const Item& item : items)
    std::printf("%s%-18s %s\n", indent.c_str(), item.name.c_str(), item.summary.c_str());
}

// The details of all systems fill several screens.
void print_catalogue(const std::string& what, const std::string& indent = "") {
  if (what != "systems") {
    print(shown_catalogue(what), indent);
    return;
  }
  print_lines(catalogue(what), indent);
  std::printf("\n%sFor workloads, modes and versions: clew list systems NAME\n", indent.c_str());
}

std::vector<Item> one_system(const std::string& name) {
  versions(name);  // Loads a file from any folder, and rejects an unknown name.
  std::vector<Item> items = catalogue("systems");
  std::erase_if(items, [&](const Item& item) { return item.name != name; });
  return items;
}

std::vector<Item> bug_items() {
  std::vector<Item> items;
  for (const PublishedBug& bug : published_bugs())
    items.push_back(
        {.name = bug.name,
         .summary = bug.title,
         .details = {
             {"system", bug.affected.system}, {"cure", bug.cure_text()}, {"link", bug.link}}});
  return items;
}

class ListCommand final : public Subcommand {
 public:
  static constexpr std::string_view name = "list";
  static constexpr std::string_view summary =
      "list the systems, versions, workloads, faults, scenarios, models, checks or published "
      "bugs";
  static constexpr int rank = 9;

  void declare(OptionSet& options) override {
    std::vector<std::string> lists = catalogues();
    lists.insert(lists.end(), {"versions", "bugs", "scenarios"});
    options
        .add("what", &what_, "WHAT",
             "what to list; default: everything but versions, bugs and scenarios")
        .one_of(lists);
    options.add("system", &system_, "SYSTEM",
                "a system whose details (clew list systems NAME) or versions (clew list versions "
                "NAME) to show");
  }

  int run(const Invocation& call) override {
    if (!system_.empty() && what_ != "versions" && what_ != "systems")
      throw UsageError("'" + system_ + "' was not expected; only systems and versions are " +
                       "listed by system: clew list versions " + system_);
    if (what_ == "versions" || what_ == "bugs" || what_ == "scenarios") {
      const std::vector<Item> items = what_ == "bugs"        ? bug_items()
                                      : what_ == "scenarios" ? scenario_items()
                                                             : versions(system_);
      if (call.voice.json) {
        std::printf("%s\n", to_json(to_value(items)).c_str());
      } else {
        print_lines(items);
      }
    } else if (!system_.empty() && call.voice.json) {
      std::printf("%s\n", to_json(to_value(one_system(system_))).c_str());
    } else if (!system_.empty()) {
      print(one_system(system_));
    } else if (call.voice.json) {
      Value::Object all;
      for (const std::string& each : catalogues())
        all.emplace_back(each, to_value(catalogue(each)));
      const Value shown =
          what_.empty() ? Value::object(std::move(all)) : to_value(catalogue(what_));
      std::printf("%s\n", to_json(shown).c_str());
    } else if (!what_.empty()) {
      print_catalogue(what_);
    } else {
      for (const std::string& each : catalogues()) {
        std::printf("%s%s\n", each == catalogues().front() ? "" : "\n", each.c_str());
        print_catalogue(each, "  ");
      }
    }
    return 0;
  }

 private:
  std::string what_{}, system_{};
};

const Register<Subcommand, ListCommand> list_registered;

}  // namespace
}  // namespace clew
