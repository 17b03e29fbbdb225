#include "tools/flags/printable.h"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace troupe::tools {
namespace {

TEST(printable_test, text_stays_as_it_is) {
  const std::string text = "a \"ä\" \\x1b \u00a0…日本 שלום 😀";
  EXPECT_EQ(printable_line(text), text);
}

TEST(printable_test, controls_are_escaped) {
  EXPECT_EQ(printable_line(std::string("\0\t\r\n\x1b[2J", 8)), R"(\x00\x09\x0d\x0a\x1b[2J)");
  EXPECT_EQ(printable_line("\x7f\xc2\x80\xc2\x9b\xc2\x9f"), R"(\u007f\u0080\u009b\u009f)");
  EXPECT_EQ(printable_lines("\na\r\n\nb\a"), "\na\\x0d\n\nb\\x07");
}

TEST(printable_test, what_is_no_utf8_is_escaped_and_hides_nothing_behind_it) {
  EXPECT_EQ(printable_line("\x9b\xff"), R"(\x9b\xff)");
  EXPECT_EQ(printable_line("\xc0\x9b"), R"(\xc0\x9b)");  // an overlong ESC
  EXPECT_EQ(printable_line("\xe2\x1b[ä\xf0\x9f"), R"(\xe2\x1b[ä\xf0\x9f)");
}

TEST(printable_test, json_with_bidirectional_and_other_controls_becomes_ascii_of_the_same_value) {
  const std::string text =
      R"(["\u001b\n\\\u007f\u009b\u061c\u200e\u200f\u2028\u2029\u202a\u202e\u2066\u2069"])";
  const auto raw = nlohmann::json::parse(text).dump();
  EXPECT_NE(raw, text);
  EXPECT_EQ(printable_lines(raw), text);
}

}  // namespace
}  // namespace troupe::tools
