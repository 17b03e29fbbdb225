// Committed work ends, although handlers are slow, suspected or at a limit.
#include <functional>
#include <new>

#include "absl/strings/match.h"
#include "actors/entities/outcomes_fixture.h"
#include "actors/protocol/recorder/machine_activity.h"

namespace samples::progress {

inline troupe::instant clock_time;
inline std::function<void(const std::string& note)> on_job;

struct job {
  std::string note;
  int64_t ms = 0;
  uint64_t result_bytes = 0;
  friend auto inspect(auto& f, job& m) { return TROUPE_FIELDS(f, m.note, m.ms, m.result_bytes); }
};
struct order {
  std::string to;  // empty: the jobs are timers
  std::vector<job> jobs;
  friend auto inspect(auto& f, order& m) { return TROUPE_FIELDS(f, m.to, m.jobs); }
};

// Keeps the notes of its jobs. The note "clear" drops them.
template <int Release = 1>
struct worker {
  static constexpr const char* log_name = "worker";
  static constexpr troupe::version_range versions{0, Release - 1};
  using messages = troupe::types<job, order, notes>;
  using timers = troupe::types<job>;
  std::string text;

  std::string on(const job& m) {
    clock_time += std::chrono::milliseconds(m.ms);
    if (on_job) on_job(m.note);
    text = m.note == "clear" ? "" : text + m.note;
    return std::string(m.result_bytes, 'r');
  }
  static void on(const order& m, troupe::entity_effects<worker>& fx) {
    for (const auto& j : m.jobs) {
      if (m.to.empty())
        fx.after(std::chrono::milliseconds(1), j);
      else
        fx.call(m.to, j);
    }
  }
  std::string on(const notes& /*m*/) const { return text; }
  void migrate(uint64_t /*to*/) { on(job{"m", 20}); }
  friend auto inspect(auto& f, worker& w) { return TROUPE_FIELDS(f, w.text); }
};

// Calls workers, and keeps their responses, which take as long as the jobs.
struct client {
  using messages = troupe::types<order, notes>;
  std::string text;

  static void on(const order& m, troupe::entity_effects<client>& fx) {
    for (const auto& j : m.jobs) fx.call<worker<>>(m.to, j);
  }
  void on(const troupe::response<job, std::string>& r) {
    clock_time += std::chrono::milliseconds(r.request.ms);
    text += std::to_string(r.id) + r.result.value_or(" failed") + ";";
  }
  void on(const troupe::unanswered<job>& u) { text += std::to_string(u.id) + " lost;"; }
  std::string on(const notes& /*m*/) const { return text; }
  friend auto inspect(auto& f, client& c) { return TROUPE_FIELDS(f, c.text); }
};

}  // namespace samples::progress

namespace troupe::entity_detail {
namespace {

namespace sample = samples::progress;
using sample::job;
using sample::order;
using sample::worker;
using suspect_state = core::suspect::state;

class progress_test : public outcomes_test {
 protected:
  progress_test() {
    leader_ = machine_of_entities<worker<>, sample::client>();
    follower_ = machine_of_entities<worker<>, sample::client>();
    members_.cluster = cluster_version::newest;
    begin_process();
    write_all({});
  }
  void TearDown() override {
    sample::on_job = nullptr;
    outcomes_test::TearDown();
  }

  template <class E = worker<>>
  std::string notes_of(const std::string& key) {
    return value_in_result<std::string>(query(to<E>(key, samples::notes{}))).value_or("?");
  }
  template <class E = worker<>>
  void call(const std::string& from, const std::string& target, std::vector<job> jobs) {
    write(to<E>(from, order{target, std::move(jobs)}));
  }
  // Checks that the evaluation is short.
  std::string propose(const own_entry& command) override {
    const auto began = sample::clock_time;
    auto result = outcomes_test::propose(command);
    EXPECT_LT(sample::clock_time - began, 3 * machine_activity::time_slice::length);
    return result;
  }
  // Does what a front does, once.
  void send_again(texts& waiting) {
    const auto results = write_all(waiting);
    size_t i = 0;
    std::erase_if(waiting, [&](const auto& /*write*/) { return results[i++] != "postponed"; });
  }
  void deliver_calls() { deliver_all(shard_description<worker<>, sample::client>()); }
  void pass_and_deliver(uint64_t ms) {
    sample::clock_time += std::chrono::milliseconds(ms);
    pass(ms);
    deliver_calls();
  }
  // The next job with this note never ends, as if its node had, and is reported in this state.
  void end_node_in(const std::string& note, suspect_state is) {
    core::suspect running;
    sample::on_job = [&](const std::string& of) {
      if (of == note && running.fingerprint == 0) running = activity_->running_request();
    };
    texts all;
    for (const auto& [target, batch] : poll().of_target)
      all.push_back(bytes_of(
          {own_request::calls{},
           codec::encode(types_envelope{.source = batch.caller, .messages = batch.calls})}));
    evaluate(all);
    sample::on_job = nullptr;
    ASSERT_NE(running.fingerprint, 0U);
    begin_process();
    last_report_ = {.at = node_id(2), .fingerprint = running.fingerprint, .is = is};
    activity_->hear(last_report_);
  }
  void begin_process() {
    working_.reset();
    activity_.emplace(recorder(), nullptr, [] { return sample::clock_time; });
    activity_->connect(holds_, nullptr);
    working_.emplace(*activity_, machine_work::visit, log_index());
  }

  const std::shared_ptr<handler_holds> holds_ = std::make_shared<handler_holds>();
  core::suspect last_report_;
  std::optional<machine_activity> activity_;
  std::optional<machine_activity::scope> working_;
};

// -- backlogs -------------------------------------------------------------------------------------

TEST_F(progress_test, a_backlog_of_calls_and_responses_drains_in_short_evaluations) {
  call<sample::client>("ann", "bob", std::vector<job>(100, {"x", 20}));
  deliver_calls();
  EXPECT_EQ(notes_of("bob"), std::string(100, 'x'));
  EXPECT_EQ(std::ranges::count(notes_of<sample::client>("ann"), ';'), 100);
}

TEST_F(progress_test, a_backlog_of_timers_lets_a_write_through_at_its_second_attempt) {
  call("bob", "", std::vector<job>(100, {"x", 20}));
  now_ += 1;
  const auto other = to<worker<>>("ann", job{"a"});
  EXPECT_EQ(write(other), "postponed");
  EXPECT_EQ(notes_of("bob"), "xxx");
  write(other);
  EXPECT_EQ(notes_of("ann"), "a");
  pass(0);
  EXPECT_EQ(notes_of("bob"), std::string(100, 'x'));
}

TEST_F(progress_test, the_slow_writes_of_one_key_keep_their_order_and_let_another_key_pass) {
  texts waiting;
  for (const auto* note : {"1", "2", "3", "4"})
    waiting.push_back(to<worker<>>("bob", job{note, 60}));
  waiting.push_back(to<worker<>>("ann", job{"a"}));
  send_again(waiting);
  send_again(waiting);
  EXPECT_EQ(notes_of("bob") + notes_of("ann"), "12a");
  while (!waiting.empty()) send_again(waiting);
  EXPECT_EQ(notes_of("bob"), "1234");
}

TEST_F(progress_test, many_backlogs_advance_evenly_and_postpone_no_quick_write) {
  texts waiting;
  for (int key = 0; key < 20; ++key)
    waiting.insert(waiting.end(), 10, to<worker<>>(std::to_string(key), job{"x", 60}));
  for (int i = 0; i < 20; ++i) send_again(waiting);
  for (int i = 0; i < 42; ++i) {
    waiting.push_back(to<worker<>>("ann", job{"a"}));
    send_again(waiting);
  }
  EXPECT_EQ(notes_of("ann"), std::string(42, 'a'));
  for (int key = 0; key < 20; ++key) EXPECT_NEAR(notes_of(std::to_string(key)).size(), 4, 1) << key;
}

TEST_F(progress_test, slow_keys_take_turns_although_their_front_pauses) {
  texts waiting;
  for (const auto* key : {"ann", "bob"})
    waiting.insert(waiting.end(), 20, to<worker<>>(key, job{"x", 60}));
  for (int i = 0; i < 15; ++i) {
    send_again(waiting);
    write_all({});
  }
  EXPECT_NEAR(notes_of("ann").size(), notes_of("bob").size(), 2);
}

TEST_F(progress_test, a_backlog_that_always_arrives_behind_the_timers_gets_its_turns) {
  call("bob", "", std::vector<job>(100, {"x", 60}));
  now_ += 1;
  texts waiting(20, to<worker<>>("ann", job{"a", 60}));
  for (int i = 0; i < 20; ++i) {
    send_again(waiting);
    write_all({});
  }
  EXPECT_GE(notes_of("ann").size(), 6U);
}

TEST_F(progress_test, a_slow_write_that_keeps_nobody_waiting_is_never_postponed) {
  for (int i = 0; i < 3; ++i) EXPECT_NE(write(to<worker<>>("bob", job{"x", 500})), "postponed");
}

TEST_F(progress_test, a_slow_migration_and_a_slow_import_go_in_short_steps) {
  for (int key = 0; key < 20; ++key) write(to<worker<>>(std::to_string(key), job{"x"}));
  members_.version = machine_version(1);
  members_.may_switch = true;
  for (auto* replica : {&leader_, &follower_})
    ASSERT_EQ((restart<worker<2>, sample::client>(*replica)), absl::OkStatus());
  int migrated = 0;
  sample::on_job = [&](const std::string& /*note*/) { ++migrated; };
  write_all({});
  EXPECT_EQ(migrated, 3);
  while (leader_->due()) pass(1);
  EXPECT_EQ(migrated, 20);
  texts lines;
  while (lines.size() < 20)
    lines.push_back(absl::StrCat(R"({"type":"worker","version":0,"state":{"text":""},"key":"new)",
                                 lines.size(), "\"}"));
  const auto imported = value_in_result<import_result>(
      propose({for_shard(shard_request::import_lines), codec::encode(lines)}));
  EXPECT_EQ(imported.value().taken, 3U) << imported->error;
}

// -- suspicions -----------------------------------------------------------------------------------

TEST_F(progress_test, a_call_that_has_crashed_a_node_holds_up_only_those_of_its_two_entities) {
  call<sample::client>("ann", "bob", {{"1"}, {"2"}, {"2"}});
  call("cid", "bob", {{"2"}});
  end_node_in("2", suspect_state::harmful);
  pass_and_deliver(1);
  EXPECT_EQ(notes_of("bob"), "12");
  EXPECT_EQ(notes_of<sample::client>("ann"), "1;");
  EXPECT_TRUE(poll().of_target.empty());
  EXPECT_TRUE(absl::StrContains(poll().problem, "is set aside"));
  for (auto* replica : {&leader_, &follower_})
    ASSERT_EQ((restart<worker<>, sample::client>(*replica)), absl::OkStatus());
  call<sample::client>("ann", "bob", {{"3"}});
  deliver_calls();
  pass_and_deliver(3'600'000);
  ASSERT_EQ(set_aside().count, 1U);
  EXPECT_TRUE(absl::EndsWith(set_aside().oldest[0].error, "ann; 2 more wait behind it)"));
  propose({for_shard(shard_request::retry_failures)});
  pass_and_deliver(1);
  EXPECT_EQ(notes_of("bob"), "12223");
  EXPECT_EQ(notes_of<sample::client>("ann"), "1;2;3;7;");
  EXPECT_EQ(poll().problem, "");
}

TEST_F(progress_test, an_operator_drops_a_call_and_its_sender_gets_an_error) {
  call<sample::client>("ann", "bob", {{"1"}, {"2"}});
  end_node_in("1", suspect_state::harmful);
  deliver_calls();
  const auto listed = set_aside().oldest;
  ASSERT_EQ(listed.size(), 1U);
  propose({for_shard(shard_request::drop_failure, listed[0].id)});
  pass_and_deliver(1);
  EXPECT_EQ(notes_of("bob"), "2");
  EXPECT_EQ(notes_of<sample::client>("ann"), "1 failed;2;");
}

TEST_F(progress_test, work_that_ran_at_two_kills_is_tried_again_after_a_minute) {
  call("bob", "", {{"t"}});
  now_ += 1;
  end_node_in("t", suspect_state::interrupted_twice);
  pass(0);
  call("ann", "bob", {{"c"}});
  end_node_in("c", suspect_state::interrupted_twice);
  deliver_calls();
  EXPECT_EQ(set_aside().count + failures().count, 2U);
  pass_and_deliver(entity_write::retry_after_doubt_ms - 1);
  EXPECT_EQ(notes_of("bob"), "");
  activity_->hear(last_report_);  // its node has only now started again
  pass_and_deliver(1);
  EXPECT_EQ(notes_of("bob"), "tc");
}

TEST_F(progress_test, two_more_kills_in_the_same_call_park_it) {
  call("ann", "bob", {{"c"}});
  end_node_in("c", suspect_state::interrupted_twice);
  deliver_calls();
  now_ += entity_write::retry_after_doubt_ms;
  end_node_in("c", suspect_state::interrupted_twice);
  pass(0);
  pass_and_deliver(3'600'000);
  EXPECT_EQ(notes_of("bob"), "");
  EXPECT_EQ(set_aside().count, 1U);
}

TEST_F(progress_test, a_handler_that_has_crashed_a_node_waits_for_it_and_the_others_go_on) {
  const handler_holds::harm crash{id_of<timer_of<worker<>, job>>(), node_id(2)};
  holds_->add(crash, /*is_crash=*/true, {}, sample::clock_time);
  EXPECT_TRUE(absl::StrContains(write(to<worker<>>("bob", job{"w"})), "is held back"));
  call("bob", "", {{"t"}});
  call("ann", "bob", {{"c"}});
  for (int second = 0; second < 100; ++second) {
    pass_and_deliver(1000);
    holds_->renew(crash, sample::clock_time);
  }
  EXPECT_EQ(notes_of("bob"), "");
  EXPECT_TRUE(poll().of_target.empty());
  pass_and_deliver(2000);
  EXPECT_EQ(notes_of("bob"), "tc");
}

// -- limits ---------------------------------------------------------------------------------------

TEST_F(progress_test, a_call_at_a_limit_is_set_aside_unless_its_sender_learns_of_the_error) {
  const job large{std::string(100 << 10, 'x')};
  write(to<worker<>>("bob", large));
  call<sample::client>("ann", "bob", {large});
  call("cid", "bob", {large});
  deliver_calls();
  EXPECT_EQ(notes_of<sample::client>("ann"), "1 failed;");
  EXPECT_EQ(set_aside().count, 1U);
  const auto summary =
      value_in_result<shard_summary>(query(bytes_of({for_shard(shard_request::summary)})));
  EXPECT_EQ(summary.value().calls, 1U) << "a freeze waits for it";
  write(to<worker<>>("bob", job{"clear"}));
  pass_and_deliver(entity_write::retry_ms);
  EXPECT_EQ(notes_of("bob"), large.note);
  EXPECT_EQ(set_aside().count, 0U);
}

TEST_F(progress_test, a_call_that_meets_a_lack_of_memory_is_tried_again) {
  sample::on_job = [](const std::string& /*note*/) { throw std::bad_alloc(); };
  call("ann", "bob", {{"memory"}});
  deliver_calls();
  sample::on_job = nullptr;
  pass_and_deliver(entity_write::retry_ms);
  EXPECT_EQ(notes_of("bob"), "memory");
}

TEST_F(progress_test, a_result_that_would_make_its_entity_too_large_arrives_as_lost) {
  call<sample::client>("ann", "bob", {{.result_bytes = 200 << 10}, {.result_bytes = 1}});
  deliver_calls();
  EXPECT_EQ(notes_of<sample::client>("ann"), "1 lost;2r;");
  EXPECT_EQ(failures().count, 0U);
}

TEST_F(progress_test, the_report_of_an_entity_has_its_failing_responses_and_the_calls_set_aside) {
  const auto report = [this](const std::string& type) {
    const auto asked = codec::encode(std::pair<std::string, std::string>(type, "ann"));
    return value_in_result<std::string>(query(bytes_of({for_shard(shard_request::entity), asked})))
        .value();
  };
  const uint64_t nearly_all = entity_limits::state_bytes - 4;
  call<sample::client>("ann", "bob", {{.result_bytes = nearly_all}, {.result_bytes = 10}});
  call("cid", "ann", std::vector<job>(2, {std::string(100 << 10, 'x')}));
  deliver_calls();
  EXPECT_TRUE(absl::StrContains(report("client"), R"("responses":{"count":1,)"));
  EXPECT_TRUE(absl::StrContains(report("worker"), R"("set_aside":{"count":1,)"));
}

}  // namespace
}  // namespace troupe::entity_detail
