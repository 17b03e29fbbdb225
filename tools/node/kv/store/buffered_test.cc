// Commands that add more pages than a buffer keeps in memory.
#include "tools/node/kv/store/buffered.h"

#include <string>
#include <tuple>

#include <gtest/gtest.h>

#include "tools/node/kv/store/collection.h"
#include "tools/node/kv/testing/any_machine.h"

namespace troupe::kv {
namespace {

class spilled_pages : public machine_test {
 protected:
  spilled_pages() {
    for (int i = 0; i < 600; ++i)
      say({"rpush", "list", std::to_string(i) + std::string(10'000, 'x')});
  }
};

TEST_P(spilled_pages, change_neither_the_charges_nor_the_result) {
  const auto copy = [&](buffered_database::spilling how) {
    buffered_database buffer(m.data(), how);
    buffer.begin(UINT64_MAX, UINT64_MAX);
    const std::string roots(roots_of(buffer.read(*buffer.find("list"))));
    const std::string copied = tree::copy(buffer.collections(), roots);
    std::string_view rest = copied;
    tree elements(buffer.collections(), rest);
    elements.erase(5, 100);
    const auto result = std::tuple(std::string(elements.at(200).value), buffer.costs().work(),
                                   buffer.costs().held());
    const uint64_t used = m.data().used();
    buffer.remove_spilled();
    EXPECT_EQ(used > m.data().used(), how == buffered_database::spilling::allowed);
    return result;
  };
  EXPECT_TRUE(copy(buffered_database::spilling::allowed) ==
              copy(buffered_database::spilling::never));
}

TEST_P(spilled_pages, are_removed_when_their_command_fails) {
  m.set_limits({.command_budget = 9 << 20});
  const uint64_t digest = m.digest(), used = m.data().used();
  EXPECT_EQ(m.transaction({{"copy", "list", "one"}, {"copy", "list", "two"}}), over_budget.reply());
  EXPECT_EQ(m.digest(), digest);
  EXPECT_EQ(m.data().used(), used);
}

TEST_P(spilled_pages, are_read_changed_and_flushed_in_their_transaction) {
  m.transaction({{"copy", "list", "copy"}, {"lset", "copy", "7", "new"}, {"del", "list"}});
  EXPECT_EQ(ask({"lindex", "copy", "7"}), "$3\r\nnew\r\n");
  EXPECT_TRUE(ask({"lindex", "copy", "300"}).starts_with("$10003\r\n300x"));
  m.transaction({{"copy", "copy", "other"}, {"flushall"}});
  EXPECT_EQ(m.data().used(), 0U);
}

INSTANTIATE_TEST_SUITE_P(on, spilled_pages, both_kinds, name_of_kind);

}  // namespace
}  // namespace troupe::kv
