// What a restore holds of a shard. testing/api/shop_test has real hosts and ctl.
#include "actors/entities/outcomes_fixture.h"
#include "actors/entities/program/attempt_changes.h"
#include "actors/programs/effects/held_page.h"
#include "actors/protocol/state/wrapper_hooks.h"

namespace troupe::entity_detail {
namespace {

// The clerk "a" has the timer 1, which adds 100, and the task 2.
class shard_hold_test : public outcomes_test {
 protected:
  using clerk = samples::clerk;

  shard_hold_test() {
    leader_ = machine_of_entities<clerk, counter>();
    follower_ = machine_of_entities<clerk, counter>();
    members_.cluster = cluster_version::newest;
    write(to<clerk>("a", plan{.delay_ms = 50, .later = {{.add = 100}}, .to = {"bank"}}));
  }

  void restore() {
    for (const auto& replica : {leader_, follower_}) {
      replica->begin_new_cluster(next_ - 1);
      hooks_of(*replica).set_leader({term(2), node_id(1)}, /*follows_outage=*/true);
    }
  }
  std::optional<uint64_t> order(own_request::any request) {
    return value_in_result<uint64_t>(propose({request}));
  }
  std::vector<held_item> held() {
    return value_in_result<held_page>(query(bytes_of({own_request::held_work{}}))).value().items;
  }
  size_t due_tasks() {
    const wanted_tasks asked{{{id_of<task_of<clerk, samples::mail>>(), 100}}};
    const auto found = query(bytes_of({for_shard(shard_request::due_tasks), codec::encode(asked)}));
    return value_in_result<task_batch>(found).value().due.size();
  }
};

TEST_F(shard_hold_test, old_and_new_timers_and_tasks_wait_through_restarts_until_the_release) {
  restore();
  write(to<clerk>("a", plan{.add = 1, .later = {{.add = 10}}, .to = {"bank"}}));
  ASSERT_EQ((restart<clerk, counter>(leader_)), absl::OkStatus());
  ASSERT_EQ((restart<clerk, counter>(follower_)), absl::OkStatus());
  pass(1000);
  write_all({});
  EXPECT_EQ(read<clerk>("a"), "1");
  EXPECT_EQ(due_tasks(), 0U);
  EXPECT_EQ(held().size(), 4U);
  EXPECT_TRUE(hooks_of(*follower_).awaits_release());

  EXPECT_EQ(order(own_request::set_held{0}), 1U);
  pass(1);
  EXPECT_EQ(read<clerk>("a"), "111");
  EXPECT_EQ(due_tasks(), 2U);
  EXPECT_FALSE(hooks_of(*follower_).awaits_release());
}

TEST_F(shard_hold_test, no_attempt_of_a_held_task_begins) {
  restore();
  const attempt_changes begin{{{.agenda_id = 2, .attempt = {7, 1}}}};
  const auto result = propose({for_shard(shard_request::task_attempts), codec::encode(begin)});
  EXPECT_EQ(value_in_result<attempt_receipt>(result).value().refused, std::set<uint64_t>{2});
}

TEST_F(shard_hold_test, calls_between_entities_go_on) {
  restore();
  write(to("b", plan{.to = {"c"}}));
  deliver_all(shard_description<clerk, counter>());
  EXPECT_EQ(read("c"), "1");
}

TEST_F(shard_hold_test, a_cancelled_timer_never_fires_and_a_cancelled_task_gets_an_error) {
  EXPECT_EQ(order(own_request::cancel_held{1}), 0U);
  restore();
  ASSERT_EQ(held().size(), 2U);
  for (const auto& item : held()) {
    const auto cancel = bytes_of({own_request::cancel_held{item.id}});
    const auto results = apply(evaluate({cancel, cancel}));
    EXPECT_EQ(value_in_result<uint64_t>(*std::next(results.begin(), 1)), 1U);
    EXPECT_EQ(value_in_result<uint64_t>(*std::next(results.begin(), 2)), 0U);
  }
  EXPECT_TRUE(held().empty());
  order(own_request::set_held{0});
  pass(1000);
  EXPECT_EQ(read<clerk>("a"), "-1");
  EXPECT_EQ(due_tasks(), 0U);
}

TEST_F(shard_hold_test, an_import_can_hold_only_when_no_member_would_ignore_it) {
  members_.cluster = cluster_version::oldest_peer;
  leader_ = machine_of_entities<clerk, counter>();
  follower_ = machine_of_entities<clerk, counter>();
  EXPECT_EQ(order(own_request::set_held{1}), std::nullopt);
  EXPECT_FALSE(hooks_of(*follower_).awaits_release());
  members_.cluster = cluster_version::held_imports;
  EXPECT_EQ(order(own_request::set_held{1}), 0U);
  EXPECT_TRUE(hooks_of(*follower_).awaits_release());
}

}  // namespace
}  // namespace troupe::entity_detail
