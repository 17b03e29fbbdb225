// Two replicas of one shard whose log has outcomes, without a cluster.
#include <memory>
#include <random>
#include <string>
#include <unordered_map>
#include <vector>

#include <gtest/gtest.h>

#include "absl/strings/match.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "actors/command_format.h"
#include "actors/replicated/entities/sample_entities.h"
#include "actors/replicated/entities/shard_draft.h"
#include "actors/replicated/entities/shard_machine.h"
#include "actors/replicated/entities/shard_requests.h"
#include "actors/replicated/types/own_request.h"

namespace samples::outcomes {

int runs_of_user_code = 0;

// The second release appends a field, and migrates.
template <int Release>
struct lottery {
  static constexpr const char* log_name = "lottery";
  static constexpr troupe::version_range versions{0, Release - 1};
  using messages = troupe::types<add, get>;
  int64_t drawn = 0, refunds = 0;
  std::unordered_map<int64_t, uint64_t> tickets;

  // Sells so many tickets, and draws a number.
  int64_t on(const add& m) {
    static std::random_device rng;
    for (int64_t i = 0; i < m.n; ++i) tickets[rng()] = rng();
    if (m.n < 0) ++refunds;
    return drawn = rng();
  }
  int64_t on(const get& /*m*/) const { return drawn; }
  void migrate(uint64_t /*to*/) {
    if (tickets.size() == 13) throw std::runtime_error("unlucky");
    drawn = -drawn;
  }

  friend auto inspect(auto& f, lottery& l) {
    ++runs_of_user_code;
    if constexpr (Release == 1) TROUPE_TRANSIENT(f, l.refunds);
    if constexpr (Release == 1)
      return TROUPE_FIELDS(f, l.drawn, l.tickets);
    else
      return TROUPE_FIELDS(f, l.drawn, l.tickets, l.refunds);
  }
};

// The second release appends a field to the result of a task, which its state keeps.
template <class Result>
struct draw {
  static constexpr const char* log_name = "draw";
  using result = Result;
};
template <class Result>
struct notary {
  static constexpr const char* log_name = "notary";
  using messages = troupe::types<add, get>;
  using tasks = troupe::types<draw<Result>>;
  Result last;

  static void on(const add& /*m*/, troupe::entity_effects<notary>& fx) { fx.run(draw<Result>{}); }
  void on(const troupe::response<draw<Result>, Result>& r) { last = r.result.value(); }
  int64_t on(const get& /*m*/) const { return last.drawn; }
  friend auto inspect(auto& f, notary& n) { return TROUPE_FIELDS(f, n.last); }
};

// It lists no response. Its handler for one throws once the entity is erased.
struct buyer {
  using messages = troupe::types<plan, get>;
  static constexpr size_t shard_count = 4;
  int64_t open = 0;

  int64_t on(const plan& p, troupe::entity_effects<buyer>& fx) {
    for (const auto& key : p.to) fx.call<counter>(key, add{p.pay});
    if (p.erases) fx.erase();
    return ++open;
  }
  int64_t on(const get& /*m*/) const { return open; }
  void on(const troupe::response<add, int64_t>& r) {
    if (open-- == 0) throw std::runtime_error(r.is_handler_error() ? "declined" : "not delivered");
  }

  friend auto inspect(auto& f, buyer& b) { return TROUPE_FIELDS(f, b.open); }
};

}  // namespace samples::outcomes

namespace troupe::entity_detail {
namespace {

using samples::add;
using samples::counter;
using samples::get;
using samples::plan;
using samples::outcomes::buyer;
using samples::outcomes::lottery;
using texts = std::vector<std::string>;

class outcomes_test : public testing::Test {
 protected:
  static constexpr size_t share = entity_write::max_waiting_calls / counter::shard_count;

  outcomes_test() { compat::register_types(); }
  void TearDown() override { EXPECT_EQ(digest_at(*leader_), digest_at(*follower_)); }

  static uint64_t digest_at(machine& m) {
    for (const auto source = m.begin_digest();;)
      if (const auto digest = source->next()) return digest->value;
  }
  static std::string text_of(std::string_view result) {
    if (result == postponed_result()) return "postponed";
    const auto number = value_in_result<int64_t>(result);
    return number ? std::to_string(*number) : to_text(error_in(result));
  }
  template <class E = counter>
  static std::string to(const std::string& key, auto m) {
    return entry_for_entity<E>(key, std::move(m));
  }
  static std::string calls_of(uint64_t id, const std::string& key, auto m) {
    const auto call = entry_of(request_to<counter, decltype(m)>{key, {1, "x"}, m});
    return bytes_of({own_request::calls{},
                     codec::encode(types_envelope{.source = 1, .messages = {{id, call}}})});
  }

  // Logs any decisions, and returns the work that was due and the replacements.
  frames evaluate(const texts& entries) {
    members_.descriptions[node_id(2)] = follower_->format()->description();
    auto commands = leader_->format()->opening_for(members_);
    for (const auto& entry : entries) commands.add(entry);
    for (;;) {
      frames replacements;
      leader_->evaluate({now_}, commands, replacements);
      auto rest = replacements.view();
      const auto decision = take_front(rest, 1);
      if ((*decision.begin()).empty()) return frames(rest);
      commit(decision);
    }
  }
  texts commit(frames_view entries) {
    frames results;
    for (auto* replica : {follower_.get(), leader_.get()}) {
      results.clear();
      replica->set_time(now_);
      replica->apply(next_, entries, results);
    }
    next_ += entries.size();
    texts all;
    for (const auto result : results) all.push_back(text_of(result));
    return all;
  }
  texts write_all(const texts& entries) {
    const auto results = commit(evaluate(entries));
    return {results.begin() + 1, results.end()};
  }
  std::string write(const std::string& entry) { return write_all({entry}).front(); }
  void pass(uint64_t ms) {
    now_ += ms;
    while (leader_->due() && leader_->due() <= now_) write_all({});
  }
  std::string query(const std::string& entry) {
    frames results;
    follower_->query(entry, results);
    return std::string(*results.begin());
  }
  template <class E = counter>
  std::string read(const std::string& key) {
    return text_of(query(to<E>(key, get{})));
  }
  void fail_calls_to(const std::string& key) {
    const auto& target = group_of_shard(shard_of(key, 4));
    const auto waiting = [&] {
      return value_in_result<call_backlogs>(query(bytes_of({own_request::waiting_calls{}})))
          .value_or(call_backlogs());
    };
    while (waiting().contains(target)) write(bytes_of({own_request::fail_calls{}, target}));
  }
  entity_failures failures() {
    return value_in_result<entity_failures>(query(bytes_of({own_request::failures{}})))
        .value_or(entity_failures());
  }
  template <class... Es>
  absl::Status restart(std::shared_ptr<machine>& replica) {
    auto next = machine_of_entities<Es...>();
    next->set_version(members_.version);
    auto restored = next->restore(*replica->begin_snapshot());
    if (restored.ok()) replica = std::move(next);
    return restored;
  }
  void begin_lottery() {
    leader_ = machine_of_entities<lottery<1>>();
    follower_ = machine_of_entities<lottery<1>>();
  }

  std::shared_ptr<machine> leader_ = machine_of_entities<counter, buyer>(),
                           follower_ = machine_of_entities<counter, buyer>();
  command_format::readers members_{.has_all = true, .cluster = cluster_version::outcomes};
  log_time now_{1000};
  log_index next_{1};
};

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
  EXPECT_EQ(follower_->unreadable_up_to(), log_index(3));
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
  for (const auto* key : {"a", "b"}) write(to<buyer>(key, plan{.to = {"x"}, .erases = true}));
  fail_calls_to("x");
  ASSERT_EQ((restart<counter, buyer>(follower_)), absl::OkStatus());
  const auto listed = failures().oldest;
  ASSERT_EQ(listed.size(), 2U);
  EXPECT_EQ(listed[1].key, "b");
  EXPECT_NE(listed[1].error.find("not delivered"), std::string::npos);
  write_all({to<buyer>("a", plan{}), bytes_of({own_request::retry_failures{}})});
  pass(1);
  EXPECT_EQ(read<buyer>("a"), "0");
  EXPECT_EQ(failures().count, 1U);
  write(bytes_of({own_request::drop_failure{listed[1].id}}));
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
  write(bytes_of({own_request::freeze{1}}));
  EXPECT_EQ(write(refused), "raft: an operator has frozen the entities");
  write(bytes_of({own_request::freeze{0}}));
  EXPECT_EQ(write_all({refused, declined}), (texts{"5", error}));
}

// -- tasks, the feed, and imports -----------------------------------------------------------------

class outside_test : public outcomes_test {
 protected:
  using clerk = samples::clerk;

  outside_test() { begin_cluster(); }
  void begin_cluster() {
    leader_ = machine_of_entities<clerk>();
    follower_ = machine_of_entities<clerk>();
    write_all({});
  }
  template <class Result>
  Result answer(own_request::any request, const auto& payload) {
    return value_in_result<Result>(query(bytes_of({request, codec::encode(payload)}))).value();
  }
  std::string tell(const std::string& key, const plan& p) { return write(to<clerk>(key, p)); }

  task_batch due() {
    return answer<task_batch>(own_request::due_tasks{},
                              task_poll{{{id_of<task_of<clerk, samples::mail>>(), 100}}});
  }
  task_list tasks() { return answer<task_list>(own_request::tasks{}, 0); }
  static std::string report(const due_task& t, std::optional<int64_t> result,
                            bool is_last = false) {
    const auto bytes = result ? result_with(*result) : error_result(make_error(raft_errc::busy));
    return bytes_of(
        {own_request::task_results{},
         codec::encode(task_reports{{{t.agenda_id, t.failed_attempts, bytes, 500, is_last}}})});
  }

  std::string changes() {
    const auto page =
        answer<change_page>(own_request::changes{}, change_query{id_of<clerk>(), position_});
    position_ = page.next;
    std::string text = page.next ? "" : "again";
    for (const auto& [key, state] : page.states)
      text +=
          key + "=" + (state ? std::to_string(decode_state<clerk>(*state).total) : "erased") + " ";
    return text;
  }

  texts exported() {
    return absl::StrSplit(
        answer<exported_page>(own_request::export_page{}, export_query{"clerk"}).lines, '\n',
        absl::SkipEmpty());
  }
  static std::string import_of(const texts& lines) {
    return bytes_of({own_request::import_lines{}, codec::encode(lines)});
  }

  std::optional<feed_position> position_;
};

TEST_F(outside_test, a_task_has_one_response_and_outlives_its_entity_but_not_a_failed_write) {
  tell("a", {.to = {"x"}, .refuses = true});
  tell("a", {.to = {"y"}});
  EXPECT_EQ(tell("a", {.cancel = 1, .erases = true}), "0");
  EXPECT_FALSE(leader_->due());
  ASSERT_EQ(restart<clerk>(leader_), absl::OkStatus());
  const auto found = due();
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(write(found[0].entry), "raft: the bytes are no request");
  write_all({report(found[0], 7), report(found[0], 7)});
  write(report(found[0], 7));
  EXPECT_EQ(read<clerk>("a"), "7");
  EXPECT_EQ(tasks().count, 0U);
}

TEST_F(outside_test, a_failed_task_waits_for_its_backoff_and_holds_up_no_other) {
  tell("a", {.to = {"x", "y"}});
  const auto first = due();
  write_all({report(first.at(0), {}), report(first.at(1), 10)});
  write(report(first[0], {}, /*is_last=*/true));  // of an earlier leader
  EXPECT_EQ(read<clerk>("a"), "10");
  ASSERT_EQ(restart<clerk>(follower_), absl::OkStatus());
  pass(499);
  EXPECT_TRUE(due().empty());
  pass(1);
  EXPECT_EQ(due().at(0).entry, first[0].entry);
  write(report(due().at(0), {}, /*is_last=*/true));
  EXPECT_EQ(read<clerk>("a"), "9");
}

TEST_F(outside_test, an_operator_sees_retries_and_fails_a_task) {
  tell("a", {.to = {"x"}});
  for (int i = 0; i < 5; ++i) {
    write(report(due().at(0), {}));
    write(bytes_of({own_request::retry_tasks{}}));
  }
  EXPECT_NE(query(bytes_of({own_request::pending_calls{}})).find("1 task keeps failing"),
            std::string::npos);
  write_all(
      {bytes_of({own_request::fail_task{}, tasks().oldest.at(0).id}), report(due().at(0), 7)});
  EXPECT_EQ(read<clerk>("a"), "-1");
}

TEST_F(outside_test, a_response_whose_handler_fails_is_repeated_without_its_task) {
  tell("a", {.to = {"x"}});
  write(report(due().at(0), -100));
  EXPECT_EQ(tasks().count, 0U);
  tell("a", {.add = 101});
  pass(entity_write::retry_ms);
  EXPECT_EQ(read<clerk>("a"), "1");
}

TEST_F(outside_test, a_result_that_a_member_cannot_read_waits_and_is_no_failed_attempt) {
  using newer = samples::outcomes::notary<lottery<2>>;
  leader_ = machine_of_entities<newer>();
  follower_ = machine_of_entities<samples::outcomes::notary<lottery<1>>>();
  write(to<newer>("a", add{}));
  const task_reports done{{{1, 0, result_with(lottery<2>{.drawn = 7, .refunds = 1})}}};
  const auto command = bytes_of({own_request::task_results{}, codec::encode(done)});
  const auto logged = evaluate({command});
  EXPECT_NE(logged.bytes().find("(refunds) is used"), std::string::npos);
  commit(logged);
  EXPECT_EQ(tasks().oldest.at(0).failed_attempts, 0U);
  ASSERT_EQ(restart<newer>(follower_), absl::OkStatus());
  write(command);
  EXPECT_EQ(read<newer>("a"), "7");
}

TEST_F(outside_test, a_feed_has_the_newest_state_or_the_erasure_of_each_key_at_any_replica) {
  for (const auto* key : {"a", "b", "gone", "a"}) tell(key, {.add = 1});
  tell("gone", {.erases = true});
  EXPECT_EQ(changes(), "b=1 a=2 ");
  EXPECT_EQ(changes(), "");
  for (const auto* key : {"a", "b"}) tell(key, {.erases = true});
  tell("a", {.add = 5});
  std::swap(leader_, follower_);
  ASSERT_EQ(restart<clerk>(follower_), absl::OkStatus());
  EXPECT_EQ(changes(), "a=erased b=erased a=5 ");
}

TEST_F(outside_test, only_a_reader_that_has_missed_an_erasure_begins_again) {
  for (const auto* key : {"a", "b"}) tell(key, {.add = 1});
  changes();
  const auto slow = position_;
  tell("b", {.erases = true});
  changes();
  now_ += 3'600'000;
  write_all({});
  EXPECT_EQ(changes(), "");
  position_ = slow;
  EXPECT_EQ(changes(), "again");
  EXPECT_EQ(changes(), "a=1 ");
  EXPECT_EQ(changes(), "");
}

TEST_F(outside_test, an_import_keeps_the_ids_of_timers_and_tasks_also_if_two_shards_had_the_same) {
  texts lines;
  for (const auto* key : {"a", "\xff"}) {
    ASSERT_EQ(tell(key, {.add = 1, .delay_ms = 50, .later = {{.add = 10}}}), "1");
    lines.push_back(exported().at(0));
    begin_cluster();
  }
  tell("erased", {.to = {"x"}, .erases = true});
  const auto task = due().at(0).entry;
  lines.push_back(exported().at(0));
  begin_cluster();
  write_all({bytes_of({own_request::freeze{1}}), import_of(lines), import_of(lines)});
  write(import_of(lines));
  EXPECT_TRUE(due().empty() && !leader_->due());
  write(bytes_of({own_request::freeze{0}}));
  ASSERT_EQ(due().size(), 1U);
  EXPECT_EQ(due()[0].entry, task);
  EXPECT_EQ(tell("a", {.cancel = 1}), "1");
  pass(50);
  EXPECT_EQ(read<clerk>("a") + " " + read<clerk>("\xff"), "1 11");
}

TEST_F(outside_test, two_imported_timers_with_one_id_fail_and_are_dropped_each_by_itself) {
  tell("a", {.delay_ms = 5, .later = {{.refuses = true}}});
  write(import_of({absl::StrReplaceAll(exported().at(0), {{R"("a")", R"("b")"}})}));
  pass(5);
  const auto listed = failures().oldest;
  ASSERT_EQ(listed.size(), 2U);
  EXPECT_TRUE(listed[0].is_timer && listed[1].is_timer);
  write(bytes_of({own_request::drop_failure{listed[0].id}}));
  EXPECT_EQ(failures().oldest.at(0).key, "b");
  tell("b", {.cancel = 1});
  EXPECT_EQ(failures().count, 0U);
}

TEST_F(outside_test, an_import_names_what_is_wrong_in_a_line) {
  const auto error_of = [&](const std::string& rest) {
    return answer<import_result>(own_request::check_import{},
                                 texts{R"({"type":"clerk","key":"a")" + rest + "}"})
        .error;
  };
  EXPECT_EQ(error_of(R"(,"state":{})"), "");
  EXPECT_EQ(error_of(""), "it has no state");
  EXPECT_EQ(error_of(R"(,"state":{"sum":1})"), "state: sum: there is no such field, only total");
  EXPECT_EQ(error_of(R"(,"state":{"total":1,"total":2})"), "state.total: it is there twice");
  EXPECT_EQ(error_of(R"(,"state":{},"version":1)"),
            "state: it has version 1, and the shard takes version 0");
  EXPECT_EQ(error_of(R"(,"state":{},"timers":[{"id":1,"name":"x"}])"),
            "timers: this type of entity has none with the name x");
}

TEST(entity_world_test, runs_tasks_with_a_function) {
  entity_world<samples::clerk> world;
  world.ask<samples::clerk>("a", plan{.to = {"xyz", ""}});
  const auto work = [](const std::string& /*id*/,
                       const samples::mail& t) -> caf::expected<int64_t> {
    if (t.to.empty()) return make_error(raft_errc::invalid);
    return std::ssize(t.to);
  };
  EXPECT_EQ(world.run_tasks<samples::mail>(work), 2U);
  EXPECT_EQ(*world.ask<samples::clerk>("a", get{}), 2);
}

TEST(entity_report_test, has_the_state_and_only_the_timers_and_calls_of_that_entity) {
  local_shard shard(shard_description<counter>(), log_time(1000));
  shard.write(entry_for_entity<counter>("a", plan{.add = 2, .to = {"b"}, .pay = 7}));
  shard.write(entry_for_entity<counter>("b", plan{.delay_ms = 5, .later = std::vector<plan>(101)}));
  const auto report_of = [&](const std::string& key) {
    const auto names = codec::encode(std::pair(std::string("counter"), key));
    return value_in_result<std::string>(shard.read(bytes_of({own_request::entity{}, names})))
        .value();
  };
  EXPECT_EQ(report_of("a"),
            R"({"type":"samples::counter","key":"a","shard":"","state":{"total":2,"padding":""},)"
            R"("timers":{"count":0,"first":[]},"calls":{"count":1,"first":[{"id":1,"to":"b",)"
            R"("name":"samples::counter/samples::add","message":{"n":7}}]},)"
            R"("tasks":{"count":0,"first":[]}})");
  const auto other = report_of("b");
  EXPECT_NE(other.find(R"("timers":{"count":101,"first":[{"id":2,"due_ms":1005,)"), other.npos);
  EXPECT_EQ(other.find(R"("id":102)"), other.npos);
  EXPECT_NE(other.find(R"("calls":{"count":0,"first":[]})"), other.npos);
}

}  // namespace
}  // namespace troupe::entity_detail
