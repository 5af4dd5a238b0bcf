#include "harness/node/container/image_programs.h"

#include <algorithm>
#include <vector>

namespace clew {
namespace {

std::vector<Container>& images_of_programs() {
  static std::vector<Container> all;
  return all;
}

const Container* image_named_in(const std::string& text) {
  for (const Container& image : images_of_programs())
    if (text.find(image.files) != std::string::npos) return &image;
  return nullptr;
}

}  // namespace

void add_image_of_programs(const Container& container) {
  if (!is_in_image(container.files)) images_of_programs().push_back(container);
}

bool is_in_image(const std::string& path) { return image_named_in(path) != nullptr; }

Command in_its_image(Command command) {
  const auto word = std::ranges::find_if(command.argv, is_in_image);
  if (command.container || word == command.argv.end()) return command;
  const Container& image = command.container.emplace(*image_named_in(*word));
  // An image need not have env(1).
  while (command.argv.front() == "/usr/bin/env") {
    const auto rest = std::find_if(
        command.argv.begin() + 1, command.argv.end(),
        [](const auto& it) { return it.starts_with('/') || it.find('=') == std::string::npos; });
    command.env.insert(command.env.end(), command.argv.begin() + 1, rest);
    command.argv.erase(command.argv.begin(), rest);
  }
  for (auto* texts : {&command.argv, &command.env})
    for (std::string& text : *texts)
      for (std::size_t at = 0; (at = text.find(image.files, at)) != std::string::npos;)
        text.erase(at, image.files.size());
  return command;
}

}  // namespace clew
