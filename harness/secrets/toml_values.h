#pragma once

#include <cstddef>
#include <string>
#include <vector>

namespace clew {

// Masks the values of a TOML file and leaves the rest as it was written. Printing the parsed file
// would not do: that sorts the keys, and their order has a meaning.

// A string or an integer.
struct TomlValue {
  std::vector<std::string> keys{};  // From the top; lists add none.
  std::string text{};
  std::vector<std::string> earlier{};  // The values before it in its list.
  int line = 0;
  std::size_t begin = 0, end = 0;  // In the file.
};

// In the order of the file, which must be valid TOML.
std::vector<TomlValue> toml_values(const std::string& file);

// The file with the texts of `values`, which are those of toml_values(), and with masked comments.
std::string masked_toml(const std::string& file, const std::vector<TomlValue>& values);

}  // namespace clew
