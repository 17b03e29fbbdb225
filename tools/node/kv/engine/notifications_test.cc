// What the comparison with a real Redis cannot see: keys that have expired and are still stored.
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "tools/node/kv/testing/any_machine.h"

namespace troupe::kv {
namespace {

class an_expired_key : public machine_test {
 protected:
  using texts = std::vector<std::string>;

  // Leaves k behind more keys than one batch removes.
  void expire_k() {
    m.command({"flushall"});
    for (int i = 0; i < 1000; ++i) say({"set", std::to_string(i), "v", "px", "1"});
    say({"set", "k", "v", "px", "2"});
    say({"set", "other", "v"});
    m.listen();
    m.set_time(m.data().time().value + 10);
    m.events();
    ASSERT_EQ(m.data().size(), 2U);
  }
  texts events_until_removed() {
    m.set_time(m.data().time().value + 10);
    return m.events();
  }
};

TEST_P(an_expired_key, is_announced_once_and_before_the_command_that_replaces_it) {
  const std::pair<texts, texts> cases[] = {
      {{"incr", "k"}, {"expired k", "incrby k"}},
      {{"mset", "k", "1", "k", "2"}, {"expired k", "set k"}},
      {{"rpush", "k", "a"}, {"expired k", "rpush k"}},
      {{"setbit", "k", "1", "1"}, {"expired k", "setbit k"}},
      {{"copy", "other", "k"}, {"expired k", "copy_to k"}},
      {{"rename", "other", "k"}, {"expired k", "rename_from other", "rename_to k"}},
      {{"sunionstore", "k", "none"}, {"expired k"}},
      {{"del", "k"}, {"expired k"}},
      {{"persist", "k"}, {"expired k"}},
  };
  for (const auto& [command, events] : cases)
    for (const bool alone : {true, false}) {
      expire_k();
      if (alone)
        m.command(command);
      else
        m.transaction({command});
      EXPECT_EQ(events_until_removed(), events) << command[0];
    }
}

TEST_P(an_expired_key, is_not_announced_as_evicted) {
  expire_k();
  m.set_limits({.maxmemory = m.data().used() - 1, .policy = eviction::volatile_ttl});
  say({"set", "other", "v"});
  EXPECT_EQ(events_until_removed(), (texts{"expired k", "set other"}));
}

INSTANTIATE_TEST_SUITE_P(on, an_expired_key, both_kinds, name_of_kind);

}  // namespace
}  // namespace troupe::kv
