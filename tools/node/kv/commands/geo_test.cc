#include <gtest/gtest.h>

#include "tools/node/kv/engine/registry.h"
#include "tools/node/kv/testing/any_machine.h"

namespace troupe::kv {
namespace {

class places : public machine_test {
 protected:
  places() {
    say({"geoadd", "g", "13.361389", "38.115556", "Palermo", "15.087269", "37.502669", "Catania"});
  }
};

// The numbers are those of Redis.
TEST_P(places, have_the_same_bits_on_every_machine) {
  EXPECT_EQ(ask({"zscore", "g", "Palermo"}), ",3479099956230698\r\n");
  EXPECT_EQ(ask({"geopos", "g", "Palermo", "none"}),
            "&2\r\n&2\r\n,13.36138933897018433\r\n,38.11555639549629859\r\n*-1\r\n");
  EXPECT_EQ(ask({"geohash", "g", "Palermo"}), "*1\r\n$11\r\nsqc8b49rny0\r\n");
  EXPECT_EQ(ask({"geodist", "g", "Palermo", "Catania"}), "$11\r\n166274.1516\r\n");
  say({"georadius", "g", "15", "37", "200", "km", "storedist", "d"});
  EXPECT_EQ(ask({"zmscore", "d", "Catania", "Palermo"}),
            "&2\r\n,56.441257870158204\r\n,190.44242984775784\r\n");
}

TEST_P(places, are_found_across_the_date_line) {
  say({"geoadd", "g", "179.99", "0", "west", "-179.99", "0", "east"});
  EXPECT_EQ(ask({"geosearch", "g", "frommember", "west", "bybox", "5", "1", "km", "desc"}),
            "*2\r\n$4\r\neast\r\n$4\r\nwest\r\n");
}

TEST_P(places, may_have_any_score) {
  say({"zadd", "g", "inf", "a", "-1e300", "b", "-1", "c", "9e18", "d"});
  EXPECT_EQ(ask({"geodist", "g", "a", "b"}), "$6\r\n0.0000\r\n");
  for (const char* member : {"a", "c", "d"})
    EXPECT_EQ(ask({"georadiusbymember_ro", "g", member, "inf", "km"}).substr(0, 4), "*2\r\n");
}

TEST_P(places, are_searched_within_the_budget) {
  for (int i = 0; i < 2000; ++i) say({"geoadd", "g", "1", "1", std::to_string(i)});
  m.set_limits({.command_budget = node_limits::min_budget});
  EXPECT_EQ(error_in(say({"georadius", "g", "1.1", "1", "20", "km", "store", "d"})),
            errc::over_budget);
  EXPECT_EQ(ask({"georadius_ro", "g", "1.1", "1", "11", "km"}), "*0\r\n");
}

INSTANTIATE_TEST_SUITE_P(on, places, both_kinds, name_of_kind);

TEST(geo_keys, are_behind_both_options_and_not_behind_a_member_like_them) {
  const std::string_view command[] = {"georadiusbymember", "g", "store", "1", "km", "STORE", "a",
                                      "STOREDIST",         "b"};
  std::vector<size_t> keys;
  each_key(*find_command(command[0]), command, [&](size_t at, key_use) {
    keys.push_back(at);
    return true;
  });
  EXPECT_EQ(keys, (std::vector<size_t>{1, 6, 8}));
}

}  // namespace
}  // namespace troupe::kv
