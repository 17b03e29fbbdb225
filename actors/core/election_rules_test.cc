#include "actors/core/election_rules.h"

#include <gtest/gtest.h>

#include "testing/core/samples.h"

namespace troupe::core {
namespace {

// Node 2, whose log ends with entry 5 of leader `one`.
acceptor node_2(const vote& saved, log_id promised = {}) {
  return {{.id = node_id(2),
           .saved = saved,
           .log = log_of({{one, 5}}),
           .cluster = 7,
           .promised = promised},
          usual,
          vote_mode::advanced,
          time_zero,
          duration()};
}

roster only(const membership& members) { return roster({{at({}, 1), members}}); }

TEST(election_rules_test, only_a_voter_with_all_that_it_acknowledged_campaigns) {
  EXPECT_TRUE(may_campaign(node_2(won(1, 1)), only(majority_of(3))));
  EXPECT_FALSE(may_campaign(node_2(won(1, 1)), only(majority_of(1))));
  EXPECT_FALSE(may_campaign(node_2(won(1, 1), at(one, 6)), only(majority_of(3))));
}

TEST(election_rules_test, only_a_leader_that_was_always_alone_resumes) {
  const auto alone = membership::of_majority({{node_id(2), "host:2"}});
  for (const vote& saved : {won(2, 2), asked(2, 2), won(2, 1)})
    for (const bool is_alone : {true, false})
      EXPECT_EQ(may_resume_leading(node_2(saved), only(is_alone ? alone : majority_of(3))),
                is_alone && saved == won(2, 2));
  const roster grew_and_shrank(
      {{at({}, 1), alone}, {at(two, 6), majority_of(2)}, {at(two, 7), alone}});
  EXPECT_FALSE(may_resume_leading(node_2(won(2, 2)), grew_and_shrank));
}

TEST(election_rules_test, a_transfer_is_accepted_only_from_the_own_leader_with_its_whole_log) {
  const transfer_request right{node_id(2), won(1, 1), at(one, 5), 7};
  int accepted = 0;
  for (const uint64_t to : {1, 2, 3})
    for (const vote& leader : {won(1, 1), asked(1, 1), won(2, 1), won(1, 2), won(1, 3)})
      for (const log_id& last : {at(one, 4), at(one, 5), at(one, 6), at(two, 5)})
        for (const uint64_t cluster : {0, 7, 8})
          accepted += accepts_transfer({node_id(to), leader, last, cluster}, node_2(won(1, 1)),
                                       only(majority_of(3)), /*has_state=*/true);
  EXPECT_EQ(accepted, 1);
  EXPECT_TRUE(accepts_transfer(right, node_2(won(1, 1)), only(majority_of(3)), /*has_state=*/true));
  EXPECT_FALSE(
      accepts_transfer(right, node_2(won(1, 1)), only(majority_of(1)), /*has_state=*/true));
}

TEST(election_rules_test, a_node_without_state_takes_over_only_if_its_log_begins_earlier) {
  auto voter = node_2(won(1, 1));
  voter.on_purged(at(one, 2));
  const auto three = only(majority_of(3));
  transfer_request request{node_id(2), won(1, 1), at(one, 5), 7};
  for (const uint64_t purged : {0, 1, 2, 3}) {
    request.purged_without_state = log_index(purged);
    EXPECT_EQ(accepts_transfer(request, voter, three, /*has_state=*/false), purged == 3) << purged;
    EXPECT_TRUE(accepts_transfer(request, voter, three, /*has_state=*/true)) << purged;
  }
  request.last = at(one, 6);
  EXPECT_FALSE(accepts_transfer(request, voter, three, /*has_state=*/false));
}

TEST(election_rules_test, a_follower_sleeps_only_when_it_knows_the_whole_log_as_committed) {
  auto voter = node_2(won(1, 1));
  append_request request;
  request.previous = at(one, 5);
  request.committed = log_index(5);
  request.sleep = true;
  EXPECT_FALSE(agrees_to_sleep(request, voter));
  voter.on_committed(log_index(5));
  EXPECT_TRUE(agrees_to_sleep(request, voter));
  request.sleep = false;
  EXPECT_FALSE(agrees_to_sleep(request, voter));
}

TEST(election_rules_test, a_follower_stays_awake_when_the_request_or_its_log_leaves_work) {
  const auto sleeps = [](uint64_t previous, uint64_t committed, std::vector<batch_ptr> batches = {},
                         log_id promised = {}) {
    auto voter = node_2(won(1, 1), promised);
    voter.on_committed(log_index(committed));
    return agrees_to_sleep({.previous = at(one, previous),
                            .committed = log_index(committed),
                            .batches = std::move(batches),
                            .sleep = true},
                           voter);
  };
  EXPECT_TRUE(sleeps(5, 5));
  EXPECT_FALSE(sleeps(4, 4));
  EXPECT_FALSE(sleeps(5, 4));
  EXPECT_FALSE(sleeps(5, 5, {batch_of(one, 6, 6)}));
  EXPECT_FALSE(sleeps(5, 5, {}, at(one, 6)));
}

TEST(election_rules_test, a_node_campaigns_only_with_a_data_directory_that_the_cluster_knows) {
  auto nodes = majority_of(3).nodes();
  nodes[node_id(2)].incarnation = 22;
  const auto memberships = only({majority_of(3).configs(), nodes});
  for (const uint64_t incarnation : {22, 23}) {
    acceptor voter(
        {.id = node_id(2), .log = log_of({{one, 5}}), .incarnation = incarnation, .joined = true},
        usual, vote_mode::advanced, time_zero, duration());
    EXPECT_FALSE(may_campaign(voter, memberships)) << "a newcomer";
    voter.on_named(true);
    EXPECT_EQ(may_campaign(voter, memberships), incarnation == 22);
  }
}

TEST(election_rules_test, a_node_that_lost_entries_neither_resumes_nor_takes_over) {
  const auto alone = membership::of_majority({{node_id(2), "host:2"}});
  EXPECT_FALSE(may_resume_leading(node_2(won(2, 2), at(one, 6)), only(alone)));
  EXPECT_FALSE(accepts_transfer({node_id(2), won(1, 1), at(one, 5), 7},
                                node_2(won(1, 1), at(one, 6)), only(majority_of(3)),
                                /*has_state=*/true));
}

}  // namespace
}  // namespace troupe::core
