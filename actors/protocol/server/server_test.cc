// Rules of the server's start, in virtual time.
#include <memory>

#include <gtest/gtest.h>

#include "actors/protocol/handle/raft_fixture.h"

namespace troupe {
namespace {

using server_test = virtual_raft_test;

// The machine loads its snapshot while the server waits for the log, and may fail first.
TEST_F(server_test, a_failure_before_its_start_stays_on_the_board) {
  start(1, members_of({1}));
  const auto board = std::const_pointer_cast<observed>(nodes_[0].board());
  ASSERT_EQ(board->get().life, node_life::starting);
  board->fail(raft_errc::storage_failed, "the machine's disk is gone");
  run();
  EXPECT_EQ(board->get().life, node_life::failed);
}

}  // namespace
}  // namespace troupe
