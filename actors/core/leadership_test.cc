#include "actors/core/leadership.h"

#include <algorithm>
#include <random>

#include <gtest/gtest.h>

#include "actors/core/quorum_text.h"
#include "testing/core/samples.h"

namespace troupe::core {
namespace {

constexpr leader_id me = led_by(4, 1);

// Node 1 has led since time_zero; its log ended with (t2,i5) then.
leadership of(const membership& members, log_id last = at(led_by(2), 5)) {
  return {won(4, 1), members, {}, {last, 0}, {}, time_zero};
}

std::optional<log_index> ack(leadership& l, uint64_t from, const log_id& durable,
                             instant sent = time_zero, uint64_t round = 0) {
  return l.on_acked(node_id(from), durable, sent, round, sent);
}

void append(leadership& l, uint64_t last) { l.on_appended({at(me, last), 0}, time_zero); }

TEST(leadership_test, a_follower_that_lost_entries_is_heard_all_the_same) {
  auto l = of(majority_of(3));
  append(l, 6);
  const auto late = time_zero + 3 * usual.lease();
  ack(l, 2, at(me, 6), late);
  ASSERT_TRUE(l.active(late));
  l.forget(node_id(2), /*replaced=*/false);
  EXPECT_EQ(l.durable(node_id(2)), log_id{});
  EXPECT_TRUE(l.active(late));
  l.forget(node_id(2), /*replaced=*/true);
  EXPECT_FALSE(l.active(late));
}

// -- the commit rule ------------------------------------------------------------------------------

// Scenario 1: figure 8 of the paper.
TEST(leadership_test, entries_of_older_leaders_are_committed_only_by_an_own_entry_after_them) {
  auto l = of(majority_of(5));
  l.on_flushed(at(led_by(2), 5), time_zero);
  for (uint64_t from = 2; from <= 5; ++from)
    EXPECT_EQ(ack(l, from, at(led_by(2), 5)), std::nullopt);
  EXPECT_EQ(l.committed(), log_index());
  append(l, 6);
  l.on_flushed(at(me, 6), time_zero);
  EXPECT_EQ(ack(l, 2, at(me, 6)), std::nullopt);
  EXPECT_EQ(ack(l, 3, at(me, 6)), log_index(6)) << "and all before it";
}

// Scenario 26.
TEST(leadership_test, the_leader_counts_itself_only_when_its_own_disk_has_it) {
  auto single = of(majority_of(1));
  append(single, 6);
  EXPECT_EQ(single.committed(), log_index());
  EXPECT_EQ(single.on_flushed(at(me, 6), time_zero), log_index(6));

  auto l = of(majority_of(3));
  append(l, 6);
  EXPECT_EQ(ack(l, 2, at(me, 6)), std::nullopt) << "one of three";
  EXPECT_EQ(ack(l, 3, at(me, 6)), log_index(6)) << "two of three, without the leader's disk";
  EXPECT_EQ(l.on_flushed(at(me, 6), time_zero), std::nullopt);
}

// Scenario 25: a flush that another actor asked for, of an entry that was overwritten.
TEST(leadership_test, a_flush_of_an_overwritten_entry_does_not_count) {
  auto l = of(majority_of(1));
  append(l, 6);
  EXPECT_EQ(l.on_flushed(at(led_by(2), 6), time_zero), std::nullopt);
  EXPECT_EQ(l.on_flushed(at(me, 6), time_zero), log_index(6));
}

// Scenario 18: the acknowledgements of three of five nodes commit an entry, in any order.
TEST(leadership_test, committed_is_what_a_quorum_holds_in_every_order) {
  for (uint64_t seed = 1; seed <= 2000; ++seed) {
    SCOPED_TRACE(testing::Message() << "seed=" << seed);
    std::mt19937_64 random(seed);
    auto l = of(majority_of(5));
    std::vector<uint64_t> holds(6, 0);
    log_index before;
    for (uint64_t last = 6; last < 40;) {
      if (random() % 4 == 0) append(l, last++);
      const uint64_t node = 1 + random() % 5;
      if (last == 6) continue;
      const uint64_t index = 6 + random() % (last - 6);
      // Older acknowledgements come again: duplicates and reordering (scenarios 20 and 33).
      if (node == 1)
        l.on_flushed(at(me, index), time_zero);
      else
        ack(l, node, random() % 5 == 0 ? log_id{} : at(me, index));
      if (node == 1 || l.durable(node_id(node)).index.value >= index)
        holds[node] = std::max(holds[node], l.durable(node_id(node)).index.value);
      auto sorted = holds;
      std::sort(sorted.rbegin(), sorted.rend());
      ASSERT_EQ(l.committed(), log_index(sorted[2]));
      ASSERT_GE(l.committed(), before);
      before = l.committed();
    }
  }
}

TEST(leadership_test, strangers_and_learners_do_not_count) {
  const membership members({quorum::majority({node_id(1), node_id(2), node_id(3)})},
                           addresses_of(4));
  auto l = of(members);
  append(l, 6);
  l.on_flushed(at(me, 6), time_zero);
  EXPECT_EQ(ack(l, 4, at(me, 6)), std::nullopt);
  EXPECT_EQ(ack(l, 9, at(me, 6)), std::nullopt);
  EXPECT_EQ(l.durable(node_id(4)), at(me, 6)) << "but a learner's progress is known";
  EXPECT_EQ(l.last_heard(node_id(9)), std::nullopt);
}

// Scenario 50: it leads until its removal is committed, and only the disks of the others count.
TEST(leadership_test, a_leader_that_is_no_voter_does_not_count_itself) {
  const membership without_me({quorum::majority({node_id(2), node_id(3)})}, addresses_of(3));
  auto l = of(without_me);
  append(l, 6);
  l.on_flushed(at(me, 6), time_zero);
  EXPECT_EQ(ack(l, 2, at(me, 6), time_zero + ms(100)), std::nullopt);
  EXPECT_FALSE(l.active(time_zero + usual.lease())) << "one of two answered since";
  EXPECT_EQ(ack(l, 3, at(me, 6), time_zero + ms(100)), log_index(6));
}

// Scenarios 45 and 55: an outgoing voter counts until the joint membership ends.
TEST(leadership_test, in_a_joint_membership_a_majority_of_each_side_commits) {
  const membership joint({quorum::majority({node_id(1), node_id(2), node_id(3)}),
                          quorum::majority({node_id(3), node_id(4), node_id(5)})},
                         addresses_of(5));
  auto l = of(joint);
  append(l, 6);
  l.on_flushed(at(me, 6), time_zero);
  EXPECT_EQ(ack(l, 4, at(me, 6)), std::nullopt);
  EXPECT_EQ(ack(l, 5, at(me, 6)), std::nullopt) << "all of the new side but 3, one of the old";
  EXPECT_EQ(ack(l, 2, at(me, 6)), log_index(6));
}

TEST(leadership_test, commits_reads_and_leases_need_the_write_quorum) {
  auto l = of(membership({*parse_quorum("read 3 write 2 of (1,2,3,4)")}, addresses_of(4)));
  append(l, 6);
  l.on_flushed(at(me, 6), time_zero);
  l.begin_round();
  EXPECT_EQ(ack(l, 2, at(me, 6), time_zero + ms(100), 1), log_index(6)) << "two of four";
  EXPECT_EQ(l.confirmed_round(), 1u);
  EXPECT_EQ(l.quorum_heard(time_zero + ms(100)), time_zero + ms(100));
}

TEST(leadership_test, a_few_batches_are_under_way_at_once) {
  auto l = of(majority_of(3));
  append(l, 6);
  EXPECT_TRUE(l.may_append());
  append(l, 9);
  EXPECT_FALSE(l.may_append());
  l.on_flushed(at(me, 9), time_zero);
  ack(l, 2, at(me, 6));
  EXPECT_TRUE(l.may_append());
  EXPECT_EQ(l.last().last, at(me, 9));
}

// -- reads ----------------------------------------------------------------------------------------

// Scenario 35: a read waits for the leader's own first entry.
TEST(leadership_test, a_read_of_a_new_leader_waits_for_its_first_entry) {
  auto l = of(majority_of(3));
  append(l, 6);
  EXPECT_EQ(l.read_index(), log_index(6));
  EXPECT_EQ(l.leased_read_index(), log_index(6));
  EXPECT_LT(l.committed(), l.read_index());
}

TEST(leadership_test, a_round_is_confirmed_by_a_quorum_that_answered_requests_with_it) {
  auto l = of(majority_of(5));
  EXPECT_EQ(l.begin_round(), 1u);
  EXPECT_EQ(l.begin_round(), 2u);
  ack(l, 2, {}, time_zero, 2);
  EXPECT_EQ(l.confirmed_round(), 0u);
  ack(l, 3, {}, time_zero, 1);
  EXPECT_EQ(l.confirmed_round(), 1u);
  ack(l, 3, {}, time_zero, 2);
  EXPECT_EQ(l.confirmed_round(), 2u);
  ack(l, 3, {}, time_zero, 1);
  EXPECT_EQ(l.confirmed_round(), 2u) << "an old answer takes nothing back";
  l.begin_round();
  EXPECT_EQ(l.confirmed_round(), 2u) << "and no answer confirms a later round";
}

// Scenario 39: a new leadership does not know the rounds of an earlier one.
TEST(leadership_test, a_new_leadership_starts_unconfirmed) {
  auto l = of(majority_of(3));
  EXPECT_EQ(l.begin_round(), 1u);
  EXPECT_EQ(l.confirmed_round(), 0u);
  auto single = of(majority_of(1));
  single.begin_round();
  EXPECT_EQ(single.confirmed_round(), 1u) << "nobody else to ask";
}

// -- time -----------------------------------------------------------------------------------------

// Scenario 36: a leader that was stopped for three seconds.
TEST(leadership_test, a_leader_that_no_quorum_answers_is_not_active) {
  auto l = of(majority_of(3));
  EXPECT_TRUE(l.active(time_zero + usual.lease() - duration(1)));
  EXPECT_FALSE(l.active(time_zero + usual.lease()));
  EXPECT_FALSE(l.active(time_zero + ms(3000)));
  EXPECT_EQ(l.deadline(time_zero), time_zero + 2 * usual.lease());
}

TEST(leadership_test, a_slow_link_ends_no_leadership_and_gives_no_lease) {
  auto l = of(majority_of(3));
  const auto answered = time_zero + 5 * usual.lease();
  l.on_acked(node_id(2), {}, time_zero + 2 * usual.lease(), 0, answered);
  EXPECT_TRUE(l.active(answered));
  EXPECT_TRUE(l.answers(node_id(2), answered));
  EXPECT_FALSE(l.leased(answered));
}

// To follow a new leader, voters save another vote.
TEST(leadership_test, a_new_leader_waits_for_voters_as_long_as_they_took_to_vote) {
  const leadership l(won(4, 1), majority_of(3), {}, {at(led_by(2), 5), 0}, {.election = ms(900)},
                     time_zero);
  EXPECT_TRUE(l.active(time_zero + ms(1800)));
  EXPECT_EQ(l.deadline(time_zero), time_zero + ms(1800) + 2 * usual.lease());
}

TEST(leadership_test, the_lease_counts_from_when_the_request_was_sent) {
  auto l = of(majority_of(3));
  ack(l, 2, {}, time_zero + ms(50));
  EXPECT_TRUE(l.active(time_zero + ms(349)));
  EXPECT_FALSE(l.active(time_zero + ms(350)));
  ack(l, 3, {}, time_zero + ms(20));
  EXPECT_FALSE(l.active(time_zero + ms(350))) << "an older one adds nothing";
  ack(l, 2, {}, time_zero + ms(10));
  EXPECT_EQ(l.quorum_heard(time_zero + ms(60)), time_zero + ms(50)) << "and takes nothing away";
}

TEST(leadership_test, a_follower_counts_for_the_shorter_of_its_lease_and_that_of_the_leader) {
  auto l = of(majority_of(3));
  const auto end_after = [&](duration sent, duration lease) {
    l.on_acked(node_id(2), {}, time_zero + sent, 0, time_zero + ms(50), lease);
    return l.lease_end(1) - time_zero;
  };
  EXPECT_EQ(end_after(ms(10), ms(100)), ms(110));
  EXPECT_EQ(l.lease_end(2), time_zero + ms(60));
  EXPECT_EQ(end_after(ms(5), ms(200)), ms(110)) << "the answer to an older request";
  EXPECT_EQ(end_after(ms(20), 2 * usual.lease()), ms(20) + usual.lease());
  EXPECT_EQ(end_after(ms(30), {}), ms(30) + usual.lease()) << "an older version does not tell";
  EXPECT_EQ(end_after(ms(40), ms(100)), ms(140));
  EXPECT_EQ(end_after(ms(45), {}), ms(145)) << "what it has told last still holds";
}

TEST(leadership_test, a_single_voter_is_always_active) {
  const auto l = of(majority_of(1));
  EXPECT_TRUE(l.active(time_zero + ms(1'000'000)));
  EXPECT_GT(l.deadline(time_zero + ms(1'000'000)), time_zero + ms(1'000'000));
}

TEST(leadership_test, a_learner_that_answers_does_not_keep_a_leader_active) {
  const membership members({quorum::majority({node_id(1), node_id(2)})}, addresses_of(3));
  auto l = of(members);
  ack(l, 3, {}, time_zero + ms(400));
  EXPECT_FALSE(l.active(time_zero + ms(400)));
}

// -- invariants -----------------------------------------------------------------------------------

// -- the time of the log --------------------------------------------------------------------------

TEST(leadership_test, the_clocks_of_a_majority_agree_on_the_time_whatever_one_of_them_shows) {
  for (const uint64_t wrong : {1u, 1'000'000u}) {
    auto l = of(majority_of(3));
    EXPECT_EQ(l.agreed_time(time_zero, log_time(5000)), log_time()) << "nobody else has told";
    l.on_clock(node_id(2), log_time(wrong), time_zero, time_zero);
    l.on_clock(node_id(3), log_time(5010), time_zero, time_zero);
    const auto agreed = l.agreed_time(time_zero + std::chrono::milliseconds(100), log_time(5100));
    EXPECT_GE(agreed, log_time(5100));
    EXPECT_LE(agreed, log_time(5110));
  }
}

// Else the time would jump by 300 ms with the next answer, and a lock would end so much early.
TEST(leadership_test, a_clock_whose_answer_took_long_may_show_what_the_own_one_shows) {
  auto l = of(majority_of(3));
  const auto now = time_zero + std::chrono::milliseconds(300);
  l.on_clock(node_id(2), log_time(5000), time_zero, now);
  EXPECT_EQ(l.agreed_time(now, log_time(5300)), log_time(5300));
  EXPECT_EQ(l.agreed_time(now, log_time(5400)), log_time(5000)) << "that one is ahead";
  EXPECT_EQ(l.agreed_time(now, log_time(4900)), log_time(4900)) << "that one is behind";
}

TEST(leadership_test, a_leader_appends_only_its_own_entries_and_only_at_the_end) {
  auto l = of(majority_of(3));
  append(l, 6);
  EXPECT_DEATH(append(l, 6), "only ever appends");
  EXPECT_DEATH(l.on_appended({at(led_by(3), 7), 0}, time_zero), "its own entries");
}

TEST(leadership_test, only_a_committed_vote_leads) {
  const auto lead = [](const vote& elected) {
    leadership(elected, majority_of(3), {}, {}, {}, time_zero);
  };
  EXPECT_DEATH(lead(asked(4, 1)), "granted by a quorum");
}

// -- disks ----------------------------------------------------------------------------------------

TEST(leadership_test, who_wrote_long_ago_what_this_node_still_writes_would_lead_better) {
  auto l = of(majority_of(3));
  append(l, 6);
  l.on_acked(node_id(2), at(me, 6), time_zero, 0, time_zero + ms(20));
  l.on_acked(node_id(3), at(me, 6), time_zero, 0, time_zero + ms(200));
  EXPECT_EQ(l.quicker(time_zero + ms(299)), std::set<node_id>{}) << "it may be a moment only";
  EXPECT_EQ(l.quicker(time_zero + ms(300)), std::set{node_id(2)});
  EXPECT_EQ(l.quicker(time_zero + ms(2000)), (std::set{node_id(2), node_id(3)}));
  l.on_flushed(at(me, 6), time_zero + ms(2100));
  EXPECT_EQ(l.quicker(time_zero + ms(5000)), std::set<node_id>{}) << "nothing waits for the disk";
}

TEST(leadership_test, who_is_as_slow_would_not_lead_better) {
  auto l = of(majority_of(3));
  auto now = time_zero;
  for (uint64_t index = 6; index < 20; ++index) {
    l.on_appended({at(me, index), 0}, now);
    const auto sent = now;
    now += ms(600);
    l.on_acked(node_id(2), at(me, index), sent, 0, now);
    now += ms(300);
    EXPECT_EQ(l.quicker(now), std::set<node_id>{});
    l.on_flushed(at(me, index), now);
  }
}

TEST(leadership_test, a_disk_that_has_finished_nothing_for_a_minute_is_broken) {
  auto l = of(majority_of(1));
  EXPECT_FALSE(l.disk_hangs(time_zero + std::chrono::hours(1)));
  append(l, 6);
  EXPECT_FALSE(l.disk_hangs(time_zero + ms(59'999)));
  EXPECT_TRUE(l.disk_hangs(time_zero + ms(60'000)));
}

// -- membership -----------------------------------------------------------------------------------

// The nodes 1 to 5, of which those in `configs` vote.
membership voting(std::vector<quorum> configs) { return {std::move(configs), addresses_of(5)}; }

void commit(leadership& l, uint64_t last) {
  for (uint64_t from = 2; from <= 5; ++from) ack(l, from, at(me, last));
  ASSERT_EQ(l.committed(), log_index(last));
}

TEST(leadership_test, the_quorums_change_only_after_an_own_entry_is_committed) {
  auto l = of(majority_of(3));
  const auto joint = voting({majority({1, 2, 3}), majority({3, 4, 5})});
  append(l, 6);
  EXPECT_FALSE(l.settled());
  EXPECT_FALSE(l.may_propose(joint));
  EXPECT_TRUE(l.may_propose(voting({majority({1, 2, 3})}))) << "only learners are added";
  commit(l, 6);
  EXPECT_TRUE(l.settled());
  EXPECT_TRUE(l.may_propose(joint));
}

TEST(leadership_test,
     a_joint_membership_may_be_taken_back_at_once_but_finished_only_when_committed) {
  const auto before = voting({majority({1, 2, 3})}), after = voting({majority({3, 4, 5})});
  auto l = of(before);
  append(l, 6), commit(l, 6), append(l, 7), append(l, 8);
  l.on_membership(voting({majority({1, 2, 3}), majority({3, 4, 5})}), at(me, 8));
  commit(l, 7);
  EXPECT_FALSE(l.settled());
  EXPECT_TRUE(l.may_propose(before));
  EXPECT_FALSE(l.may_propose(after));
  commit(l, 8);
  EXPECT_TRUE(l.settled());
  EXPECT_TRUE(l.may_propose(after));
}

TEST(leadership_test, a_leader_that_is_no_member_does_not_count_its_own_disk) {
  auto l = of(membership::of_majority({{node_id(2), "b"}, {node_id(3), "c"}}));
  append(l, 6);
  EXPECT_EQ(ack(l, 2, at(me, 6)), std::nullopt);
  EXPECT_EQ(l.on_flushed(at(me, 6), time_zero), std::nullopt);
  EXPECT_EQ(ack(l, 3, at(me, 6)), log_index(6));
}

TEST(leadership_test, nothing_is_known_of_a_node_that_is_no_member) {
  auto l = of(majority_of(3));
  const node_id stranger(9);
  append(l, 6);
  ack(l, 9, at(me, 6));
  l.on_woken(stranger, time_zero);
  EXPECT_FALSE(l.answers(stranger, time_zero));
  EXPECT_EQ(l.durable(stranger), log_id{});
  l.forget(stranger, /*replaced=*/true);
  EXPECT_EQ(l.last_heard(stranger), std::nullopt);
}

TEST(leadership_test, a_member_was_last_heard_when_its_newest_answered_request_was_sent) {
  auto l = of(majority_of(3));
  EXPECT_EQ(l.last_heard(node_id(2)), std::nullopt);
  ack(l, 2, {}, time_zero + ms(20));
  ack(l, 2, {}, time_zero + ms(10));
  EXPECT_EQ(l.last_heard(node_id(2)), time_zero + ms(20));
}

TEST(leadership_test, a_member_keeps_up_while_it_answers_and_lacks_few_entries) {
  auto l = of(majority_of(3));
  append(l, 9);
  EXPECT_TRUE(l.keeps_up(node_id(1), 0, time_zero)) << "the leader itself";
  EXPECT_FALSE(l.keeps_up(node_id(2), 100, time_zero)) << "it never answered";
  ack(l, 2, {});
  EXPECT_FALSE(l.keeps_up(node_id(2), 100, time_zero)) << "its log is empty";
  ack(l, 2, at(me, 7));
  EXPECT_FALSE(l.keeps_up(node_id(2), 1, time_zero));
  EXPECT_TRUE(l.keeps_up(node_id(2), 2, time_zero));
  EXPECT_FALSE(l.keeps_up(node_id(2), 2, time_zero + usual.lease()));
}

TEST(leadership_test, the_successor_answers_and_has_the_greatest_priority_then_the_longest_log) {
  auto nodes = majority_of(5).nodes();
  nodes[node_id(5)].priority = 1;
  auto l = of({majority_of(5).configs(), nodes});
  append(l, 9);
  EXPECT_EQ(l.successor(time_zero), node_id());
  ack(l, 2, at(me, 7)), ack(l, 3, at(me, 9)), ack(l, 4, at(me, 8));
  EXPECT_EQ(l.successor(time_zero), node_id(3));
  ack(l, 5, at(me, 6));
  EXPECT_EQ(l.successor(time_zero), node_id(5));
  EXPECT_EQ(l.successor(time_zero, {node_id(2), node_id(4)}), node_id(4));
}

TEST(leadership_test, the_shown_time_is_bounded_by_the_set_clocks_of_a_write_quorum) {
  auto l = of(majority_of(3));
  const auto now = time_zero + ms(10);
  EXPECT_EQ(l.shown_time(now, log_time(5000)).least, log_time());
  EXPECT_EQ(l.shown_time(now, log_time(5000)).most, log_time(UINT64_MAX));
  l.on_clock(node_id(2), log_time(1000), time_zero, now, std::chrono::milliseconds(500));
  EXPECT_EQ(l.shown_time(now, log_time(5000)).least, log_time(1500));
  EXPECT_EQ(l.shown_time(now, log_time(5000)).most, log_time(5000));
  EXPECT_EQ(l.shown_time(now, log_time(1)).most, log_time(1510)) << "the answer took 10 ms";
}

}  // namespace
}  // namespace troupe::core
