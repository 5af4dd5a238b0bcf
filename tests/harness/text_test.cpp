#include "harness/util/text.h"

#include <gtest/gtest.h>

#include "harness/util/digits.h"

namespace clew {
namespace {

TEST(TextHelpers, SplitAndJoinKeepEmptyParts) {
  const std::vector<std::string> parts{"", "a", "", "b", ""};
  EXPECT_EQ(split_by("..a....b..", ".."), parts);
  EXPECT_EQ(join(parts, ".."), "..a....b..");
  EXPECT_EQ(split_by("", ","), std::vector<std::string>{""});
}

TEST(TextHelpers, ReplacedTextIsNotSearchedAgain) {
  EXPECT_EQ(replace_all("5% %", "%", "%25"), "5%25 %25");
}

TEST(TextHelpers, BytesOutsideAscii) {
  EXPECT_EQ(ascii_lower("AZ[\xc3\x84"), "az[\xc3\x84");
  EXPECT_EQ(to_hex(std::string_view("\0\xfe", 2)), "00fe");
  EXPECT_EQ(percent_encoded("a~/ \xfe"), "a~%2F%20%FE");
}

TEST(TextHelpers, DigitsEndAtAnyOtherByteAtTheEndOfTheTextOrAfterEighteen) {
  const std::string digits = "90817263549081726354";
  for (std::size_t count = 0; count <= digits.size(); ++count)
    for (int next = 0; next < 256; ++next) {
      const std::string text = digits.substr(0, count) + static_cast<char>(next) + digits;
      const std::size_t end = next >= '0' && next <= '9' ? count : text.size();
      const std::size_t taken = std::min<std::size_t>(count, 18);
      std::int64_t number = -1;
      ASSERT_EQ(read_digits(text.data(), text.data() + end, number), text.data() + taken) << text;
      ASSERT_EQ(number, std::stoll("0" + digits.substr(0, taken))) << text;
    }
}

}  // namespace
}  // namespace clew
