#pragma once

#include <string>
#include <utility>
#include <vector>

#include "harness/systems/described/description.h"
#include "harness/systems/described/toml_section.h"

namespace clew {

// Parts of a description that are about requests and their answers. Each throws UsageError with the
// line; `variables` are those that a text there may have.

// "/value"
std::string pointer_in(const TomlSection& section, const toml::node& node, const std::string& key);
// The same, or "" where there is no such key.
std::string optional_pointer_in(const TomlSection& section, const std::string& key);
// The same, or { regex = '...' }.
ResponsePlace place_in(const TomlSection& section, const toml::node& node, const std::string& key);
ResponsePlace optional_place_in(const TomlSection& section, const std::string& key);
bool is_regex(const toml::node& node);
// What an answer is known by: 404, { status = 200, text = "no leader" }, or a list of such. Of
// `redis`: 0, "READONLY", "nil".
std::vector<AnswerRule> rules_in(const TomlSection& section, const std::string& key, bool redis);
// The words of a command, ["GET", "{key}"]; none where there is no such key.
std::vector<Template> words_in(const TomlSection& section, const std::string& key,
                               const std::vector<std::string>& variables);
// The keys `request`, "PUT /kv/{key}", with `headers` and `body`; or `redis`, ["GET", "{key}"].
RequestTemplate request_in(const TomlSection& section, const std::vector<std::string>& variables);
std::vector<std::pair<std::string, Template>> headers_in(const TomlSection& section,
                                                         const std::vector<std::string>& variables);
// The table [client.read] and its like. `headers` are those of all verbs.
DescribedVerb verb_in(const TomlSection& section, const std::string& verb,
                      const std::vector<std::string>& options,
                      const std::vector<std::pair<std::string, Template>>& headers);
// What the table of a range operation or a transaction lacks before a workload can use it, as TOML;
// "" if nothing. Such a table is no error: files may have had these names for other purposes.
std::string missing_part(const std::string& name, const DescribedVerb& verb,
                         const std::vector<std::string>& options);

}  // namespace clew
