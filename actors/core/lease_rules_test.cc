#include "actors/core/lease_rules.h"

#include <gtest/gtest.h>

#include "testing/core/samples.h"

namespace troupe::core {
namespace {

// Node 1 leads three nodes after node 2. Its first entry is 6.
class lease_rules_test : public testing::Test {
 protected:
  lease_rules_test() { leader_.on_appended({at(led_by(4), 6), 0}, time_zero); }
  void ack(instant sent) { leader_.on_acked(node_id(2), at(led_by(4), 6), sent, 0, sent); }

  leadership leader_{won(4, 1), majority_of(3), {}, {at(two, 5), 0}, {}, time_zero};
  lease_rules lease_{leader_, usual, 2.0, time_zero};
  const instant later_ = time_zero + ms(10);
};

TEST_F(lease_rules_test, a_read_needs_a_quorum_that_has_answered_since_the_clock_stood_still) {
  EXPECT_FALSE(lease_.allows_read(later_, {}));
  ack(later_);
  EXPECT_TRUE(lease_.allows_read(later_, {}));
  EXPECT_FALSE(lease_.allows_read(later_ + ms(2), later_ + ms(1)));
  EXPECT_FALSE(lease_.allows_read(later_ + usual.lease(), {}));
}

TEST_F(lease_rules_test, no_read_relies_on_the_lease_once_a_successor_was_asked) {
  lease_.on_successor_asked();
  ack(later_);
  EXPECT_FALSE(lease_.allows_read(later_, {}));
}

TEST_F(lease_rules_test,
       it_is_shown_from_the_end_of_the_earlier_one_once_the_first_entry_is_applied) {
  ack(later_);
  EXPECT_FALSE(lease_.on_applied(log_index(5)));
  EXPECT_FALSE(lease_.shown(later_, {}, false));
  EXPECT_TRUE(lease_.on_applied(log_index(6)));
  EXPECT_FALSE(lease_.on_applied(log_index(7))) << "that is no news";
  EXPECT_EQ(lease_.shown(later_, {}, false).value().from, time_zero + 2 * usual.lease());
  EXPECT_FALSE(lease_.shown(later_, {}, /*is_transferring=*/true));
  EXPECT_FALSE(lease_.shown(later_ + ms(2), later_ + ms(1), false));
}

TEST_F(lease_rules_test, a_sole_member_waits_only_for_the_lease_of_another_node) {
  for (const leader_id before : {one, two}) {
    const leadership sole{won(4, 1), majority_of(1), {}, {at(before, 5), 0}, {}, time_zero};
    lease_rules lease(sole, usual, 1.0, time_zero);
    lease.on_applied(log_index(6));
    EXPECT_EQ(lease.shown(later_, {}, false).value().from == time_zero, before == one);
  }
}

}  // namespace
}  // namespace troupe::core
