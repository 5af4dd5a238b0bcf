// What clew relies on in the libraries that write its text.

#include <gtest/gtest.h>

#include "harness/cli/options/toml_text.h"
#include "harness/io/json_fields.h"
#include "harness/io/toml_file.h"

namespace clew {
namespace {

TEST(TomlString, EachCharacterComesBackFromOneLine) {
  for (const std::string beside : {"", "é", "'\"\\"})
    for (int code = 0; code < 0x80; ++code) {
      const std::string text = beside + static_cast<char>(code) + beside,
                        quoted = toml_string(text);
      EXPECT_EQ(quoted.find('\n'), std::string::npos) << quoted;
      EXPECT_EQ(toml::parse("a = " + quoted)["a"].value_or(std::string()), text) << quoted;
    }
  EXPECT_EQ(toml_string("né → 2"), "\"né → 2\"");
  EXPECT_NO_THROW((void)toml::parse("a = " + toml_string("no \xff UTF-8 \xc3")));
}

struct MappedRecord {
  std::uint64_t seed = 0;
  std::optional<std::string> note{};
  std::vector<std::map<std::string, Nanos>> times{};
};

void fields(JsonFields& json, MappedRecord& it) {
  json("seed", it.seed).nullable("note", it.note)("times", it.times);
}

std::string misfit_in(const std::string& text) try {
  MappedRecord record;
  JsonFields::decode(parse_json(text), record);
  return JsonFields::line(record);
} catch (const UsageError& error) { return error.what(); }

TEST(JsonFields, ReadsWhatItWritesAndNamesWhatDoesNotFit) {
  const std::string text =
      R"({"seed":18446744073709551615,"note":null,"times":[{},{"a":1,"b":null}]})";
  EXPECT_EQ(misfit_in(text), text + "\n");
  EXPECT_EQ(misfit_in(R"({"times":[]})"), "'seed' is missing");
  EXPECT_EQ(misfit_in(R"({"seed":-1})"), "'seed' is not an integer that fits");
  EXPECT_EQ(misfit_in(R"({"seed":1,"times":[{},{"a":"x"}]})"),
            "'times[1].a' is not integer nanoseconds or null");
  EXPECT_EQ(misfit_in("[]"), "the document is not an object");
}

}  // namespace
}  // namespace clew
