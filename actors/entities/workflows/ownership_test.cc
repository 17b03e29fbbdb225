// No step outlives its run, unless the function detaches it.
#include <ranges>

#include "actors/entities/workflows/script_fixture.h"
#include "actors/programs/effects/held_page.h"

namespace flows {
namespace {

using ownership_test = workflows_test;

class undo_test : public replicas_test {
 protected:
  // Returns the ids of what is held, as after a restore.
  std::vector<uint64_t> hold() {
    propose({troupe::own_request::set_held{1}});
    const auto page = troupe::value_in_result<troupe::held_page>(
        query(troupe::bytes_of({troupe::own_request::held_work{}})));
    return page.value().items | std::views::transform(&troupe::held_item::id) |
           std::ranges::to<std::vector>();
  }
};

TEST_F(ownership_test, a_run_that_fails_cancels_each_task_before_it_undoes) {
  start([](flow& w, int64_t /*n*/) -> std::string {
    w.on_undo().run("refund", pay{-100});
    w.first_of(w.run("pay", pay{5}), w.timer("deadline", 1h));
    w.run("later", pay{20});
    w.run("apologize", pay{1000}).detach();
    throw std::runtime_error("too late");
  });
  EXPECT_EQ(after(1h), "open");
  run_payments();
  EXPECT_EQ(std::pair(result(), paid_), std::pair(std::string("http 422: too late"), int64_t{900}));
}

TEST_F(ownership_test, a_run_that_returns_awaits_its_steps_and_is_undone_at_an_unseen_error) {
  const auto function = [](flow& w, int64_t cents) {
    w.on_undo().call<counter>("give back", "returned", add{1});
    w.run("pay", pay{cents});
    return "paid";
  };
  EXPECT_EQ(start(function, 5), "open");
  EXPECT_EQ(ask(script{0}, "b"), "open");
  run_payments();
  EXPECT_EQ(result(), "paid");
  EXPECT_EQ(result("b"), "http 422: the step 'pay' has failed: declined");
  EXPECT_EQ(total("returned"), 1);
}

TEST_F(ownership_test, the_winner_of_a_race_fails_the_run_unless_the_function_looks_at_it) {
  start([](flow& w, int64_t looks) {
    const auto payment = w.run("pay", pay{0});
    w.first_of(payment, w.timer("deadline", 1h));
    return looks != 0 && payment.fails() ? "declined" : "paid";
  });
  ask(script{1}, "b");
  run_payments();
  EXPECT_EQ(result(), "http 422: the step 'pay' has failed: declined");
  EXPECT_EQ(result("b"), "declined");
}

TEST_F(ownership_test, errors_that_the_function_has_seen_or_undone_do_not_fail_its_run) {
  start([](flow& w, int64_t /*n*/) -> std::string {
    w.run("cancelled by the undo", pay{5});
    w.undo();
    try {
      w.all_of(std::vector{w.run("first", pay{0}), w.run("second", pay{0})});
    } catch (const troupe::step_failed& e) {
      return e.error();
    }
    return "paid";
  });
  run_payments();
  EXPECT_EQ(std::pair(result(), paid_), std::pair(std::string("declined"), int64_t{0}));
}

// A child sleeps for `n` hours, and counts its undo.
std::string as_child(flow& w, int64_t n) {
  w.on_undo().call<counter>("undo", "undone", add{1});
  w.sleep("work", n * 1h);
  return std::to_string(n);
}

TEST_F(ownership_test, a_run_that_returns_cancels_the_losers_of_a_race) {
  start([](flow& w, int64_t n) {
    if (n != 0) return as_child(w, n);
    const auto task = w.run("pay", pay{5});
    const auto slow = w.start("slow", "slow", script{9});
    return std::to_string(w.first_of(task, slow, w.timer("soon", 1h)));
  });
  EXPECT_EQ(after(1h), "2");
  EXPECT_EQ(result("slow"), "http 410: the run was cancelled");
  EXPECT_EQ(run_payments(), 0U);
}

TEST_F(ownership_test, a_child_is_undone_before_its_parent_and_a_detached_one_goes_on) {
  start([](flow& w, int64_t n) -> std::string {
    if (n != 0) return as_child(w, n);
    w.start("own", "own", script{5});
    w.start("free", "free", script{5}).detach();
    w.start("twin", "free", script{5});
    try {
      return w.receive<approve>("approval", 1h).get().value().by;
    } catch (const troupe::workflow_cancelled&) {
      w.undo();
      return std::to_string(w.call<counter>("look", "undone", samples::get{}).get());
    }
  });
  EXPECT_EQ(ask(cancel_workflow{}), "1");
  after(5h);
  EXPECT_EQ(result("free"), "5");
}

TEST_F(ownership_test, a_shared_child_is_cancelled_with_its_last_parent_unless_a_caller_began_it) {
  start(
      [](flow& w, int64_t n) {
        if (n > 0) return as_child(w, n);
        return w.start("shared", n == -1 ? "shared" : "a", script{9}).get();
      },
      9);
  for (const auto* key : {"b", "c"}) ask(script{-1}, key);
  ask(script{-2}, "d");
  for (const auto* key : {"b", "d"}) EXPECT_THAT(ask(cancel_workflow{}, key), HasSubstr("410"));
  EXPECT_EQ(result("shared") + result("a"), "openopen");
  ask(cancel_workflow{}, "c");
  EXPECT_THAT(result("shared"), HasSubstr("410"));
  EXPECT_EQ(after(9h), "9");
}

TEST_F(ownership_test, a_restart_awaits_the_steps_of_its_round) {
  start([](flow& w, int64_t n) -> std::string {
    if (n != 0) return "second round";
    w.run("pay", pay{5});
    w.restart({1});
  });
  EXPECT_EQ(after(1h), "open");
  run_payments();
  EXPECT_EQ(after(1ms), "second round");
}

TEST_F(ownership_test, a_child_that_an_earlier_round_has_detached_is_not_cancelled) {
  start([](flow& w, int64_t n) -> std::string {
    if (n == 9) return as_child(w, n);
    const auto child = w.start("child", "child", script{9});
    if (n == 1) return std::to_string(w.first_of(child, w.timer("deadline", 1h)));
    child.detach();
    w.restart({1});
  });
  EXPECT_EQ(after(2h), "1");
  EXPECT_EQ(result("child"), "open");
}

TEST_F(ownership_test, runs_that_wait_for_each_other_can_be_cancelled) {
  start([](flow& w, int64_t n) {
    const auto next = n == 3 ? 1 : n + 1;
    return w.start("next", std::to_string(next), script{next}).get();
  });
  EXPECT_THAT(ask(cancel_workflow{}), HasSubstr("410"));
  ask(cancel_workflow{}, "1");
  for (const auto* key : {"1", "2", "3"}) EXPECT_THAT(result(key), HasSubstr("410"));
}

TEST_F(ownership_test, a_cancellation_ends_rounds_that_never_wait) {
  start([](flow& w, int64_t n) -> std::string {
    w.now("time");
    w.restart({n + 1});
  });
  ask(cancel_workflow{});
  EXPECT_THAT(after(10ms), HasSubstr("410"));
}

TEST_F(ownership_test, a_cancellation_passes_a_catch_of_std_exception) {
  start([](flow& w, int64_t /*n*/) -> std::string {
    for (;;) {
      try {
        w.sleep("pause", 1h);
      } catch (const std::exception&) {  // NOLINT(bugprone-empty-catch): it tries again
      }
    }
  });
  EXPECT_EQ(ask(cancel_workflow{}), "http 410: the run was cancelled");
}

TEST_F(ownership_test, to_cancel_a_run_that_has_ended_or_never_began_is_no_failure_of_an_undo) {
  const auto function = [](flow& w, int64_t n) -> std::string {
    if (n != 0) return "child";
    w.start("child", "child", script{1}).get();
    for (const auto* key : {"child", "nobody"})
      w.on_undo().call<scripts>("stop", key, cancel_workflow{});
    w.undo();
    return "undone";
  };
  EXPECT_EQ(start(function), "undone");
}

TEST_F(ownership_test, a_run_cannot_wait_for_itself) {
  EXPECT_THAT(start([](flow& w, int64_t n) { return w.start("self", "a", script{n}).get(); }),
              HasSubstr("a run cannot wait for itself"));
}

std::string refund_twice(flow& w, int64_t /*n*/) {
  w.on_undo().call<counter>("give back", "c", add{1});
  w.on_undo().run("refund", pay{-5});
  throw std::runtime_error("no");
}

TEST_F(undo_test, an_undo_step_that_fails_is_listed_and_repeated_under_its_id) {
  start(refund_twice);
  const auto first = ask_leader().due.at(0);
  end(first, std::nullopt);
  pass(1);
  ASSERT_EQ(failures().count, 1U);
  EXPECT_THAT(failures().oldest[0].error, HasSubstr("`refund` has failed, and is tried again"));
  EXPECT_THAT(report(), HasSubstr(R"("failed_attempts":1)"));
  EXPECT_EQ(result(), "open");
  pass(1000);
  const auto second = ask_leader().due.at(0);
  EXPECT_EQ(second.entry, first.entry);
  end(second, 1);
  deliver_calls();
  EXPECT_EQ(result() + read("c"), "http 422: no1");
  EXPECT_EQ(failures().count, 0U);
}

TEST_F(undo_test, an_operator_gives_one_undo_step_up_and_the_others_still_run) {
  start(refund_twice);
  end(ask_leader().due.at(0), std::nullopt);
  pass(1);
  propose({for_shard(shard_request::drop_failure, failures().oldest.at(0).id)});
  deliver_calls();
  EXPECT_THAT(result(), HasSubstr("no; and while undoing, the step 'refund' has failed"));
  EXPECT_EQ(read("c"), "1");
}

TEST_F(undo_test, an_operator_has_an_undo_step_repeated_at_once) {
  start(refund_twice);
  end(ask_leader().due.at(0), std::nullopt);
  pass(1);
  EXPECT_EQ(ask_leader().due.size(), 0U);
  propose({for_shard(shard_request::retry_failures)});
  end(ask_leader().due.at(0), 1);
  deliver_calls();
  EXPECT_EQ(result() + read("c"), "http 422: no1");
}

TEST_F(undo_test, an_undo_task_without_a_last_attempt_is_listed_and_can_be_given_up) {
  start(refund_twice);
  const auto error = troupe::error_result(troupe::http_error(422, "later"));
  command(shard_request::task_results, troupe::entity_detail::task_reports{
                                           {{ask_leader().due.at(0).agenda_id, 0, error, 60'000}}});
  pass(1);
  ASSERT_EQ(failures().count, 1U);
  EXPECT_THAT(failures().oldest[0].error, HasSubstr("is tried again: http 422: later"));
  propose({for_shard(shard_request::drop_failure, failures().oldest[0].id)});
  pass(1);
  deliver_calls();
  EXPECT_THAT(result(), HasSubstr("while undoing, the step 'refund' has failed"));
  EXPECT_EQ(read("c"), "1");
}

TEST_F(undo_test, an_undo_step_is_given_up_if_either_of_its_held_timers_is_cancelled) {
  for (const size_t timer : {0, 1}) {
    const auto key = "run " + std::to_string(timer);
    start(refund_twice, key);
    end(ask_leader().due.at(0), std::nullopt);
    const auto held = hold();
    propose({troupe::own_request::cancel_held{std::ranges::max(held) - timer}});
    propose({troupe::own_request::set_held{0}});
    deliver_calls();
    EXPECT_THAT(result(key), HasSubstr("while undoing, the step 'refund' has failed"));
  }
  EXPECT_EQ(read("c"), "2");
}

TEST_F(undo_test, the_held_timer_that_resumes_a_run_cannot_be_cancelled) {
  start([](flow& w, int64_t n) -> std::string {
    if (n == 0) w.restart(script{1});
    return "done";
  });
  const auto cancel = troupe::own_request::cancel_held{hold().at(0)};
  EXPECT_THAT(text_of(propose({cancel})), HasSubstr("only resumes a run"));
  propose({troupe::own_request::set_held{0}});
  pass(1);
  EXPECT_EQ(result(), "done");
}

TEST_F(undo_test, an_operator_abandons_any_run_which_cancels_its_tasks_and_undoes_nothing) {
  const auto abandon = [this](const std::string& type, const std::string& key) {
    const auto answer = command(shard_request::abandon_run, std::pair(type, key));
    return answer.starts_with(troupe::value_follows) ? "done" : text_of(answer);
  };
  start(refund_twice);
  EXPECT_EQ(abandon("script", "a"), "done");
  pass(1);
  deliver_calls();
  EXPECT_EQ(result() + read("c"), "http 410: the run was abandoned0");
  EXPECT_EQ(ask_leader().due.size(), 0U);
  EXPECT_THAT(abandon("script", "a"), HasSubstr("the run has ended"));
  EXPECT_THAT(abandon("script", "b"), HasSubstr("there is no such run"));
  EXPECT_THAT(abandon("counter", "c"), HasSubstr("counter is no workflow"));
}

class running_task_test : public replicas_test {
 protected:
  using change = troupe::entity_detail::attempt_change;

  running_task_test() {
    start([](flow& w, int64_t /*n*/) {
      w.on_undo().call<counter>("refund", "c", add{1});
      return std::to_string(w.run("pay", pay{5}).get());
    });
    task_ = ask_leader().due.at(0);
    log({1, 1}, change::kind::begins);
    write(to<scripts>("a", cancel_workflow{}));
  }
  void log(troupe::entity_detail::attempt_id attempt, change::kind what) {
    command(shard_request::task_attempts,
            troupe::entity_detail::attempt_changes{{{task_.agenda_id, 0, attempt, what}}});
  }
  std::string refunds() {
    pass(1);
    deliver_calls();
    return read("c");
  }

  due_task task_;
};

TEST_F(running_task_test, the_undo_waits_for_an_attempt_which_is_told_to_stop) {
  EXPECT_EQ(refunds(), "0");
  EXPECT_EQ(ask_leader({.running = {task_.agenda_id}}).stopping.size(), 1U);
  command(shard_request::task_results,
          troupe::entity_detail::task_reports{
              {{task_.agenda_id, 0, troupe::error_result(make_error(troupe::raft_errc::busy))}}});
  EXPECT_EQ(refunds(), "1");
  EXPECT_EQ(result(), "http 410: the run was cancelled");
}

TEST_F(running_task_test, a_last_task_that_succeeds_after_the_cancellation_is_undone) {
  end(task_, 5);
  EXPECT_EQ(refunds(), "1");
  EXPECT_EQ(result(), "http 410: the run was cancelled");
}

TEST_F(running_task_test, the_undo_waits_at_the_next_leader_until_the_attempt_is_lost) {
  EXPECT_EQ(ask_leader().orphans.size(), 1U);
  log({2, 1}, change::kind::begins);
  EXPECT_EQ(ask_leader().orphans.size() + ask_leader().due.size(), 0U);
  pass(2000);
  log({1, 1}, change::kind::goes_on);
  pass(2000);
  log({2, 2}, change::kind::begins);
  EXPECT_EQ(refunds(), "0");
  pass(1000);
  log({2, 3}, change::kind::begins);
  EXPECT_EQ(refunds(), "1");
}

TEST_F(undo_test, the_end_of_a_child_with_another_input_answers_no_step) {
  start([](flow& w, int64_t n) -> std::string {
    if (n >= 10) return std::to_string(n);
    const auto child = w.start("part", "child", script{10 + n});
    if (n == 1) return child.get();
    child.detach();
    w.restart({1});
  });
  const auto& program = troupe::entity_detail::shard_description<counter, scripts>();
  const auto deliver_to = [&](const std::string& key) {
    const auto target =
        troupe::entity_detail::group_of_shard(troupe::entity_detail::shard_of(key, 4));
    deliver(program, target, poll().of_target.at(target), true);
  };
  ASSERT_NE(troupe::entity_detail::shard_of("a", 4), troupe::entity_detail::shard_of("child", 4));
  deliver_to("child");
  pass(1);
  deliver_to("a");
  deliver_calls();
  EXPECT_THAT(result(), HasSubstr("this key has a run with another input"));
}

TEST_F(undo_test, a_message_that_came_too_early_can_be_repeated_under_its_idempotency_key) {
  const auto entry = to<scripts>("a", approve{"ann"});
  const auto keyed = troupe::bytes_of(
      {troupe::own_request::idempotent{}, troupe::codec::encode(troupe::idempotent_request{
                                              "k", troupe::codec::hash_of(entry), entry})});
  EXPECT_EQ(write(keyed), "http 404: there is no such run");
  start([](flow& w, int64_t /*n*/) { return w.receive<approve>("approval", 1h).get().value().by; });
  write(keyed);
  EXPECT_EQ(result(), "ann");
}

}  // namespace
}  // namespace flows
