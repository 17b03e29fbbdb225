// Rules of the status that operators and other nodes get.
#include "actors/protocol/board/status.h"

#include <gtest/gtest.h>

namespace troupe {
namespace {

using namespace std::chrono_literals;

TEST(status_test, a_leader_shows_its_followers_and_what_they_are_sent) {
  metrics m;
  m.role = node_role::leader;
  const instant now{10s};
  m.replication[node_id(2)] = {log_index(7), now, "snapshot", KiB(3), now - 250ms};
  m.sending[node_id(2)] = {5, 9};
  const auto s = status_of(m, now);
  EXPECT_EQ(s.role, "leader");
  ASSERT_EQ(s.replication.size(), 1u);
  const auto& peer = s.replication[0];
  EXPECT_EQ(peer.id, node_id(2));
  EXPECT_EQ(peer.matched, log_index(7));
  EXPECT_EQ(peer.state, "snapshot");
  EXPECT_EQ(peer.in_flight, KiB(3));
  EXPECT_EQ(peer.last_ack_ms, 250u);
  EXPECT_EQ(peer.snapshot, (snapshot_progress{5, 9}));
}

TEST(status_test, a_sync_that_hangs_shows_how_long_it_has_taken) {
  observed board;
  EXPECT_EQ(status_of(board, instant(10s)).disk.syncing, 0s);
  board.measured().sync_began = instant(10s);
  EXPECT_EQ(status_of(board, instant(13s)).disk.syncing, 3s);
}

TEST(status_test, the_log_never_ends_before_what_is_committed) {
  metrics m;
  m.last.index = log_index(3);  // a write quorum of other nodes was faster than this disk
  m.committed = log_index(5);
  EXPECT_EQ(status_of(m, {}).last, log_index(5));
}

TEST(status_test, the_committed_members_are_those_before_a_change_that_is_under_way) {
  metrics m;
  m.members = core::membership::of_majority({{node_id(1), "a"}, {node_id(2), "b"}});
  m.members_at.index = log_index(4);
  m.members_before = core::membership::of_majority({{node_id(1), "a"}});
  m.committed = log_index(3);
  EXPECT_FALSE(status_of(m, {}).membership_committed);
  EXPECT_EQ(status_of(m, {}).committed_members, m.members_before);
  m.committed = log_index(4);
  EXPECT_EQ(status_of(m, {}).committed_members, m.members);
}

}  // namespace
}  // namespace troupe
