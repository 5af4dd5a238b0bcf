#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace clew {

// The systems whose TOML files ship inside clew. One that is compiled in hides one of its name.
std::vector<std::string> shipped_systems();
bool is_shipped(const std::string& system);

// The TOML file of `system`. That of a shipped one is written to the cache first, with its client.
// Throws EnvironmentError.
std::filesystem::path file_of_system(const std::string& system);

// Adds it to the SystemRegistry if it is a file or a shipped system. Throws as above, and
// UsageError.
void load_system(const std::string& system);

}  // namespace clew
