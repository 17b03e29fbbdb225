// The time of the log, which batches carry to every machine.
#include <gtest/gtest.h>

#include "testing/scenes/stage.h"

namespace troupe::sim {
namespace {

using namespace std::chrono_literals;

constexpr int64_t hour = 3'600'000;

// How far the leader's machine is behind the true time after a write, in milliseconds.
int64_t lag_after_a_write(stage& s) {
  EXPECT_TRUE(s.write_somewhere(10s));
  const auto leader = s.await_leader();
  const auto time = s.nodes().machine_of(leader).time();
  return static_cast<int64_t>(true_time(s.now()).value - time.value);
}

// Behind by the time that a message takes, and never ahead: then something would end early.
TEST(time_test, one_wrong_clock_changes_nothing_whoever_leads) {
  for (const int64_t error : {hour, -hour}) {
    SCOPED_TRACE(error);
    cluster_options o;
    o.clock_errors_ms[node_id(1)] = error;
    stage s(o);
    s.await_leader();
    s.run_for(1s);
    for (int round = 0; round < 12; ++round) {
      const node_id next(1 + round % 3);
      const auto lag = lag_after_a_write(s);
      EXPECT_GE(lag, -1);
      EXPECT_LE(lag, 50);
      const auto leader = s.await_leader();
      if (round % 4 == 3) {
        s.nodes().kill(leader);
        s.run_for(10ms);
        s.nodes().start(leader);
      } else if (next != leader) {
        EXPECT_EQ(s.admin(leader, transfer{next}).code, raft_errc::none);
      }
      s.run_for(2s);
    }
    EXPECT_EQ(s.broken(), "");
  }
}

// Node 3 leads and writes. Then nothing is written for a minute.
void rest_under_node_3(stage& s) {
  if (const auto leader = s.await_leader(); leader != node_id(3)) {
    EXPECT_EQ(s.admin(leader, transfer{node_id(3)}).code, raft_errc::none);
  }
  s.run_for(1s);
  lag_after_a_write(s);
  s.run_for(1min);
}

void restart(stage& s, node_id id) {
  s.nodes().kill(id);
  s.run_for(10ms);
  s.nodes().start(id);
}

// Two clocks that disagree cannot tell the time. If the log went on from its last batch, it would
// jump by a minute when the third node is back, and locks would end early.
TEST(time_test, a_node_that_starts_again_learns_the_time_from_an_idle_leader) {
  cluster_options o;
  o.clock_errors_ms[node_id(1)] = -hour;
  stage s(o);
  rest_under_node_3(s);
  for (const node_id id : {node_id(1), node_id(2)}) {
    restart(s, id);
    s.run_for(2s);
  }
  s.nodes().kill(node_id(3));
  EXPECT_LE(std::abs(lag_after_a_write(s)), 50);
}

TEST(time_test, a_node_that_starts_again_learns_the_time_from_its_voters) {
  cluster_options o;
  o.clock_errors_ms[node_id(1)] = -hour;
  stage s(o);
  rest_under_node_3(s);
  // Node 3 gets the longest log, so node 1 cannot win.
  s.nodes().kill(node_id(2));
  s.net().cut(node_id(3), node_id(1));
  EXPECT_NE(s.write(node_id(3)).code, raft_errc::none);
  s.nodes().kill(node_id(3));
  s.run_for(1min);
  s.net().heal();
  s.nodes().start(node_id(3));
  ASSERT_EQ(s.await_leader(), node_id(3));
  EXPECT_LE(std::abs(lag_after_a_write(s)), 50);
}

TEST(time_test, the_first_command_has_a_time) {
  stage s({});
  ASSERT_TRUE(s.run_until([&] { return !s.nodes().leading().empty(); }, 10s));
  const auto leader = s.nodes().leading().front();
  EXPECT_EQ(s.write(leader).code, raft_errc::none);
  EXPECT_GT(s.nodes().machine_of(leader).time(), log_time());
}

// All nodes are down for an hour.
void pause(stage& s) {
  for (const auto id : s.nodes().ids()) s.nodes().kill(id);
  s.run_for(1h);
  for (const auto id : s.nodes().ids()) s.nodes().start(id);
}

// The first node that leads; it may have heard from no other one. 0: none does.
node_id first_leader(stage& s) {
  const bool led = s.run_until([&] { return !s.nodes().leading().empty(); }, 10s);
  return led ? s.nodes().leading().front() : node_id();
}

TEST(time_test, after_a_pause_of_the_whole_cluster_the_time_is_right_again) {
  stage s({});
  lag_after_a_write(s);
  pause(s);
  s.await_leader();
  s.run_for(1s);
  const auto lag = lag_after_a_write(s);
  EXPECT_GE(lag, -1);
  EXPECT_LE(lag, 50);
}

// The first leader does not know how long the pause was, and who waits for half a second then must
// not wait less.
TEST(time_test, what_is_written_at_once_after_a_pause_does_not_end_early) {
  cluster_options o;
  o.remind_after_ms = 500;
  stage s(o);
  lag_after_a_write(s);
  pause(s);
  const auto leader = first_leader(s);
  ASSERT_TRUE(leader);
  ASSERT_EQ(s.write(leader).code, raft_errc::none);
  s.run_for(450ms);
  EXPECT_TRUE(s.nodes().machine_of(leader).due());
  s.run_for(200ms);
  EXPECT_FALSE(s.nodes().machine_of(leader).due());
}

// The first leader does not know how long the pause was until others answer.
TEST(time_test, the_first_read_after_a_pause_shows_what_the_time_has_done) {
  cluster_options o;
  o.remind_after_ms = 500;
  stage s(o);
  lag_after_a_write(s);
  pause(s);
  const auto leader = first_leader(s);
  ASSERT_TRUE(leader);
  ASSERT_EQ(s.read(leader).code, raft_errc::none);
  EXPECT_FALSE(s.nodes().machine_of(leader).due());
}

// Writes a command, after which something is due in the machines. Returns the leader.
node_id write_a_reminder(stage& s) {
  const auto leader = s.await_leader();
  s.run_for(1s);
  EXPECT_EQ(s.write(leader).code, raft_errc::none);
  return leader;
}

TEST(time_test, what_is_due_happens_though_nobody_writes) {
  cluster_options o;
  o.remind_after_ms = 500;
  stage s(o);
  const auto leader = write_a_reminder(s);
  const auto& machine = s.nodes().machine_of(leader);
  const auto due = machine.due();
  ASSERT_TRUE(due);
  s.run_for(450ms);
  EXPECT_EQ(machine.due(), due);
  s.run_for(100ms);
  EXPECT_FALSE(machine.due());
  s.run_for(1s);
  for (const auto id : s.nodes().ids()) EXPECT_FALSE(s.nodes().machine_of(id).due()) << id;
}

// A read never shows what should have ended by then, in any mode that asks the leader.
TEST(time_test, no_read_is_answered_before_what_is_due_has_happened) {
  for (const auto mode : {read_mode::linearizable, read_mode::lease, read_mode::follower}) {
    SCOPED_TRACE(static_cast<int>(mode));
    cluster_options o;
    o.remind_after_ms = 500;
    stage s(o);
    const auto leader = write_a_reminder(s);
    const auto& machine = s.nodes().machine_of(leader);
    const auto due = machine.due();
    while (true_time(s.now()) <= due) s.run_for(1ms);
    EXPECT_EQ(s.read(leader, mode).code, raft_errc::none);
    EXPECT_FALSE(machine.due());
  }
}

// A new leader learns what is due only when its machine has applied the log of the one before.
TEST(time_test, a_new_leader_whose_machine_is_late_answers_no_read_with_what_has_ended) {
  for (const auto mode : {read_mode::linearizable, read_mode::lease, read_mode::follower}) {
    SCOPED_TRACE(static_cast<int>(mode));
    cluster_options o;
    o.remind_after_ms = 500;
    stage s(o);
    const auto first = write_a_reminder(s);
    const node_id next(first.value % 3 + 1);
    s.nodes().hang_machine(next, true);
    ASSERT_EQ(s.admin(first, transfer{next}).code, raft_errc::none);
    s.run_for(600ms);
    const auto answer = s.begin_read(next, mode);
    s.run_for(10ms);
    s.nodes().hang_machine(next, false);
    ASSERT_TRUE(s.run_until([&] { return answer->has_value(); }, 1s));
    EXPECT_EQ((*answer)->code, raft_errc::none);
    EXPECT_FALSE(s.nodes().machine_of(next).due());
  }
}

// -- clocks that are set, and machines that are suspended -----------------------------------------

void expect_offset(stage& s, std::chrono::seconds offset) {
  s.run_for(3s);
  for (const auto id : s.nodes().up())
    EXPECT_EQ(s.nodes().handle_of(id).metrics().time_offset, offset) << id;
}

std::chrono::seconds skew_at(stage& s, node_id id) { return s.of(id).clock_skew; }

cluster_options all_clocks_off_by(int64_t ms) {
  cluster_options o;
  for (uint64_t id = 1; id <= o.nodes; ++id) o.clock_errors_ms[node_id(id)] = ms;
  return o;
}

TEST(time_test, the_offset_follows_the_majority_of_the_clocks_and_outlasts_leaders) {
  stage s(all_clocks_off_by(hour));
  lag_after_a_write(s);
  expect_offset(s, 0s);
  s.nodes().set_clock(node_id(1), -1h);
  expect_offset(s, 0s);
  EXPECT_EQ(skew_at(s, node_id(1)), -1h);
  s.nodes().set_clock(node_id(2), -1h);
  expect_offset(s, 1h);
  EXPECT_EQ(skew_at(s, node_id(1)), 0s);
  EXPECT_EQ(skew_at(s, node_id(3)), 1h);
  // The two clocks that are left disagree.
  s.nodes().kill(s.await_leader());
  expect_offset(s, 1h);
  EXPECT_LE(std::abs(lag_after_a_write(s) + hour), 50) << "the time of the log runs on evenly";
}

TEST(time_test, the_offset_is_known_before_a_restarted_cluster_serves_and_then_stays) {
  stage s(all_clocks_off_by(hour));
  lag_after_a_write(s);
  for (const auto id : s.nodes().ids()) {
    s.nodes().kill(id);
    s.nodes().set_clock_error(id, 0);
  }
  s.run_for(10ms);
  for (const auto id : s.nodes().ids()) s.nodes().start(id);
  const auto serves = [&] { return s.nodes().handle_of(node_id(1)).metrics().recovered(); };
  ASSERT_TRUE(s.run_until(serves, 10s));
  const auto offset = s.nodes().handle_of(node_id(1)).metrics().time_offset;
  ASSERT_TRUE(offset);
  EXPECT_LE(std::chrono::abs(*offset - 1h), 1s);
  for (int minutes = 0; minutes < 40; ++minutes) {
    s.run_for(1min);
    lag_after_a_write(s);
  }
  expect_offset(s, *offset);
}

TEST(time_test, a_slow_clock_beside_a_node_that_is_down_makes_no_offset) {
  cluster_options o;
  o.clock_errors_ms[node_id(1)] = -hour;
  stage s(o);
  lag_after_a_write(s);
  s.nodes().kill(node_id(2));
  restart(s, node_id(3));
  expect_offset(s, 0s);
}

TEST(time_test, clocks_that_are_set_forward_are_reported_until_restarts_bring_the_time_to_them) {
  stage s(all_clocks_off_by(-hour));
  lag_after_a_write(s);
  for (const auto id : s.nodes().ids()) s.nodes().set_clock(id, 1h);
  expect_offset(s, 0s);
  for (const auto id : s.nodes().ids()) EXPECT_EQ(skew_at(s, id), 1h) << id;
  for (const auto id : s.nodes().ids()) {
    s.nodes().set_clock_error(id, 0);
    restart(s, id);
    s.run_for(3s);
  }
  EXPECT_LE(std::abs(lag_after_a_write(s)), 50);
  for (const auto id : s.nodes().ids()) EXPECT_EQ(skew_at(s, id), 0s) << id;
}

// Another leader may have been elected while the steady clock stood still.
TEST(time_test, a_lease_does_not_outlast_a_suspension_or_a_clock_that_jumps_forward) {
  for (const std::string event : {"nothing", "suspension", "jump"}) {
    SCOPED_TRACE(event);
    stage s({});
    lag_after_a_write(s);
    const auto leader = s.await_leader();
    for (const auto id : s.nodes().ids()) s.net().cut(leader, id);
    s.run_for(5ms);
    if (event == "suspension") s.nodes().resume(leader, 1min);
    if (event == "jump") s.nodes().set_clock(leader, 1min);
    EXPECT_EQ(s.read(leader, read_mode::lease).code == raft_errc::none, event == "nothing");
  }
}

TEST(time_test, the_time_of_a_suspension_counts_before_the_next_read_or_write) {
  for (const size_t nodes : {1, 3}) {
    SCOPED_TRACE(nodes);
    cluster_options o;
    o.nodes = nodes;
    o.remind_after_ms = 60'000;
    stage s(o);
    const auto leader = write_a_reminder(s);
    const auto suspend = [&] {
      for (const auto id : s.nodes().ids()) s.nodes().resume(id, 1h);
    };
    suspend();
    EXPECT_EQ(s.read(leader, read_mode::lease).code, raft_errc::none);
    EXPECT_FALSE(s.nodes().machine_of(leader).due());
    suspend();
    EXPECT_LE(std::abs(lag_after_a_write(s) + 2 * hour), 50);
    expect_offset(s, 0s);
    EXPECT_TRUE(s.nodes().machine_of(leader).due());
    suspend();
    expect_offset(s, 0s);
    EXPECT_FALSE(s.nodes().machine_of(leader).due()) << "also when nobody asks";
    for (const auto id : s.nodes().ids()) EXPECT_EQ(skew_at(s, id), 0s) << id;
  }
}

}  // namespace
}  // namespace troupe::sim
