// An entity is erased when it has had no write for `erase_after_last_write`.
#include "actors/entities/outcomes_fixture.h"

namespace troupe::entity_detail {
namespace {

// With 0 minutes it never expires.
template <int Minutes>
struct lifetime {
  static constexpr std::chrono::minutes erase_after_last_write{Minutes};
};
template <>
struct lifetime<0> {};

template <int Minutes>
struct visit : lifetime<Minutes> {
  static constexpr const char* log_name = "visit";
  using messages = types<add, get>;
  int64_t clicks = 0;

  int64_t on(const add& m) { return clicks += m.n; }
  int64_t on(const get& /*m*/) const { return clicks; }
  friend auto inspect(auto& f, visit& v) { return TROUPE_FIELDS(f, v.clicks); }
};

class expiry_test : public outcomes_test {
 protected:
  static constexpr uint64_t minute = 60'000;

  expiry_test() {
    leader_ = machine_of_entities<visit<64>>();
    follower_ = machine_on<visit<0>>(disk_);
    members_.cluster = cluster_version::newest;
  }
  void click(const std::string& key) { write(to<visit<0>>(key, add{1})); }
  std::string clicks(const std::string& key) { return read<visit<0>>(key); }
};

TEST_F(expiry_test, an_entity_goes_soon_after_its_time_and_only_a_write_prolongs_that) {
  click("first");
  serve(minute / 2);
  click("read");
  click("written");
  serve(60 * minute);
  click("written");
  serve(4 * minute - 1);
  EXPECT_EQ(clicks("first") + clicks("read"), "01");
  serve(minute + 1);
  EXPECT_EQ(clicks("read") + clicks("written"), "02");
  serve(61 * minute);
  EXPECT_EQ(clicks("written"), "0");
  serve(70 * minute);
  EXPECT_FALSE(leader_->due());
}

TEST_F(expiry_test, a_backlog_goes_in_steps_also_after_a_restart) {
  texts writes;
  for (int i = 0; i < 1000; ++i) writes.push_back(to<visit<0>>(std::to_string(i), add{1}));
  write_all(writes);
  serve(minute);
  ASSERT_TRUE(restart_as(machine_on<visit<64>>(disk_), leader_).ok());
  now_ += 100 * minute;
  write_all({});
  EXPECT_EQ(clicks("0") + clicks("999"), "01");
  serve(10);
  EXPECT_EQ(clicks("999"), "0");
}

TEST_F(expiry_test, a_release_that_adds_the_option_counts_from_then_for_existing_entities) {
  leader_ = machine_of_entities<visit<0>>();
  click("old");
  serve(1000 * minute);
  ASSERT_TRUE(restart<visit<64>>(leader_).ok());
  write_all({});
  serve(63 * minute);
  EXPECT_EQ(clicks("old"), "1");
  serve(2 * minute);
  EXPECT_EQ(clicks("old"), "0");
}

TEST_F(expiry_test, nothing_expires_before_cluster_version_7_or_while_the_shard_is_held) {
  members_.cluster = cluster_version::oldest_peer;
  click("a");
  serve(100 * minute);
  members_.cluster = cluster_version::newest;
  write_all({});
  serve(minute);
  propose({own_request::set_held{1}});
  serve(100 * minute);
  EXPECT_EQ(clicks("a"), "1");
  propose({own_request::set_held{0}});
  serve(10);
  EXPECT_EQ(clicks("a"), "0");
}

}  // namespace
}  // namespace troupe::entity_detail
