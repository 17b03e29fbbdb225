// A file of settings means the same however people save it, and a wrong line is named.
#include "tools/flags/settings_file.h"

#include <cstdlib>
#include <fstream>

#include <gtest/gtest.h>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"

namespace troupe::tools {
namespace {

// "NAME=VALUE;" for each setting, or the error.
std::string read(const std::string& bytes) {
  const auto settings = parse_settings(bytes);
  if (!settings.ok()) return std::string(settings.status().message());
  std::string all;
  for (const auto& s : *settings) absl::StrAppend(&all, s.name, "=", s.value, ";");
  return all;
}

std::string as_utf16(const std::string& ascii, bool little) {
  std::string bytes = little ? "\xff\xfe" : "\xfe\xff";
  for (const char c : ascii) bytes += little ? std::string{c, '\0'} : std::string{'\0', c};
  return bytes;
}

TEST(settings_file_test, a_file_means_the_same_however_it_was_saved) {
  const std::string plain = "# first\nid = 2\n\ndata_dir = /a b\n";
  const std::string meant = "id=2;data_dir=/a b;";
  EXPECT_EQ(read(plain), meant);
  EXPECT_EQ(read("\xef\xbb\xbf" + plain), meant) << "a byte-order mark";
  EXPECT_EQ(read(as_utf16(plain, true)), meant);
  EXPECT_EQ(read(as_utf16(plain, false)), meant);
  for (const bool little : {true, false})
    EXPECT_EQ(read(as_utf16(plain, little).substr(2)),
              "has a zero byte; save it as plain text in UTF-8");
  EXPECT_EQ(read(absl::StrReplaceAll(plain, {{"\n", "\r\n"}})), meant);
  EXPECT_EQ(read(absl::StrReplaceAll(plain, {{"\n", "\r"}})), meant);
  EXPECT_EQ(read(absl::StrReplaceAll(plain, {{"\n", " \t\n"}})), meant);
  EXPECT_EQ(read("ID=2\nData_Dir=/a b"), meant) << "letter case, no spaces, no last line end";
  EXPECT_EQ(read("id = '2'\ndata_dir = \"/a b\" # why\n"), meant);
  EXPECT_EQ(read("id = 2 # the second\ndata_dir = /a b\n; more\n"), meant);
  EXPECT_EQ(read("\u00a0id\u00a0=\u00a02\ndata_dir = /a b"), meant) << "copied from a page";
}

TEST(settings_file_test, a_value_is_taken_as_it_is) {
  EXPECT_EQ(read("a = x#y\nb = \" # \"\nc =\nd = k=v\ne = Größe"), "a=x#y;b= # ;c=;d=k=v;e=Größe;");
}

TEST(settings_file_test, a_wrong_line_is_named_with_its_number) {
  EXPECT_EQ(read("id = 1\r\n\r\njoin\r\n"), "line 3: is not 'name = value'");
  EXPECT_EQ(read("= 1"), "line 1: is not 'name = value'");
  EXPECT_EQ(read("id = 1\nID = 2"), "line 2: id is in line 1 already");
  EXPECT_EQ(read("\nusers = \"/a"), "line 2: a quote has no end");
  EXPECT_EQ(read("users = '/a' b"), "line 1: something follows the quoted value");
  EXPECT_EQ(read("# Gr\xf6\xdf\x65\nusers = Gr\xf6\xdf\x65"),
            "line 2: is not UTF-8: save the file as that");
}

TEST(settings_file_test, a_file_beyond_the_limit_is_refused_at_once) {
  EXPECT_EQ(read(std::string(max_settings_bytes + 1, '\n')), "has more than 1 MiB");
  EXPECT_EQ(read_settings("/dev/zero").status().message(), "/dev/zero: is not a file");
  EXPECT_EQ(read_settings("/nowhere").status().message(), "/nowhere: No such file or directory");
}

}  // namespace
}  // namespace troupe::tools
