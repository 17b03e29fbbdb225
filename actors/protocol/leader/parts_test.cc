// Rules of the objects that a leader is made of, without any actor.
#include <gtest/gtest.h>

#include "actors/protocol/leader/evaluation_queue.h"
#include "actors/protocol/leader/leadership_transfer.h"
#include "actors/protocol/leader/machine_orders.h"
#include "actors/protocol/leader/membership_change.h"
#include "actors/protocol/leader/read_queue.h"
#include "testing/core/samples.h"

namespace troupe {
namespace {

using core::time_zero;

// Node 1 leads three voters, and its first entry is committed at 1 and 2.
class leader_parts_test : public testing::Test {
 protected:
  leader_parts_test() {
    append();
    commit();
  }

  log_id append() {
    const log_id last{protocol_.elected().leader, protocol_.last().last.index.next()};
    protocol_.on_appended({last, 0}, time_zero);
    return last;
  }
  void ack(uint64_t from) {
    protocol_.on_acked(node_id(from), protocol_.last().last, time_zero, protocol_.round(),
                       time_zero);
  }
  void commit() {
    protocol_.on_flushed(protocol_.last().last, time_zero);
    ack(2);
  }
  std::optional<raft_errc> take_answer() { return std::exchange(answered_, std::nullopt); }

  context_ptr node_ = share({.id = node_id(1), .versions = {{0, 1}}});
  core::leadership protocol_{
      core::won(4, 1), core::majority_of(3), {}, {core::at(core::two, 5), 0}, {}, time_zero};
  core::registrar directories_;
  std::optional<raft_errc> answered_;
  const admin_answer answer_ = [this](const admin_reply& r) { answered_ = r.code; };
};

class membership_change_test : public leader_parts_test {
 protected:
  bool add_voter_4(membership_change::activity leader = {}) {
    const change_members order{
        {{core::member_change::kind::add_voters, {{node_id(4), {"host:4"}}}}}};
    return change_.on_order(order, leader, deadline_, answer_);
  }
  bool step() {
    const auto next = change_.next_step(time_zero);
    if (next) protocol_.on_membership(*next, append());
    return next.has_value();
  }

  const instant deadline_ = time_zero + core::ms(100);
  membership_change change_{*node_, protocol_, directories_, [](node_id) { return ""; }};
};

TEST_F(membership_change_test, a_new_voter_catches_up_and_each_step_waits_for_the_one_before) {
  ASSERT_TRUE(add_voter_4());
  ASSERT_TRUE(step());
  commit();
  EXPECT_FALSE(step()) << "node 4 has nothing yet";
  ack(4);
  ASSERT_TRUE(step());
  EXPECT_TRUE(protocol_.members().joint());
  EXPECT_FALSE(step());
  commit();
  ack(4);
  ASSERT_TRUE(step());
  EXPECT_FALSE(step());
  EXPECT_EQ(take_answer(), std::nullopt);
  commit();
  ack(4);
  step();
  EXPECT_EQ(take_answer(), raft_errc::none);
  EXPECT_EQ(protocol_.members().voters().size(), 4);
}

TEST_F(membership_change_test, it_is_given_up_when_the_new_voter_is_not_ready_in_time) {
  ASSERT_TRUE(add_voter_4() && step());
  EXPECT_FALSE(change_.on_time(deadline_ - core::ms(1)));
  EXPECT_TRUE(change_.on_time(deadline_));
  EXPECT_EQ(take_answer(), raft_errc::not_ready);
  EXPECT_FALSE(change_);
}

TEST_F(membership_change_test, an_order_is_refused_beside_a_transfer_or_another_change) {
  EXPECT_FALSE(add_voter_4({.is_transferring = true}));
  EXPECT_EQ(take_answer(), raft_errc::busy);
  ASSERT_TRUE(add_voter_4());
  EXPECT_FALSE(add_voter_4());
  EXPECT_EQ(take_answer(), raft_errc::change_in_progress);
  EXPECT_TRUE(change_.on_abort({}, answer_nobody));
  EXPECT_EQ(take_answer(), raft_errc::dropped);
}

TEST_F(leader_parts_test, a_transfer_closes_when_the_successor_keeps_up_and_asks_when_it_has_all) {
  leadership_transfer transfer(*node_, protocol_, directories_);
  ASSERT_TRUE(transfer.on_order(node_id(3), false, time_zero, std::chrono::hours(1), answer_));
  EXPECT_FALSE(transfer.try_close(time_zero));
  ack(3);
  append();
  EXPECT_TRUE(transfer.try_close(time_zero));
  EXPECT_EQ(transfer.deadline(), time_zero + core::usual.election_timeout_max);
  EXPECT_FALSE(transfer.try_ask());
  ack(3);
  EXPECT_TRUE(transfer.try_ask());
  EXPECT_FALSE(transfer.try_ask());
  transfer.ask_again(node_id(3));
  EXPECT_TRUE(transfer.try_ask());
  transfer.on_elected(node_id(2));
  EXPECT_EQ(take_answer(), std::nullopt);
  transfer.on_elected(node_id(3));
  EXPECT_EQ(take_answer(), raft_errc::none);
}

TEST_F(leader_parts_test, a_transfer_needs_a_voter_with_its_registered_data_directory) {
  leadership_transfer transfer(*node_, protocol_, directories_);
  directories_.set_replaced(node_id(3), true);
  for (const uint64_t to : {3, 4}) {
    EXPECT_FALSE(transfer.on_order(node_id(to), false, time_zero, core::ms(1), answer_));
    EXPECT_EQ(take_answer(), raft_errc::not_allowed);
  }
  EXPECT_TRUE(transfer.on_order({}, false, time_zero, core::ms(1), answer_));
  EXPECT_EQ(transfer.successor(), node_id(2));
}

TEST_F(leader_parts_test, a_switch_needs_all_members_and_is_answered_at_its_commit) {
  core::version_offers offers(node_->id, node_->versions, core::ms(1000));
  int accepted = 0;
  machine_orders orders(*node_, protocol_, offers,
                        {[&](batch_kind, std::string_view) { append(); }, [&] { ++accepted; }},
                        time_zero);
  const auto order = [&](uint32_t to) {
    orders.on_switch_order(machine_version(to), time_zero, answer_);
    return take_answer();
  };
  EXPECT_EQ(order(1), raft_errc::busy);
  orders.on_applied(machine_version(0));
  EXPECT_EQ(order(0), raft_errc::busy) << "node 2 is alive, so its offer is about to come";
  offers.hear(node_id(2), node_->versions, time_zero);
  EXPECT_EQ(order(1), raft_errc::not_ready);
  offers.hear(node_id(3), node_->versions, time_zero);
  EXPECT_EQ(order(1), std::nullopt);
  commit();
  orders.on_commit();
  EXPECT_EQ(take_answer(), raft_errc::none);
  EXPECT_EQ(order(0), raft_errc::not_allowed);
  EXPECT_EQ(accepted, 1) << "a refused order raises no cluster version";
}

TEST_F(leader_parts_test, a_read_waits_for_a_round_that_began_after_it_and_for_the_log_before_it) {
  read_queue reads(protocol_);
  EXPECT_TRUE(reads.add({}));
  reads.begin_round();
  EXPECT_FALSE(reads.add({})) << "one round at a time";
  append();
  ack(2);
  EXPECT_TRUE(reads.confirm_reads());
  EXPECT_TRUE(reads.take());
  EXPECT_FALSE(reads.take());
  reads.begin_round();
  ack(2);
  EXPECT_FALSE(reads.confirm_reads());
  EXPECT_FALSE(reads.take()) << "the entry is not committed";
  commit();
  EXPECT_TRUE(reads.take());
}

TEST_F(leader_parts_test, an_evaluation_waits_for_the_machine_and_keeps_the_order_of_requests) {
  work_bound work(MiB(1));
  std::string released;
  evaluation_queue queue(work,
                         {[&](const propose& m, const route&) { released += *m.commands.begin(); },
                          [&](const query&) { released += "?"; }});
  const auto one_command = [](std::string_view text) {
    frames f;
    f.add(text);
    return f;
  };
  work.add(work_bound::cost(100));
  queue.on_sealed(*core::batch_of(core::one, 1, 3));
  queue.hold(propose{.commands = one_command("a"), .evaluate = true}, {});
  queue.hold(query{});
  EXPECT_FALSE(queue.may_begin());
  queue.on_applied(log_index(3));
  ASSERT_TRUE(queue.may_begin());
  EXPECT_EQ(queue.begin({}, MiB(1)).size(), 1);
  queue.hold(propose{.commands = one_command("b")}, {});
  queue.replace(one_command("A"));
  queue.end();
  queue.release_plain();
  EXPECT_EQ(released, "A?b");
}

}  // namespace
}  // namespace troupe
