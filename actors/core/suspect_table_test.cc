#include "actors/core/suspect_table.h"

#include <gtest/gtest.h>

namespace troupe::core {
namespace {

class suspect_table_test : public testing::Test {
 protected:
  using state = suspect::state;
  using action = suspect_table::verdict::action;

  void hear(uint64_t node, state is) { table_.hear({node_id(node), 7, request_id(1), is}, now_); }
  action verdict(uint64_t request = 1, uint64_t fingerprint = 7) {
    return table_.judge(fingerprint, request_id(request), now_).what;
  }

  suspect_table table_;
  instant now_;
};

TEST_F(suspect_table_test, a_slow_request_holds_back_its_repetition_and_then_all_equal_ones) {
  hear(1, state::slow);
  EXPECT_EQ(verdict(), action::wait);
  EXPECT_EQ(verdict(2), action::run);
  hear(1, state::slow);
  EXPECT_EQ(verdict(2), action::wait);
  hear(1, state::returned);
  EXPECT_EQ(verdict(), action::run);
}

TEST_F(suspect_table_test, a_harmful_request_is_refused_from_anyone_for_a_minute) {
  hear(1, state::harmful);
  hear(1, state::interrupted);
  EXPECT_EQ(verdict(2), action::refuse);
  EXPECT_EQ(verdict(1, 9), action::run);
  now_ += std::chrono::minutes(1);
  EXPECT_EQ(verdict(), action::run);
}

TEST_F(suspect_table_test, a_request_that_ran_when_two_nodes_ended_gets_no_third) {
  hear(1, state::interrupted);
  hear(1, state::interrupted);
  EXPECT_EQ(verdict(), action::run);
  hear(2, state::slow);
  now_ += std::chrono::seconds(5);
  EXPECT_EQ(verdict(), action::doubt);
}

TEST_F(suspect_table_test, two_kills_of_one_node_are_no_proof_either) {
  hear(1, state::interrupted_twice);
  EXPECT_EQ(verdict(), action::doubt);
}

TEST_F(suspect_table_test, a_success_at_another_node_refutes_kills_but_no_crash) {
  const suspect success{.at = node_id(3), .fingerprint = 7, .has_succeeded = true};
  hear(1, state::interrupted_twice);
  table_.hear(success, now_);
  EXPECT_EQ(verdict(), action::run);
  hear(1, state::harmful);
  table_.hear(success, now_);
  EXPECT_EQ(verdict(), action::refuse);
}

TEST_F(suspect_table_test, a_node_that_ends_in_slow_work_that_has_succeeded_there_is_no_evidence) {
  table_.hear({.at = node_id(1), .fingerprint = 7, .is = state::slow, .has_succeeded = true}, now_);
  now_ += std::chrono::seconds(5);
  hear(2, state::interrupted);
  EXPECT_EQ(verdict(), action::run);
}

TEST_F(suspect_table_test, a_request_that_has_returned_since_was_there_by_chance) {
  hear(1, state::interrupted);
  EXPECT_TRUE(table_.acquit(7, now_));
  hear(2, state::interrupted);
  EXPECT_EQ(verdict(), action::run);
}

}  // namespace
}  // namespace troupe::core
