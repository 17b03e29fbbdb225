// Which replicas exist, and whose messages they take.
#include <stdexcept>

#include "caf/send.hpp"
#include "testing/groups/scene.h"

namespace troupe::sim {
namespace {

class identity_test : public scene {
 protected:
  // The request with which the leader sends a write to `to`.
  core::append_request capture_append(node_id to) {
    core::append_request captured;
    watch<core::append_request>([&](node_id, node_id receiver, const core::append_request& m) {
      if (receiver == to && !m.batches.empty()) captured = m;
    });
    EXPECT_TRUE(write(leader()));
    EXPECT_TRUE(all_sleep_within(2s));
    all().net().watch(nullptr);
    EXPECT_FALSE(captured.batches.empty());
    return captured;
  }

  static core::vote_request vote_request(node_id from, node_id to, uint64_t cluster) {
    core::vote_request m;
    m.from = from;
    m.to = to;
    m.cluster = cluster;
    m.wanted.leader = {term(100), from};
    m.last = {{term(99), from}, log_index(100)};
    return m;
  }

  bool has_files(node_id id) {
    return !at(id).files().list_dirs(at(id).dir() + "/groups")->empty();
  }
};

TEST_F(identity_test, a_replica_that_is_deleted_stays_deleted_whatever_arrives_late) {
  options_.nodes = 4;
  begin();
  const auto gone = others(leader()).first;
  const auto append = capture_append(gone);
  const auto start = plans_[0].start_order(gone);
  const auto send_late_messages = [&] {
    const auto to = all().door(g(), gone);
    send<core::append_reply>(to, append);
    send<core::vote_reply>(to, vote_request(others(gone).first, gone, /*cluster=*/0));
    at(gone).order(start);
  };
  plans_[0].move(gone, n4);
  ASSERT_TRUE(within(10s, [&] {
    plans_[0].pursue();
    send_late_messages();
    return plans_[0].is_done();
  }));
  for (const bool restarts : {false, true}) {
    if (restarts) {
      at(gone).cut_power();
      restart(gone);
    }
    send_late_messages();
    run_for(1s);
    EXPECT_EQ(at(gone).find(g().id), nullptr);
    EXPECT_FALSE(has_files(gone));
  }
  EXPECT_TRUE(write(n4));
}

TEST_F(identity_test, a_message_creates_no_replica_and_an_order_overwrites_no_vote) {
  start_hosts();
  auto& plan = plans_.emplace_back(all(), "early", std::set{n1, n2, n3});
  for (const auto id : {n1, n2}) at(id).order(plan.start_order(id));
  const auto early = send<core::vote_reply>(all().door(g(), n3), vote_request(n1, n3, 0));
  EXPECT_EQ(await(early).error, raft_errc::unreachable);
  run_for(2s);
  EXPECT_EQ(at(n3).record_of("early"), nullptr);
  EXPECT_FALSE(has_files(n3));

  plan.pursue();
  ASSERT_TRUE(all_sleep_within(3s));
  const auto voter = others(leader()).second;
  const auto saved = replica_on(voter).metrics().vote;
  for (const bool restarts : {false, true}) {
    if (restarts) {
      at(voter).cut_power();
      restart(voter);
    }
    at(voter).order(plan.start_order(voter));
    ASSERT_TRUE(all_sleep_within(3s));
    run_for(1s);
    EXPECT_EQ(replica_on(voter).metrics().vote, saved);
  }
}

TEST_F(identity_test, a_message_that_is_delivered_to_the_wrong_group_is_refused) {
  begin(2);
  const auto to = others(leader(0)).first;
  auto append = capture_append(to);
  append.incarnation = 0;
  append.session.leader.leader.in = term(100);
  const auto wrong = all().door(g(1), to);
  EXPECT_EQ(await(send<core::append_reply>(wrong, append)).reply.verdict, core::verdict::failed);
  isolate(to);
  run_for(2s);  // no lease refuses the vote
  all().net().heal();
  const auto vote = vote_request(others(to).first, to, append.cluster);
  EXPECT_FALSE(await(send<core::vote_reply>(wrong, vote)).reply.granted);
  EXPECT_LT(replica_on(to, 1).metrics().vote.leader.in, term(100));
  EXPECT_EQ(replica_on(to, 1).machine().last(), entry());
}

TEST_F(identity_test, a_name_that_is_used_again_is_a_new_group) {
  begin();
  const auto follower = others(leader()).first;
  auto late = capture_append(follower);
  late.incarnation = 0;  // as before the leader has registered the follower's directory
  plans_[0].remove();
  ASSERT_TRUE(carry_out(plans_[0]));
  plans_[0] = placement_plan(all(), g().name, {n1, n2, n3});
  at(follower).order(plans_[0].start_order(follower));
  run_for(100ms);
  const auto got = await(send<core::append_reply>(all().door(g(), follower), late));
  EXPECT_EQ(got.error, raft_errc::unreachable);
  ASSERT_TRUE(carry_out(plans_[0]));
  ASSERT_TRUE(all_sleep_within(3s));
  EXPECT_TRUE(write(follower));
  EXPECT_EQ(g().truth.applied(), 1U);
}

struct fragile_machine final : machine {
  void apply(log_index, frames_view, frames&) override {}
  void query(std::string_view, frames&) override { throw std::runtime_error("a bug"); }
};

TEST_F(identity_test, a_failed_machine_stops_only_its_own_replica) {
  options_.guest = [](node_id) { return std::make_shared<fragile_machine>(); };
  begin(6);
  const auto victim = leader(0);
  const auto failing = replica_on(victim).handle();
  const auto before = elections();
  read poison{request_id(1), {}, read_mode::stale};
  poison.queries.add("poison");
  await(send<outcome>(all().door(g(), victim), poison));
  EXPECT_TRUE(within(2s, [&] { return leader(0) && leader(0) != victim; }));
  EXPECT_EQ(failing.metrics().failure, raft_errc::machine_failed);
  EXPECT_TRUE(write(leader(0)));
  for (size_t other = 1; other < plans_.size(); ++other) EXPECT_TRUE(write(victim, other));
  EXPECT_EQ(elections(), before + 1);

  ASSERT_TRUE(carry_out(plans_[0]));
  EXPECT_TRUE(all_sleep_within(40s));
}

// The journal acknowledges the write, and the judge must count it.
TEST_F(identity_test, a_write_that_waits_for_the_journal_becomes_durable_after_its_replica_failed) {
  begin();
  const auto leads = leader();
  const auto [failing, away] = others(leads);
  ASSERT_TRUE(write(leads));
  run_for(20ms);
  isolate(away);
  at(failing).stall_disk(true);
  const auto written = begin_write(leads);
  run_for(20ms);
  caf::anon_send_exit(replica_on(failing).handle().server(), caf::exit_reason::kill);
  run_for(20ms);
  ASSERT_FALSE(written->came);
  at(failing).stall_disk(false);
  ASSERT_TRUE(succeeds(written));
  ASSERT_EQ(all().replica_of(g(), failing), nullptr);

  const auto last = replica_on(leads).metrics().last;
  isolate(failing);
  at(failing).cut_power();
  restart(failing);
  run_for(100ms);
  EXPECT_EQ(replica_on(failing).metrics().last, last);
}

TEST_F(identity_test, replicas_that_have_failed_do_not_make_their_host_busy) {
  options_.guest = [](node_id) { return std::make_shared<fragile_machine>(); };
  begin(7);
  const auto host = leader(0);
  read poison{request_id(1), {}, read_mode::stale};
  poison.queries.add("poison");
  for (size_t i = 1; i < plans_.size(); ++i) await(send<outcome>(all().door(g(i), host), poison));
  read_leases_for(3s, 1);
  size_t heartbeats = 0;
  watch<core::append_request>([&](node_id, node_id to, const core::append_request& m) {
    if (m.group == id_of_group("g0") && to == others(host).first) ++heartbeats;
  });
  read_leases_for(3s, 1);
  all().net().watch(nullptr);
  EXPECT_NEAR(static_cast<double>(heartbeats), 60, 1);

  for (auto& plan : plans_) ASSERT_TRUE(carry_out(plan));
}

}  // namespace
}  // namespace troupe::sim
