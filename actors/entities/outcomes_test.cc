// What a leader logs for requests, timers and calls, and what a follower makes of it.
#include "absl/strings/match.h"
#include "actors/entities/outcomes_fixture.h"
#include "actors/protocol/state/wrapper_hooks.h"

namespace troupe::entity_detail {
namespace {

TEST_F(outcomes_test, a_replica_runs_no_code_of_the_program_and_gets_what_the_leader_has_drawn) {
  begin_lottery();
  const auto logged = evaluate({to<lottery<1>>("a", add{5}), to<lottery<1>>("a", add{5})});
  EXPECT_EQ(read<lottery<1>>("a"), "0");
  const auto before = samples::outcomes::runs_of_user_code;
  const auto drawn = commit(logged).back();
  ASSERT_EQ(restart<lottery<1>>(follower_), absl::OkStatus());
  EXPECT_EQ(samples::outcomes::runs_of_user_code, before);
  EXPECT_EQ(read<lottery<1>>("a"), drawn);
}

TEST_F(outcomes_test, a_small_change_of_100_kib_logs_less_than_1_kib) {
  begin_lottery();
  const auto log = [this](int64_t tickets) {
    const auto logged = evaluate({to<lottery<1>>("a", add{tickets})});
    const auto drawn = commit(logged).back();
    EXPECT_EQ(read<lottery<1>>("a"), drawn);
    return logged.bytes().size();
  };
  EXPECT_GT(log(11'000), 100U << 10);
  EXPECT_LT(log(0), 100U) << "one number";
  EXPECT_LT(log(3), 1024U) << "and three more places in a hash table";
}

TEST_F(outcomes_test, the_writes_of_one_evaluation_see_each_other_and_its_due_timers) {
  const plan timer{.delay_ms = 10, .later = {{.add = 100}}};
  ASSERT_EQ(write(to("a", timer)), "1");
  now_ += 10;
  EXPECT_EQ(write_all({to("a", add{1}), to("a", plan{.cancel = 1}), to("a", timer),
                       to("b", plan{.cancel = 2}), to("a", plan{.cancel = 2}),
                       to("a", plan{.cancel = 2}), to("a", timer), to("a", plan{.erases = true}),
                       to("a", plan{.cancel = 3}), to("a", add{1})}),
            (texts{"101", "0", "2", "0", "1", "0", "3", "0", "0", "1"}));
  EXPECT_FALSE(leader_->due());
}

TEST_F(outcomes_test, an_outcome_is_void_if_one_that_it_has_seen_is_left_out) {
  const auto logged = evaluate({to("a", add{1}), to("a", add{10})});
  auto rest = logged.view();
  take_front(rest, 2);
  EXPECT_EQ(commit(rest), texts{"postponed"});
  EXPECT_EQ(write(to("a", add{10})), "10");
}

TEST_F(outcomes_test, a_call_is_handled_once_also_if_its_repetition_shares_the_evaluation) {
  const auto answers = write_all({calls_of(1, "a", add{1}), calls_of(1, "a", add{1})});
  EXPECT_EQ(answers.at(1), answers.at(0)) << "only the last attempt may still have a receiver";
  ASSERT_EQ((restart<counter, buyer>(leader_)), absl::OkStatus());
  write(calls_of(1, "a", add{1}));
  write_all({bytes_of({own_request::pause_calls{100}}), calls_of(2, "a", add{10})});
  EXPECT_EQ(read("a"), "1");
}

TEST_F(outcomes_test, a_client_can_send_neither_an_outcome_nor_a_timer) {
  const auto logged = evaluate({to("a", add{1})});
  EXPECT_EQ(write(std::string(*++logged.begin())), "raft: only a leader approves");
  EXPECT_EQ(write(entry_of(timer_of<counter, plan>{"a", 1, {.add = 1}})),
            "raft: the bytes are no request");
  EXPECT_EQ(read("a"), "0");
}

TEST_F(outcomes_test,
       a_new_field_waits_for_all_members_and_ends_the_way_back_only_when_it_is_used) {
  begin_lottery();
  write_all({});
  ASSERT_EQ(restart<lottery<2>>(leader_), absl::OkStatus());
  const auto drawn = write(to<lottery<2>>("a", add{1}));
  EXPECT_NE(write(to<lottery<2>>("a", add{-1})).find("field 3 (refunds) is used"),
            std::string::npos);
  EXPECT_EQ(read<lottery<1>>("a"), drawn);
  ASSERT_EQ(restart<lottery<2>>(follower_), absl::OkStatus());
  write(to<lottery<2>>("a", add{1}));
  auto copy = follower_;
  EXPECT_EQ(restart<lottery<1>>(copy), absl::OkStatus());
  const auto after_refund = write(to<lottery<2>>("a", add{-1}));
  EXPECT_EQ(read<lottery<2>>("a"), after_refund);
  EXPECT_FALSE(restart<lottery<1>>(follower_).ok());
}

TEST_F(outcomes_test,
       a_type_migrates_each_entity_once_although_another_has_raised_the_machine_version) {
  begin_lottery();
  members_.version = machine_version(1);
  texts entries;
  while (entries.size() < 1500)
    entries.push_back(to<lottery<1>>(std::to_string(entries.size()), add{}));
  const auto drawn = write_all(entries);
  for (auto* replica : {&leader_, &follower_})
    ASSERT_EQ(restart<lottery<2>>(*replica), absl::OkStatus());
  write_all({});
  EXPECT_EQ(read<lottery<2>>("999"), drawn[999]) << "there was no order";
  members_.may_switch = true;
  write_all({});
  EXPECT_TRUE(leader_->due()) << "it goes in steps";
  EXPECT_EQ(read<lottery<2>>("999"), "-" + drawn[999]);
  ASSERT_EQ(restart<lottery<2>>(leader_), absl::OkStatus());
  while (leader_->due()) pass(1);
  for (const int key : {0, 999}) EXPECT_EQ(read<lottery<2>>(std::to_string(key)), "-" + drawn[key]);
  EXPECT_TRUE(
      absl::EndsWith(restart<lottery<1>>(follower_).message(),
                     "lottery: the data has version 1, and the program supports version 0"));
}

TEST_F(outcomes_test, a_migration_that_throws_fails_only_its_key_and_shows_as_a_problem) {
  begin_lottery();
  const auto drawn = write_all({to<lottery<1>>("a", add{13}), to<lottery<1>>("b", add{})});
  members_.version = machine_version(1);
  members_.may_switch = true;
  for (auto* replica : {&leader_, &follower_})
    ASSERT_EQ(restart<lottery<2>>(*replica), absl::OkStatus());
  EXPECT_TRUE(write(to<lottery<2>>("a", add{})).starts_with("raft: migrate has failed"));
  EXPECT_EQ(read<lottery<2>>("b"), "-" + drawn[1]);
  EXPECT_NE(query(bytes_of({own_request::pending_calls{}})).find("lottery cannot be migrated"),
            std::string::npos);
}

TEST_F(outcomes_test, the_switch_keeps_states_timers_and_failures_and_asks_for_a_snapshot) {
  frames requests;
  requests.add(to(
      "a", plan{.add = 1, .delay_ms = 100, .later = {{.add = 10}, {.add = 100}}, .padding = 1000}));
  requests.add(to("b", plan{.delay_ms = 1, .later = {{.add = 1, .throws_below = 5}}}));
  ASSERT_EQ(commit(requests), (texts{"2", "3"}));
  ASSERT_EQ((restart<counter, buyer>(follower_)), absl::OkStatus());
  now_ += 1;
  EXPECT_EQ(write_all({to("a", plan{.cancel = 2}), to("b", add{5})}), (texts{"1", "5"}));
  EXPECT_EQ(hooks_of(*follower_).unreadable_up_to(), log_index(3));
  EXPECT_EQ(failures().count, 1U);
  pass(entity_write::retry_ms);
  EXPECT_EQ(read("a") + " " + read("b"), "11 6");
  EXPECT_EQ(failures().count, 0U);
}

TEST_F(outcomes_test, a_full_queue_postpones_only_its_key_until_the_target_has_stalled) {
  const plan one_more{.to = {"full"}};
  EXPECT_EQ(write_all({to("a", plan{.to = texts(share, "full")}), to("a", one_more),
                       to("a", add{1}), to("b", one_more)}),
            (texts{"0", "postponed", "postponed", "0"}));
  write(calls_of(1, "a", plan{.add = 10, .to = {"full"}}));
  EXPECT_EQ(read("a"), "10");
  pass(shard_draft::stall_ms);
  EXPECT_EQ(write(to("a", one_more)),
            "raft: too many calls wait for " + group_of_shard(shard_of("full", 4)));
}

TEST_F(outcomes_test, timers_that_wait_for_a_full_queue_keep_their_order_and_let_other_keys_pass) {
  write(to("a",
           plan{.delay_ms = 1, .later = {{.add = 1, .to = {"full"}}}, .to = texts(share, "full")}));
  write(to("a", plan{.delay_ms = 2, .later = std::vector<plan>(600, {.add = 1})}));
  write(to("b", plan{.delay_ms = 3, .later = {{.add = 1}}}));
  pass(3);
  pass(100);
  EXPECT_EQ(read("a") + " " + read("b"), "0 1");
  fail_calls_to("full");
  pass(100);
  EXPECT_EQ(read("a"), "601");
}

TEST_F(outcomes_test, a_key_with_too_many_timers_stops_no_other_and_can_replace_one_or_be_erased) {
  plan large{.delay_ms = 1, .later = {{.next = std::string(16 << 20, 'x')}}};
  for (int id = 1; id <= 16; ++id) ASSERT_EQ(write(to("a", large)), std::to_string(id));
  EXPECT_EQ(write(to("a", large)), "raft: the entity has too many timers");
  large.cancel = 1;
  EXPECT_EQ(write(to("a", large)), "17");
  EXPECT_EQ(write(to("b", large)), "18");
  EXPECT_EQ(write(to("a", plan{.erases = true})), "0");
  EXPECT_EQ(write(to("a", large)), "19");
}

TEST_F(outcomes_test, an_operator_lists_retries_and_drops_a_response_that_keeps_failing) {
  for (const auto* key : {"a", "b"}) write(to<buyer>(key, plan{.to = {"x", "x"}}));
  fail_calls_to("x");
  ASSERT_EQ((restart<counter, buyer>(follower_)), absl::OkStatus());
  const auto listed = failures().oldest;
  ASSERT_EQ(listed.size(), 2U);
  EXPECT_EQ(listed[1].key, "b");
  EXPECT_NE(listed[1].error.find("not delivered"), std::string::npos);
  write(to<buyer>("a", plan{}));
  EXPECT_EQ(value_in_result<uint64_t>(propose({for_shard(shard_request::retry_failures)})), 2U);
  pass(1);
  EXPECT_EQ(read<buyer>("a"), "0");
  EXPECT_EQ(failures().count, 1U);
  write(bytes_of({for_shard(shard_request::drop_failure, listed[1].id)}));
  EXPECT_EQ(failures().count, 0U);
  EXPECT_FALSE(leader_->due());
}

TEST_F(outcomes_test, a_far_timer_saturates_but_wraps_around_in_a_log_of_requests) {
  frames far;
  far.add(to("a", plan{.delay_ms = INT64_MAX, .later = {{.add = 1}}}));
  commit(far);
  write(std::string(*far.begin()));
  pass(uint64_t{1} << 47);
  EXPECT_EQ(read("a"), "1");
}

// -- idempotency keys -----------------------------------------------------------------------------

std::string with_key(const std::string& key, const std::string& entry) {
  return bytes_of({own_request::idempotent{},
                   codec::encode(idempotent_request{key, codec::hash_of(entry), entry})});
}

TEST_F(outcomes_test, an_idempotency_key_gives_one_effect_and_one_answer_for_its_window) {
  const auto first = with_key("k", to("a", add{1}));
  EXPECT_EQ(write_all({first, first, with_key("k", to("b", add{5}))}),
            (texts{"1", "postponed", "5"}));
  std::swap(leader_, follower_);
  ASSERT_EQ((restart<counter, buyer>(leader_)), absl::OkStatus());
  now_ += 599'999;
  EXPECT_EQ(write(with_key("k", to("a", add{2}))), text_of(reused_key_result()));
  EXPECT_EQ(write(first), "1");
  pass(62'000);
  EXPECT_EQ(write(first), "2");
}

TEST_F(outcomes_test, a_key_keeps_the_error_of_a_handler_but_no_refusal_of_the_shard) {
  const auto declined = with_key("k", to("a", plan{.add = -1})),
             refused = with_key("l", to("a", add{5}));
  const auto error = write(declined);
  write(bytes_of({for_shard(shard_request::freeze, 1)}));
  EXPECT_EQ(write(refused), "raft: an operator has frozen the entities");
  write(bytes_of({for_shard(shard_request::freeze, 0)}));
  EXPECT_EQ(write_all({refused, declined}), (texts{"5", error}));
}

}  // namespace
}  // namespace troupe::entity_detail
