#include "harness/cli/images.h"

#include <algorithm>
#include <cstdio>

#include "harness/error.h"
#include "harness/lab/sandbox.h"
#include "harness/systems/servers.h"

namespace clew {
namespace {

constexpr std::string_view image_fact = "image", before_image_id = " (id ";

}  // namespace

std::vector<const Image*> images_of(const System& system) {
  if (const auto* described = dynamic_cast<const HasImages*>(&system)) return described->images();
  const auto* versions = dynamic_cast<const HasVersions*>(&system);
  return versions == nullptr ? std::vector<const Image*>{} : versions->servers().images();
}

void print_fetches_of(System& system) {
  const Tell print = [](const std::string& text) {
    std::fprintf(stderr, "clew: %s\n", text.c_str());
  };
  if (auto* versions = dynamic_cast<HasVersions*>(&system)) versions->servers().tell(print);
  if (auto* described = dynamic_cast<HasImages*>(&system)) described->tell_of_images(print);
}

void need_cluster_for_images(const TestArguments& test, const System& system) {
  const auto* described = dynamic_cast<const HasImages*>(&system);
  const auto* versions = dynamic_cast<const HasVersions*>(&system);
  if (!(described != nullptr && described->uses_images()) &&
      !(versions != nullptr && versions->servers().uses_images()))
    return;
  if (test.ssh.is_used() || !test.existing.empty())
    throw UsageError(std::string("images are not supported ") +
                     (test.ssh.is_used() ? "over SSH" : "with a cluster that runs already") +
                     "; test them in the lab or the simulator");
  if (!why_no_sandbox().empty())
    throw EnvironmentError("images are not supported without namespaces: " + why_no_sandbox());
}

void add_image_facts(EnvironmentFacts& facts, const System& system) {
  int number = 0;
  for (const Image* image : images_of(system)) {
    const std::string suffix = ++number == 1 ? "" : " " + std::to_string(number);
    facts.emplace_back(
        std::string(image_fact) + suffix,
        image->name + " " + image->digest + std::string(before_image_id) + image->id + ")");
  }
}

std::vector<std::string> images_in(const EnvironmentFacts& facts) {
  std::vector<std::string> images;
  for (const auto& [name, text] : facts)
    if (name.substr(0, name.find(' ')) == image_fact) images.push_back(text);
  return images;
}

// By the id, which a copy in another format may keep.
std::vector<std::string> changed_images(const std::vector<std::string>& recorded,
                                        const System& system) {
  const std::vector<const Image*> images = images_of(system);
  std::vector<std::string> changes;
  for (const std::string& text : recorded) {
    if (std::ranges::any_of(images, [&](const Image* it) { return text.ends_with(it->id + ")"); }))
      continue;
    const std::string both = text.substr(0, text.rfind(before_image_id));
    const std::string name = both.substr(0, both.rfind(' ')),
                      digest = both.substr(both.rfind(' ') + 1);
    const auto same = std::ranges::find(images, name, &Image::name);
    changes.push_back(same == images.end() ? "the image " + both + " is not used"
                                           : "the tag of " + name + " has moved from " + digest +
                                                 " to " + (*same)->digest);
  }
  return changes;
}

}  // namespace clew
