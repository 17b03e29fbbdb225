// Workflows in entity_world, and at two replicas whose program changes. testing/bank has them under
// faults.
#include <gmock/gmock.h>

#include "actors/entities/outcomes_fixture.h"
#include "actors/workflow.h"

namespace flows {

using namespace std::chrono_literals;
using samples::add;
using samples::counter;

struct pay {
  using result = int64_t;
  int64_t cents = 0;
  friend auto inspect(auto& f, pay& t) { return TROUPE_FIELDS(f, t.cents); }
};
struct approve {
  std::string by;
  friend auto inspect(auto& f, approve& m) { return TROUPE_FIELDS(f, m.by); }
};

// Each test sets its function.
struct script {
  using tasks = troupe::types<pay>;
  using messages = troupe::types<approve>;
  static constexpr size_t shard_count = 4;
  static constexpr std::chrono::days result_retention{30};
  static inline std::function<std::string(troupe::flow<script>&, int64_t)> function;
  int64_t n = 0;

  std::string run(troupe::flow<script>& w) const { return function(w, n); }
  friend auto inspect(auto& f, script& s) { return TROUPE_FIELDS(f, s.n); }
};
using flow = troupe::flow<script>;
using scripts = troupe::workflow<script>;

namespace {

using testing::HasSubstr;
using troupe::cancel_workflow;

class workflows_test : public testing::Test {
 protected:
  std::string ask(auto m, const std::string& key = "a") {
    const auto done = world_.ask<scripts>(key, std::move(m));
    return done ? result(key) : troupe::to_text(done.error());
  }
  std::string start(decltype(script::function) function, int64_t n = 0) {
    script::function = std::move(function);
    return ask(script{n});
  }
  std::string result(const std::string& key = "a") {
    const auto r = world_.ask<scripts>(key, troupe::workflow_result{});
    if (r) return *r;
    return r.error() == troupe::raft_errc::not_ready ? "open" : troupe::to_text(r.error());
  }
  std::string after(std::chrono::milliseconds time) {
    world_.advance(time);
    return result();
  }
  size_t run_payments() {
    return world_.run_tasks<pay>([this](const pay& t) {
      if (t.cents == 0) throw std::runtime_error("declined");
      return paid_ += t.cents;
    });
  }
  int64_t total(const std::string& key) { return *world_.ask<counter>(key, samples::get{}); }

  troupe::entity_world<counter, scripts> world_;
  int64_t paid_ = 0;
};

TEST_F(workflows_test, each_step_takes_effect_once_and_the_result_stays_for_its_retention) {
  std::set<std::pair<uint64_t, int64_t>> values;
  const auto function = [&](flow& w, int64_t n) {
    const auto began = w.now("begin");
    values.emplace(w.random("token"), began.time_since_epoch().count());
    const auto sum = w.call<counter>("count", "c", add{n}).get();
    w.sleep("three days", 72h);
    const auto paid = w.run("pay", pay{sum}).get();
    return std::to_string(paid) + " after " + std::to_string((w.now("end") - began) / 1h);
  };
  EXPECT_EQ(result(), "http 404: there is no such run");
  EXPECT_EQ(start(function, 5), "open");
  EXPECT_EQ(ask(script{5}), "open");
  EXPECT_EQ(ask(script{6}), "http 409: this key has a run with another input");
  world_.advance(71h);
  EXPECT_EQ(run_payments(), 0U);
  world_.advance(1h);
  EXPECT_EQ(run_payments(), 1U);
  EXPECT_EQ(ask(script{5}), "5 after 72");
  EXPECT_EQ(total("c"), 5);
  EXPECT_EQ(values.size(), 1U);
  EXPECT_EQ(ask(approve{}), "http 409: the run has ended");
  EXPECT_EQ(after(29 * 24h), "5 after 72");
  EXPECT_EQ(after(24h), "http 404: there is no such run");
}

TEST_F(workflows_test, a_message_waits_for_its_step_unless_it_comes_after_the_timeout) {
  start([](flow& w, int64_t /*n*/) {
    const auto early = w.receive<approve>("early", 1h), late = w.receive<approve>("late", 2h);
    w.sleep("away", 5h);
    std::string names;
    for (const auto& step : {early, late, w.receive<approve>("next", 1h)})
      names += step.get().value_or(approve{"nobody"}).by + ";";
    return names;
  });
  ask(approve{"ann"});
  world_.advance(3h);
  ask(approve{"bob"});
  EXPECT_EQ(after(2h), "ann;nobody;bob;");
}

TEST_F(workflows_test, the_first_step_stays_the_first_and_a_loser_takes_no_message) {
  start([](flow& w, int64_t /*n*/) {
    const auto loser = w.receive<approve>("loser", 9h);
    const auto payment = w.run("pay", pay{1});
    const auto first = w.first_of(loser, payment, w.timer("soon", 1h));
    payment.get();
    return std::to_string(first) + w.receive<approve>("winner", 9h).get().value().by;
  });
  world_.advance(1h);
  ask(approve{"ann"});
  run_payments();
  EXPECT_EQ(result(), "2ann");
}

TEST_F(workflows_test, a_parent_gets_the_results_and_errors_of_runs_that_it_starts_or_joins) {
  const auto function = [](flow& w, int64_t n) {
    if (n < 0) throw troupe::http_error(402, "no money");
    if (n > 0) w.sleep("work", n * 1h);
    if (n > 0) return std::to_string(n);
    std::vector<troupe::step<std::string>> children;
    for (const int i : {3, 1, 2})
      children.push_back(w.start("child", std::to_string(i), script{i}));
    auto text = std::to_string(w.first_of(children)) + ":";
    for (const auto& answer : w.all_of(children)) text += answer;
    text += w.start("ended", "1", script{1}).get();
    text += w.start("other input", "1", script{2}).fails() ? "!" : "";
    try {
      return w.start("failing", "x", script{-1}).get();
    } catch (const troupe::step_failed& e) {
      return text + e.error();
    }
  };
  EXPECT_EQ(start(function), "open");
  EXPECT_EQ(after(3h), "1:3121!no money");
  EXPECT_EQ(result("x"), "http 402: no money");
}

TEST_F(workflows_test, an_http_error_is_caught_as_a_std_exception_and_keeps_its_status) {
  EXPECT_EQ(start([](flow& /*w*/, int64_t /*n*/) -> std::string {
              try {
                throw troupe::http_error(408, "too late");
              } catch (const std::exception& e) {
                throw troupe::http_error(409, std::string("caught: ") + e.what());
              }
            }),
            "http 409: caught: too late");
}

std::string saga(flow& w, int64_t cents) {
  w.call<counter>("reserve", "reserved", add{1}).get();
  w.on_undo().call<counter>("give back", "returned", add{1});
  const auto payment = w.run("pay", pay{cents});
  w.on_undo().run("refund", pay{-100});
  payment.get();
  w.sleep("cool off", 1h);
  return "done";
}

TEST_F(workflows_test,
       a_failure_undoes_the_steps_from_the_last_and_no_cancellation_interrupts_that) {
  start(saga, 0);
  run_payments();
  EXPECT_EQ(ask(cancel_workflow{}), "open");
  EXPECT_EQ(total("returned"), 0);
  run_payments();
  EXPECT_EQ(result(), "http 422: the step 'pay' has failed: declined");
  EXPECT_EQ(std::pair(total("returned"), paid_), std::pair(int64_t{1}, int64_t{-100}));
}

TEST_F(workflows_test, a_cancellation_ends_a_task_or_a_sleep_and_undoes_the_steps) {
  start(saga, 5);
  run_payments();
  ask(script{7}, "b");
  for (const auto* key : {"a", "b"}) EXPECT_EQ(ask(cancel_workflow{}, key), "open");
  EXPECT_EQ(run_payments(), 2U);
  for (const auto* key : {"a", "b"})
    EXPECT_EQ(ask(cancel_workflow{}, key), "http 410: the run was cancelled");
  EXPECT_EQ(std::pair(total("returned"), paid_), std::pair(int64_t{2}, int64_t{5 - 200}));
}

TEST_F(workflows_test, no_task_begins_after_the_step_that_undoes_it) {
  start([](flow& w, int64_t /*n*/) -> std::string {
    const auto payment = w.run("pay", pay{5});
    w.on_undo().run("refund", pay{-100});
    w.first_of(payment, w.timer("deadline", 1h));
    w.run("apologize", pay{1000});
    throw std::runtime_error("too late");
  });
  EXPECT_EQ(after(1h), "open");
  run_payments();
  EXPECT_EQ(std::pair(result(), paid_), std::pair(std::string("http 422: too late"), int64_t{900}));
}

TEST_F(workflows_test, an_answer_that_has_no_room_fails_its_step) {
  const auto function = [](flow& w, int64_t n) {
    if (n != 0) return std::string(100'000, 'x');
    for (int i = 1;; ++i) w.start(std::to_string(i), std::to_string(i), script{1}).get();
  };
  EXPECT_THAT(start(function),
              HasSubstr("'84' has failed: it was handled, but the run has no room"));
}

TEST_F(workflows_test, a_thousand_parallel_steps_have_answers_of_a_kilobyte_in_each_round) {
  const auto function = [](flow& w, int64_t n) -> std::string {
    if (n >= 1000) return std::string(1000, ' ') + std::to_string(n);
    std::vector<troupe::step<std::string>> steps;
    for (int64_t i = 1000 * (n + 1); steps.size() < 1000; ++i)
      steps.push_back(w.start("part", std::string(100, '-') + std::to_string(i), script{i}));
    int64_t sum = 0;
    for (const auto& answer : w.all_of(steps)) sum += std::stoi(answer);
    if (n == 0) w.restart({1});
    return std::to_string(sum);
  };
  start(function);
  EXPECT_EQ(after(1s), "2499500");
}

TEST_F(workflows_test, a_function_that_catches_its_cancellation_goes_on) {
  start([](flow& w, int64_t /*n*/) {
    try {
      return w.receive<approve>("approval", 1h).get().value().by;
    } catch (const troupe::workflow_cancelled&) {
      return std::to_string(w.run("fee", pay{3}).get());
    }
  });
  ask(cancel_workflow{});
  ask(approve{"too late"});
  run_payments();
  EXPECT_EQ(result(), "3");
}

TEST_F(workflows_test, a_loop_that_restarts_has_more_steps_than_a_journal_could_hold) {
  start([](flow& w, int64_t n) -> std::string {
    if (n == 200) return w.receive<approve>("kept", 1h).get().value().by;
    w.sleep(std::string(2000, 'x'), 1h);
    w.restart({n + 1});
  });
  ask(approve{"ann"});
  EXPECT_EQ(after(201h), "ann");
  EXPECT_EQ(ask(script{0}), "ann");
}

TEST_F(workflows_test, a_function_that_catches_everything_begins_no_step_while_it_waits) {
  const auto function = [](flow& w, int64_t /*n*/) {
    try {
      w.sleep("wait", 1h);
    } catch (...) {
      w.call<counter>("wrong", "c", add{1});
    }
    return "done";
  };
  EXPECT_EQ(start(function), "open");
  EXPECT_EQ(after(1h), "done");
  EXPECT_EQ(total("c"), 0);
}

TEST_F(workflows_test, bad_input_fails_only_its_step_or_its_message) {
  start([](flow& w, int64_t /*n*/) {
    w.sleep("wait", 1h);
    return std::to_string(w.call<counter>("count", "", add{1}).get());
  });
  EXPECT_THAT(ask(approve{std::string(40'000, 'x')}), HasSubstr("http 413"));
  EXPECT_EQ(ask(approve{std::string(20'000, 'x')}), "open");
  EXPECT_THAT(ask(approve{std::string(20'000, 'x')}), HasSubstr("http 429"));
  EXPECT_THAT(after(1h), HasSubstr("the step 'count' has failed: the key of an entity has 1 to"));
}

// -- a changed function --

class changed_function_test : public troupe::entity_detail::outcomes_test {
 protected:
  changed_function_test() {
    leader_ = troupe::machine_of_entities<counter, scripts>();
    follower_ = troupe::machine_of_entities<counter, scripts>();
    script::function = original;
    write(to<scripts>("a", script{}));
  }
  static std::string original(flow& w, int64_t /*n*/) {
    w.run("pay", pay{5});
    w.sleep("wait", 1s);
    return "done";
  }
  std::string state() {
    using namespace troupe::entity_detail;
    return query(troupe::bytes_of(
        {for_shard(shard_request::entity),
         troupe::codec::encode(std::pair<std::string, std::string>("script", "a"))}));
  }
  auto review() { return follower_->format()->review_state(*follower_); }
};

TEST_F(changed_function_test, the_check_finds_each_step_that_would_be_repeated_or_skipped) {
  const std::map<std::string, decltype(script::function)> changes{
      {"it begins the step `charge` in place of `pay`",
       [](flow& w, int64_t /*n*/) { return w.run("charge", pay{5}).task_id(); }},
      {"the step `pay` has another target or message",
       [](flow& w, int64_t /*n*/) { return w.run("pay", pay{6}).task_id(); }},
      {"it does not reach the step `wait`",
       [](flow& w, int64_t /*n*/) { return w.run("pay", pay{5}).task_id(); }},
      {"it does not reach the step `pay`, after the error: a bug",
       [](flow& /*w*/, int64_t /*n*/) -> std::string { throw std::logic_error("a bug"); }}};
  EXPECT_EQ(review().refusals.size(), 0U);
  for (const auto& [difference, function] : changes) {
    script::function = function;
    EXPECT_THAT(review().refusals, testing::ElementsAre(testing::EndsWith(difference)));
  }
  script::function = [](flow& w, int64_t n) {
    if (!w.is_next("pay")) w.sleep("inserted", 1s);
    const auto result = original(w, n);
    return result + std::to_string(w.run("appended", pay{1}).get());
  };
  EXPECT_EQ(review().refusals.size(), 0U);
}

TEST_F(changed_function_test, a_stopped_run_begins_nothing_and_a_corrected_release_resumes_it) {
  script::function = [](flow& w, int64_t /*n*/) { return w.run("charge", pay{5}).task_id(); };
  pass(1000);
  pass(1);
  ASSERT_EQ(failures().count, 1U);
  EXPECT_THAT(failures().oldest[0].error, HasSubstr("`charge` in place of `pay`"));
  EXPECT_THAT(state(), testing::AllOf(HasSubstr(R"("phase":"stopped")"),
                                      HasSubstr(R"("tasks":{"count":1,)")));
  EXPECT_EQ(review().warnings.size(), 1U);
  script::function = original;
  pass(10'000);
  EXPECT_EQ(failures().count, 0U);
  EXPECT_THAT(state(), HasSubstr(R"("result":"done")"));
}

TEST_F(changed_function_test, the_check_finds_an_undo_step_that_is_gone) {
  bool has_undo = true;
  script::function = [&](flow& w, int64_t n) {
    if (has_undo && n == 1) w.on_undo().run("refund", pay{-5});
    return original(w, n);
  };
  write(to<scripts>("b", script{1}));
  has_undo = false;
  EXPECT_THAT(review().refusals, testing::ElementsAre(testing::EndsWith("in place of `refund`")));
}

TEST_F(changed_function_test, only_a_stopped_run_can_be_abandoned) {
  EXPECT_THAT(write(to<scripts>("a", cancel_workflow{true})), HasSubstr("http 409"));
  script::function = [](flow& /*w*/, int64_t /*n*/) { return ""; };
  pass(1000);
  pass(1);
  write(to<scripts>("a", cancel_workflow{true}));
  EXPECT_EQ(failures().count, 0U);
  EXPECT_EQ(text_of(query(to<scripts>("a", troupe::workflow_result{}))),
            "http 410: the run was abandoned");
}

TEST_F(changed_function_test, a_cancellation_does_not_interrupt_the_wait_for_a_call) {
  script::function = [](flow& w, int64_t /*n*/) {
    const auto call = w.call<counter>("count", "c", add{1});
    return std::to_string(w.first_of(call, w.timer("limit", 1h)));
  };
  write(to<scripts>("b", script{}));
  write(to<scripts>("b", cancel_workflow{}));
  EXPECT_EQ(text_of(query(to<scripts>("b", troupe::workflow_result{}))),
            "raft: the run is still open");
}

}  // namespace
}  // namespace flows
