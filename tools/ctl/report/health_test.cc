#include "tools/ctl/report/health.h"

#include <gtest/gtest.h>

namespace troupe::tools {
namespace {

class health_test : public testing::Test {
 protected:
  health_test() {
    auto& view = found_.view;
    view.id = view.leader = node_id(1);
    view.members = core::membership::of_majority(
        {{node_id(1), "a:1"}, {node_id(2), "b:2"}, {node_id(3), "c:3"}});
    found_.confirmed = view.applied = log_index(9);
    for (const auto id : view.members.voters()) (found_.answers[id] = view).id = id;
  }
  status& answer(uint64_t id) { return found_.answers.at(node_id(id)); }
  std::string text() const { return health_text(assess(found_)); }

  survey found_;
};

TEST_F(health_test, members_that_answer_but_lack_entries_degrade_the_cluster) {
  EXPECT_EQ(text(), "healthy: node 1 leads, 3 of 3 members are up to date\n");
  answer(2).applied = log_index(8);
  found_.view.replication.push_back({.id = node_id(3), .state = "refuses"});
  EXPECT_EQ(text(),
            "degraded: node 1 leads, 1 of 3 members are up to date\n"
            "node 2 is behind: it has applied up to entry 8 of 9\n"
            "node 3 refuses what the leader sends\n");
}

TEST_F(health_test, a_member_with_another_log_or_a_halted_machine_is_named) {
  found_.view.membership_at = {{term(2), node_id(1)}, log_index(5)};
  answer(1).membership_at = found_.view.membership_at;
  answer(2).membership_at = {{term(1), node_id(2)}, log_index(4)};
  answer(3).machine.halted = "why\nhealthy";
  EXPECT_EQ(text(),
            "degraded: node 1 leads, 1 of 3 members are up to date\n"
            "node 2 has another log than the leader\n"
            "node 3 has halted: why\\x0ahealthy\n");
}

TEST_F(health_test, a_full_disk_is_an_outage_when_the_quorum_needs_it) {
  answer(2).disk.full = true;
  EXPECT_EQ(assess(found_).is, health::level::degraded);
  found_.answers.erase(node_id(3));
  EXPECT_EQ(assess(found_).is, health::level::unavailable);
}

TEST_F(health_test, members_that_only_the_leader_reaches_are_no_outage) {
  found_.answers = {{node_id(1), answer(1)}};
  EXPECT_EQ(assess(found_).is, health::level::degraded);
}

TEST_F(health_test, it_says_so_if_only_voters_answer_that_never_campaign) {
  auto nodes = found_.view.members.nodes();
  nodes[node_id(1)].never_campaigns = nodes[node_id(2)].never_campaigns = true;
  found_.view.members = core::membership(found_.view.members.configs(), nodes);
  found_.confirmed.reset();
  found_.answers.erase(node_id(3));
  EXPECT_EQ(assess(found_).summary,
            "no leader serves, although 2 of 3 voters answered; none of them campaigns");
}

TEST_F(health_test, a_leader_counts_only_when_a_quorum_confirms_it) {
  found_.confirmed.reset();
  EXPECT_EQ(text(), "unavailable: no leader serves, although 3 of 3 voters answered\n");
  found_.answers.erase(node_id(3));
  answer(2).id = node_id(7);
  EXPECT_EQ(assess(found_).summary, "no quorum, only 1 of 3 voters answered");
}

}  // namespace
}  // namespace troupe::tools
