// Steps, messages and children in entity_world. testing/bank has workflows under faults.
#include "actors/entities/workflows/script_fixture.h"

namespace flows {
namespace {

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

TEST_F(workflows_test, a_bad_key_fails_only_its_step) {
  start([](flow& w, int64_t /*n*/) {
    w.sleep("wait", 1h);
    return std::to_string(w.call<counter>("count", "", add{1}).get());
  });
  EXPECT_THAT(after(1h), HasSubstr("the step 'count' has failed: the key of an entity has 1 to"));
}

}  // namespace
}  // namespace flows
