#include <fstream>
#include <iterator>

#include <gtest/gtest.h>

#include "tools/node/gateway/commands/translate.h"

namespace troupe::redis {
namespace {

TEST(registry, the_manual_names_each_command) {
  std::ifstream file("tools/docs/redis/command-list.md");
  const std::string manual(std::istreambuf_iterator<char>(file), {});
  for (const kv::command& r : kv::all_commands()) {
    if (r.is_subcommand()) continue;
    std::string name(r.name);
    for (char& c : name)
      if (c >= 'a' && c <= 'z') c = static_cast<char>(c - 'a' + 'A');
    const bool named = manual.find('`' + name + '`') != std::string::npos ||
                       manual.find('`' + name + ' ') != std::string::npos;
    EXPECT_TRUE(named) << name;
  }
}

TEST(registry, a_subcommand_is_no_command_by_itself) {
  EXPECT_EQ(kv::find_command("client|id"), nullptr);
  EXPECT_EQ(kv::find_command("ID", "client")->name, "client|id");
}

}  // namespace
}  // namespace troupe::redis
