// What only programs read on a node's board.
#include "actors/protocol/handle/small_disk_fixture.h"

namespace troupe {
namespace {

using raft_board_test = small_disk_test;

TEST_F(raft_board_test, the_measurements_follow_writes_checks_and_the_use_of_leases) {
  start_led(2, members_of({1, 2}));
  const auto& leading = leader()->board()->measured();
  const auto& following = nodes_[nodes_[0].is_leader() ? 1 : 0].board()->measured();
  const reply written = got(leader()->write("add"));
  EXPECT_EQ(leading.applied.load(), written.index);
  EXPECT_NE(following.follower_write.load(), duration::max());

  const instant started = leading.checked;
  run_until([] { return false; }, std::chrono::seconds(1));
  got(leader()->order(check_states{}));
  EXPECT_TRUE(run_until([&] { return leading.checked.load() > started; }));

  EXPECT_FALSE(leading.lease_wanted);
  leader()->while_leading([](const leader_lease&) {}, [](const leader_lease&) {});
  EXPECT_TRUE(leading.lease_wanted);
}

TEST_F(raft_board_test, a_full_disk_shows_until_there_is_space) {
  raft& node = start_on_small_disk(options_of(node_id(1), network_));
  const auto board = node.board();
  const auto& measured = board->measured();
  EXPECT_FALSE(board->disk_full());

  files.set_capacity(files.used());
  for (int i = 0; i < 1000 && !board->disk_full(); ++i) got(node.write(std::string(50'000, 'x')));
  ASSERT_TRUE(board->disk_full());
  EXPECT_TRUE(run_until([&] { return measured.short_of_space.load(); }));
  EXPECT_EQ(measured.room.load(), byte_count(0));
  EXPECT_GT(measured.spare.load(), 0U);

  files.set_capacity(MiB(1024).value);
  EXPECT_TRUE(run_until([&] { return !board->disk_full() && !measured.short_of_space; }));
  EXPECT_GT(measured.room.load(), byte_count(0));
  EXPECT_EQ(measured.spare.load(), 0U);
}

}  // namespace
}  // namespace troupe
