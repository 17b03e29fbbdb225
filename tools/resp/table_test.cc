#include "tools/resp/table.h"

#include <fstream>
#include <iterator>

#include <gtest/gtest.h>

namespace troupe::resp {
namespace {

TEST(table, the_manual_names_each_command) {
  std::ifstream file("tools/docs/commands.md");
  const std::string manual(std::istreambuf_iterator<char>(file), {});
  for (const row* r : all_rows()) {
    std::string name(r->is.name);
    for (char& c : name)
      if (c >= 'a' && c <= 'z') c = static_cast<char>(c - 'a' + 'A');
    const bool named = manual.find('`' + name + '`') != std::string::npos ||
                       manual.find('`' + name + ' ') != std::string::npos;
    EXPECT_TRUE(named) << name;
  }
}

TEST(table, each_command_is_there_once) {
  for (const row* r : all_rows()) EXPECT_EQ(find_row(r->is.name), r) << r->is.name;
  EXPECT_LE(permissions().size(), max_permissions);
}

}  // namespace
}  // namespace troupe::resp
