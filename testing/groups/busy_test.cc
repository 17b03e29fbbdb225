// Hosts on which many groups write without a pause.
#include <map>
#include <vector>

#include "actors/hosts/routing.h"
#include "testing/groups/scene.h"

namespace troupe::sim {
namespace {

class busy_test : public scene {
 protected:
  static constexpr size_t groups = 8;

  // Each group has one client, which awaits each answer.
  void write_for(duration time) {
    clients_.resize(plans_.size());
    for (const auto end = all().now() + time; all().now() < end; run_for(1ms))
      for (size_t i = 0; i < clients_.size(); ++i) step(i);
  }
  void begin_writing(size_t count) {
    begin(count);
    write_for(300ms);
    watch<core::append_request>([this](node_id, node_id to, const core::append_request& m) {
      if (m.group == id_of_group("g0") && !m.batches.empty()) ++requests_[to];
    });
    answers_ = 0;
    longest_ = {};
  }
  void TearDown() override {
    all().net().watch(nullptr);
    scene::TearDown();
  }

  // These are of the first group.
  std::map<node_id, size_t> requests_;  // with entries, by receiver
  size_t answers_ = 0;
  duration longest_{};

 private:
  struct client {
    pending<outcome> write;
    instant since;
  };

  void step(size_t number) {
    auto& c = clients_[number];
    if (c.write && !c.write->came) return;
    if (c.write && number == 0) {
      EXPECT_EQ(c.write->reply.code, raft_errc::none);
      ++answers_;
      longest_ = std::max(longest_, all().now() - c.since);
    }
    c = {begin_write(leader(number), number), all().now()};
  }

  std::vector<client> clients_;
};

TEST_F(busy_test, a_follower_that_commits_do_not_need_gets_many_batches_at_once) {
  begin_writing(groups);
  write_for(1s);
  const auto [a, b] = others(leader());
  EXPECT_GT(answers_, 100U);
  EXPECT_LT(requests_[a] + requests_[b], answers_ * 3 / 2);
  run_for(6 * options_.timing.heartbeat_interval);
  for (const auto id : {a, b})
    EXPECT_EQ(replica_on(id).metrics().applied, replica_on(leader()).metrics().last.index);
  EXPECT_TRUE(all_sleep_within(2s));
}

TEST_F(busy_test, with_few_groups_each_follower_gets_each_batch_at_once) {
  begin_writing(2);
  write_for(1s);
  const auto [a, b] = others(leader());
  EXPECT_GE(std::min(requests_[a], requests_[b]) + 1, answers_);
}

TEST_F(busy_test, the_loss_of_either_follower_delays_a_write_until_the_next_heartbeat_at_most) {
  begin_writing(groups);
  const auto led = leader();
  for (const auto lost : {others(led).first, others(led).second}) {
    write_for(500ms);
    cut(led, lost);
    write_for(200ms);
    all().net().heal();
    write_for(3s);
  }
  EXPECT_EQ(leader(), led);
  EXPECT_LT(longest_, 4 * options_.timing.heartbeat_interval);
}

TEST_F(busy_test, many_groups_that_are_awake_send_a_third_of_the_heartbeats) {
  begin(groups);
  size_t heartbeats = 0;
  watch<core::append_request>([&](node_id, node_id to, const core::append_request& m) {
    if (m.group == id_of_group("g0") && to == others(leader()).first) ++heartbeats;
  });
  read_leases_for(1s, groups);
  heartbeats = 0;
  read_leases_for(3s, groups);
  EXPECT_NEAR(static_cast<double>(heartbeats), 20, 1);
  read_leases_for(1s, 1);
  heartbeats = 0;
  read_leases_for(3s, 1);
  EXPECT_NEAR(static_cast<double>(heartbeats), 60, 1);
}

TEST_F(busy_test, a_lease_that_the_program_uses_keeps_its_margin) {
  begin(groups);
  raft node = replica_on(leader()).handle();
  ASSERT_EQ(node.while_leading([](const auto&) {}, [](const auto&) {}), raft_errc::none);
  read_leases_for(1s, groups);
  duration least = options_.timing.lease();
  for (int i = 0; i < 1000; ++i, run_for(1ms)) {
    if (i % 50 == 0)
      for (size_t n = 0; n < groups; ++n) begin_read(leader(n), read_mode::lease, n);
    least = std::min(least, node.metrics().lease.value().until - all().now());
  }
  EXPECT_GT(least, options_.timing.lease() / 2);
}

TEST_F(busy_test, lost_heartbeats_cause_no_election) {
  begin(groups);
  const auto before = elections();
  all().net().set_weather({.loss = 0.02});
  read_leases_for(10s, groups);
  all().net().set_weather({});
  EXPECT_EQ(elections(), before);
}

TEST_F(busy_test, a_read_at_either_follower_waits_for_no_heartbeat) {
  begin_writing(groups);
  const auto [a, b] = others(leader());
  for (int i = 0; i < 60; ++i) {
    const auto read = begin_read(i % 2 == 0 ? a : b, read_mode::follower);
    write_for(options_.timing.heartbeat_interval / 2);
    ASSERT_TRUE(read->came) << i;
    EXPECT_EQ(read->reply.code, raft_errc::none);
    write_for(17ms);
  }
}

}  // namespace
}  // namespace troupe::sim
