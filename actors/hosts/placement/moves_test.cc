#include <gtest/gtest.h>

#include "actors/hosts/placement/move_queue.h"
#include "actors/hosts/placement/move_steps.h"
#include "actors/protocol/messages/membership_proto.h"

namespace troupe::planning {
namespace {

using namespace std::chrono_literals;

TEST(moves_test, a_group_that_always_fails_does_not_keep_the_others_from_their_target) {
  const std::vector<replica_move> moves{{"a", node_id(1), node_id(2)},
                                        {"b", node_id(1), node_id(2)}};
  move_queue queue;
  const auto next_at = [&](duration time) {
    return queue.begin_next(instant(time)).value_or(replica_move()).group;
  };
  queue.set_waiting(moves);
  ASSERT_EQ(next_at(0s), "a");
  EXPECT_EQ(next_at(0s), "");
  queue.finish("a", absl::FailedPreconditionError("never"), instant());
  queue.set_waiting(moves);
  EXPECT_EQ(next_at(0s), "");
  EXPECT_EQ(next_at(1s), "b");
  EXPECT_EQ(queue.stall_timeout("a"), 2 * queue.stall_timeout("b"));
}

TEST(moves_test, a_move_may_take_any_time_but_fails_without_progress) {
  host_survey found;
  auto& leader = *found.replies[node_id(1)].add_replicas();
  auto& target = *found.replies[node_id(2)].add_replicas();
  leader.set_leader(1);
  leader.set_committed(100);
  *leader.mutable_members() = to_proto(core::membership::of_majority({{node_id(1), "a"}}));
  instant now;
  move_steps steps({"g", {}, node_id(2), move_reason::grow, {node_id(1)}}, 15s, now);
  const auto ends = [&] {
    return std::holds_alternative<absl::Status>(steps.next(found, now += 10s));
  };
  for (uint64_t bytes = 1; bytes <= 10; ++bytes) {
    target.set_snapshot_bytes(bytes);
    ASSERT_FALSE(ends());
  }
  target.set_applied(100);
  ASSERT_FALSE(ends() || ends());
  leader.set_committed(200);
  target.set_applied(200);
  EXPECT_TRUE(ends()) << "it keeps up, and is not promoted";
}

}  // namespace
}  // namespace troupe::planning
