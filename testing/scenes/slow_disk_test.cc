// Disks that are slow to write: a cluster serves as fast as a quorum of its disks allows, and a
// leader gives way only to a node that is better off.
#include <gtest/gtest.h>

#include "actors/core/quorum_text.h"
#include "testing/scenes/members_scene.h"

namespace troupe::sim {
namespace {

// About this long for each write.
void slow_down(stage& s, node_id id, duration d) { s.nodes().slow_disk(id, d * 3 / 4, d * 5 / 4); }

// Whether a client that writes to whoever leads, each time for `patience`, succeeds.
bool serves_within(stage& s, duration limit, duration patience) {
  const auto end = s.now() + limit;
  while (s.now() < end) {
    const auto to = s.await_leader(end - s.now());
    if (to && s.write(to, patience).code == raft_errc::none) return true;
    s.run_for(10ms);
  }
  return false;
}

void expect_writes(stage& s, size_t count, duration each) {
  for (size_t i = 0; i < count; ++i) {
    const auto begun = s.now();
    const auto to = s.leader();
    ASSERT_TRUE(to);
    ASSERT_EQ(s.write(to, each).code, raft_errc::none)
        << "write " << i << " after " << (s.now() - begun) / 1ms << " ms";
  }
}

TEST(slow_disk_test, who_leads_alone_answers_late_however_slow_its_disk_is) {
  for (const auto d : {100ms, 600ms, 5000ms}) {
    stage s(present(1, 1));
    const auto leader = s.await_leader();
    slow_down(s, leader, d);
    const auto term = s.term_of(leader);
    expect_writes(s, 5, 3 * d);
    EXPECT_EQ(s.term_of(leader), term);
    EXPECT_EQ(s.broken(), "");
  }
}

TEST(slow_disk_test, equally_slow_disks_change_no_leader) {
  for (const auto d : {100ms, 600ms, 5000ms}) {
    stage s(present(3, 3));
    const auto leader = s.await_leader();
    s.run_for(100ms);
    for (const auto id : s.nodes().ids()) slow_down(s, id, d);
    const auto term = s.term_of(leader);
    expect_writes(s, 10, 5 * d);
    EXPECT_EQ(s.leader(), leader);
    EXPECT_EQ(s.term_of(leader), term);
    EXPECT_EQ(s.broken(), "");
  }
}

// Any disks, from the first election on.
TEST(slow_disk_test, a_cluster_serves_when_a_quorum_of_disks_makes_any_progress) {
  for (const auto d : {50ms, 200ms, 600ms, 3000ms})
    for (unsigned which = 1; which < 8; ++which)
      for (uint64_t seed = 1; seed <= 5; ++seed) {
        stage s(present(3, 3), seed);
        for (const auto id : s.nodes().ids())
          if (which >> (id.value - 1) & 1) slow_down(s, id, d);
        const auto where = std::to_string(d / 1ms) + " ms at nodes " + std::to_string(which) +
                           " (bits), seed " + std::to_string(seed);
        EXPECT_TRUE(serves_within(s, 5s + 15 * d, 1s + 5 * d)) << where;
        if (const auto leader = s.leader()) s.nodes().kill(leader);
        EXPECT_TRUE(serves_within(s, 5s + 15 * d, 1s + 5 * d)) << "without a leader, " << where;
        EXPECT_EQ(s.broken(), "") << where;
      }
}

// One vote elects, but both disks have to save the leader's vote before it can write.
TEST(slow_disk_test, a_leader_waits_for_a_disk_that_was_not_needed_for_its_election) {
  auto o = present(2, 2);
  o.quorum = *core::parse_quorum("read 1 write 2 of (1,2)");
  stage s(o);
  slow_down(s, node_id(2), 3000ms);
  // Each leadership waits twice as long as the last. The seventh or the eighth is long enough.
  EXPECT_TRUE(serves_within(s, 120s, 20s));
  EXPECT_EQ(s.broken(), "");
}

TEST(slow_disk_test, who_has_the_only_slow_disk_makes_way_and_holds_up_nobody) {
  for (const auto d : {600ms, 5000ms}) {
    stage s(present(3, 3));
    const auto old = s.await_leader();
    slow_down(s, old, d);
    const auto write = s.begin_write(old);
    ASSERT_TRUE(s.run_until([&] { return s.leader() && s.leader() != old; }, 10s));
    expect_writes(s, 10, 50ms);
    EXPECT_EQ(s.broken(), "");
  }
}

// An answer takes up to 600 ms, and nobody has set the timeouts for that.
TEST(slow_disk_test, a_cluster_serves_over_links_of_any_length) {
  for (const auto one_way : {30ms, 100ms, 300ms})
    for (uint64_t seed = 1; seed <= 20; ++seed) {
      stage s(present(3, 3), seed);
      for (const auto from : s.nodes().ids())
        for (const auto to : s.nodes().ids()) s.net().set_line(from, to, {0, one_way});
      const auto where = std::to_string(one_way / 1ms) + " ms, seed " + std::to_string(seed);
      EXPECT_TRUE(serves_within(s, 5s + 20 * one_way, 1s + 5 * one_way)) << where;
      if (const auto leader = s.leader()) s.nodes().kill(leader);
      EXPECT_TRUE(serves_within(s, 5s + 20 * one_way, 1s + 5 * one_way))
          << "without a leader, " << where;
      EXPECT_EQ(s.broken(), "") << where;
    }
}

}  // namespace
}  // namespace troupe::sim
