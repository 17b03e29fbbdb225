// A failed run can be retried, and an ended one erased.
#include <map>
#include <set>

#include "actors/entities/workflows/script_fixture.h"

namespace flows {
namespace {

class repair_test : public workflows_test {
 protected:
  std::string retry(const std::string& key = "a") { return ask(troupe::retry_workflow{}, key); }
  std::string erase(const std::string& key = "a") { return ask(troupe::erase_workflow{}, key); }
  // Payments of the amounts in `declined` fail.
  std::string pay_all(const std::set<int64_t>& declined = {}) {
    const auto work = [&](const pay& t, const troupe::task_context& context) {
      ids_[t.cents].push_back(context.id());
      if (declined.contains(t.cents)) throw troupe::http_error(402, "declined");
      return t.cents;
    };
    while (world_.run_tasks<pay>(work) != 0 ||
           (world_.advance(1ms), world_.run_tasks<pay>(work) != 0)) {
    }
    return result();
  }
  size_t attempts(int64_t cents) { return ids_[cents].size(); }

  std::map<int64_t, std::vector<std::string>> ids_;
};

constexpr char declined_second[] = "http 422: the step 'second' has failed: declined";

std::string pay_twice(flow& w, int64_t /*n*/) {
  w.call<counter>("count", "begun", add{1}).get();
  const auto first = w.run("first", pay{1}).get();
  return std::to_string(first + w.run("second", pay{2}).get());
}

TEST_F(repair_test, a_retry_repeats_only_the_failed_step_and_keeps_the_id_of_its_task) {
  start(pay_twice);
  EXPECT_EQ(pay_all({2}), declined_second);
  EXPECT_EQ(retry(), "open");
  EXPECT_EQ(pay_all({2}), declined_second);
  EXPECT_EQ(retry(), "open");
  EXPECT_EQ(pay_all(), "3");
  EXPECT_EQ(std::pair(total("begun"), attempts(1)), std::pair(int64_t{1}, size_t{1}));
  EXPECT_EQ(ids_[2], std::vector(3, ids_[2].front()));
}

TEST_F(repair_test, only_a_failed_run_is_retried_and_only_an_ended_one_is_erased) {
  EXPECT_EQ(retry(), "http 404: there is no such run");
  EXPECT_EQ(erase(), "http 404: there is no such run");
  start(pay_twice);
  EXPECT_EQ(retry(), "http 409: only a failed run can be retried, and this one is open");
  EXPECT_EQ(erase(), "http 409: the run is open: cancel it first");
  ask(cancel_workflow{});
  EXPECT_EQ(retry(), "http 409: only a failed run can be retried, and this one is cancelled");
  EXPECT_EQ(erase(), "http 404: there is no such run");  // the read that follows it
  EXPECT_EQ(ask(script{7}), "open");
  EXPECT_EQ(pay_all(), "3");
}

TEST_F(repair_test, the_retention_begins_anew_when_a_retried_run_ends) {
  start(pay_twice);
  pay_all({2});
  after(std::chrono::days(29));
  retry();
  EXPECT_EQ(after(std::chrono::days(2)), "open");
  pay_all();
  EXPECT_EQ(after(std::chrono::days(29)), "3");
  EXPECT_EQ(after(std::chrono::days(2)), "http 404: there is no such run");
}

TEST_F(repair_test,
       a_retry_repeats_the_steps_that_the_failure_has_cancelled_but_no_caught_failure) {
  start([](flow& w, int64_t /*n*/) {
    const auto early = w.run("early", pay{4});
    if (w.run("card", pay{1}).fails()) w.run("invoice", pay{2}).get();
    const auto slow = w.run("slow", fetch{3});
    early.get();
    return slow.get();
  });
  EXPECT_EQ(pay_all({1, 4}), "http 422: the step 'early' has failed: declined");
  EXPECT_EQ(retry(), "open");
  EXPECT_EQ(run_fetches(), 1U);
  EXPECT_EQ(pay_all(), "fff");
  EXPECT_EQ(std::tuple(attempts(1), attempts(2), attempts(4)), std::tuple(1U, 1U, 2U));
}

TEST_F(repair_test, a_retry_forgets_the_steps_that_followed_from_the_error) {
  start([](flow& w, int64_t /*n*/) {
    for (int i = 0; i < 40; ++i) w.call<counter>("count", "before", add{1}).get();
    try {
      w.run("second", pay{2}).get();
    } catch (const troupe::step_failed&) {
      for (int i = 0; i < 70; ++i) w.run("complain", fetch{1000}).get();
      throw;
    }
    for (int i = 0; i < 70; ++i) w.call<counter>("count", "after", add{1}).get();
    return "paid";
  });
  pay_all({2});
  while (run_fetches() != 0) {
  }
  EXPECT_EQ(result(), declined_second);
  retry();
  EXPECT_EQ(pay_all(), "paid");
  EXPECT_EQ(std::pair(total("before"), total("after")), std::pair(int64_t{40}, int64_t{70}));
}

TEST_F(repair_test, a_retry_that_would_repeat_other_work_is_refused) {
  start([](flow& w, int64_t is_race) {
    const auto payment = w.run("second", pay{2});
    static_cast<void>(is_race != 0 ? w.first_of(payment, w.timer("deadline", 1h))
                                   : payment.fails());
    w.call<counter>("ship", "shipped", add{1}).get();
    return std::to_string(payment.get());
  });
  ask(script{1}, "b");
  EXPECT_EQ(pay_all({2}), declined_second);
  for (const char* key : {"a", "b"})
    EXPECT_EQ(retry(key),
              "http 409: the failed step cannot run again without repeating work that is done");
  EXPECT_EQ(total("shipped"), 2);
}

TEST_F(repair_test, the_loser_of_a_race_begins_again_only_when_the_function_waits_for_it) {
  start([](flow& w, int64_t needs_loser) {
    const auto slow = w.run("slow", fetch{1});
    w.first_of(slow, w.timer("deadline", 1h));
    w.run("second", pay{2}).get();
    return needs_loser != 0 ? slow.get() : "without";
  });
  ask(script{1}, "b");
  after(1h);
  EXPECT_EQ(pay_all({2}), declined_second);
  retry();
  retry("b");
  EXPECT_EQ(run_fetches(), 0U);
  EXPECT_EQ(pay_all(), "without");
  EXPECT_EQ(run_fetches(), 1U);
  EXPECT_EQ(result("b"), "f");
}

TEST_F(repair_test, a_retry_does_not_sleep_again_beside_a_failed_step) {
  start([](flow& w, int64_t /*n*/) {
    const auto payment = w.run("second", pay{2});
    w.sleep("wait", 100h);
    return std::to_string(payment.get());
  });
  pay_all({2});
  EXPECT_EQ(after(100h), declined_second);
  retry();
  EXPECT_EQ(pay_all(), "2");
}

TEST_F(repair_test, a_retry_begins_thousands_of_failed_steps_in_portions) {
  start([](flow& w, int64_t /*n*/) {
    std::vector<troupe::step<int64_t>> steps;
    steps.reserve(5000);
    for (int64_t i = 0; i < 5000; ++i) steps.push_back(w.run("pay", pay{i % 2}));
    return std::to_string(std::ranges::count(w.all_of(steps), 1));
  });
  after(1s);
  EXPECT_EQ(pay_all({1}), "http 422: the step 'pay' has failed: declined");
  retry();
  after(1s);
  EXPECT_EQ(pay_all(), "2500");
  EXPECT_EQ(std::pair(attempts(0), attempts(1)), std::pair(size_t{2500}, size_t{5000}));
}

TEST_F(repair_test, a_retry_waits_again_after_a_timeout_but_does_not_sleep_again) {
  static bool has_bug = false;
  has_bug = true;
  start([](flow& w, int64_t /*n*/) -> std::string {
    if (w.first_of(w.run("pay", pay{1}), w.timer("deadline", 1h)) == 1)
      throw std::runtime_error("late");
    if (!w.receive<approve>("approval", 1h).get()) throw std::runtime_error("not approved");
    w.sleep("rest", 1h);
    if (has_bug) throw std::runtime_error("bug");
    return "done";
  });
  EXPECT_EQ(after(1h), "http 422: late");
  EXPECT_EQ(retry(), "open");
  pay_all();
  EXPECT_EQ(after(1h), "http 422: not approved");
  EXPECT_EQ(retry(), "open");
  ask(approve{"ann"});
  EXPECT_EQ(after(1h), "http 422: bug");
  has_bug = false;
  EXPECT_EQ(retry(), "done");
}

TEST_F(repair_test, a_failed_run_keeps_its_messages_and_the_answers_of_detached_steps) {
  start([](flow& w, int64_t /*n*/) {
    const auto free = w.run("free", fetch{2});
    free.detach();
    w.run("second", pay{2}).get();
    const auto fetched = free.get();
    return fetched + w.receive<approve>("approval", 1h).get().value().by.substr(0, 1);
  });
  ask(approve{std::string(5000, 'a')});
  EXPECT_EQ(pay_all({2}), declined_second);
  EXPECT_EQ(run_fetches(), 1U);
  retry();
  EXPECT_EQ(pay_all(), "ffa");
}

TEST_F(repair_test, a_run_that_was_undone_starts_anew_with_new_tasks_and_children) {
  start([](flow& w, int64_t n) -> std::string {
    if (n == 1) return w.start("grandchild", "grandchild", script{2}).get();
    if (n == 2) return std::to_string(w.call<counter>("count", "children", add{1}).get());
    w.start("child", "child", script{1}).get();
    const auto child = w.start("again", "child", script{1}).get();
    w.run("first", pay{1}).get();
    w.on_undo().run("refund", pay{-1});
    w.run("second", pay{2}).get();
    return child;
  });
  EXPECT_EQ(pay_all({2}), declined_second);
  retry();
  EXPECT_EQ(pay_all(), "2");
  EXPECT_EQ(std::pair(attempts(1), attempts(-1)), std::pair(size_t{2}, size_t{1}));
  EXPECT_NE(ids_[1].front(), ids_[1].back());
}

TEST_F(repair_test, a_retry_resumes_its_failed_child_and_starts_its_cancelled_one_anew) {
  script::function = [](flow& w, int64_t n) -> std::string {
    if (n == 1) return pay_twice(w, n);
    if (n == 2) return w.run("slow", fetch{1}).get();
    const auto slow = w.start("slow", "slow", script{2});
    const auto paid = w.start("second", "paying", script{1}).get();
    return paid + slow.get();
  };
  ask(script{0});
  EXPECT_THAT(pay_all({2}), HasSubstr("declined"));
  EXPECT_EQ(result("slow"), "http 410: the run was cancelled");
  retry();
  run_fetches();
  EXPECT_EQ(pay_all(), "3f");
  EXPECT_EQ(total("begun"), 1);
}

TEST_F(repair_test, a_retry_leaves_a_child_alone_that_a_caller_has_started) {
  script::function = [](flow& w, int64_t n) {
    return n == 1 ? pay_twice(w, n) : w.start("child", "paying", script{1}).get();
  };
  ask(script{1}, "paying");
  ask(script{0});
  pay_all({2});
  EXPECT_THAT(retry(), HasSubstr("declined"));
  retry("paying");
  retry();
  EXPECT_EQ(pay_all(), "3");
}

TEST_F(repair_test, a_failed_step_has_the_status_of_its_error) {
  start([](flow& w, int64_t n) -> std::string {
    if (n == 1) throw troupe::http_error(418, "no coffee");
    const auto status_of = [](const auto& step) {
      try {
        step.get();
      } catch (const troupe::step_failed& e) {
        return std::to_string(e.http_status()) + " ";
      }
      return std::string();
    };
    auto all = status_of(w.run("pay", pay{1}));
    all += status_of(w.start("child", "child", script{1}));
    return all + status_of(w.call<counter>("without a key", "", add{1}));
  });
  EXPECT_EQ(pay_all({1}), "402 418 0 ");
}

TEST_F(repair_test, a_step_that_the_function_cancels_neither_fails_the_run_nor_is_retried) {
  start([](flow& w, int64_t n) -> std::string {
    if (n != 0) w.call<counter>("count", "children", add{1});
    if (n != 0) return w.run("slow", fetch{1}).get();
    const auto payment = w.run("second", pay{2});
    w.run("needless", pay{1}).cancel();
    w.start("child", "child", script{1}).cancel();
    return std::to_string(payment.get());
  });
  EXPECT_EQ(result("child"), "http 410: the run was cancelled");
  EXPECT_EQ(pay_all({2}), declined_second);
  retry();
  EXPECT_EQ(pay_all(), "2");
  EXPECT_EQ(attempts(1) + run_fetches(), 0U);
  EXPECT_EQ(total("children"), 1);
}

struct upload {
  using progress_type = std::string;
  uint32_t hours = 0, bytes_per_hour = 0;

  void run(troupe::flow<upload>& w) const {
    for (uint32_t hour = 1; hour <= hours; ++hour) {
      w.sleep("work", 1h);
      w.report(std::string(size_t{hour} * bytes_per_hour, '#'));
    }
  }
  friend auto inspect(auto& f, upload& u) { return TROUPE_FIELDS(f, u.hours, u.bytes_per_hour); }
};

TEST(progress_test, callers_read_the_last_progress_and_one_beyond_the_limit_fails_the_run) {
  using uploads = troupe::workflow<upload>;
  troupe::entity_world<uploads> world;
  const auto progress = [&] { return world.ask<uploads>("a", troupe::workflow_progress{}); };
  EXPECT_EQ(troupe::http_status_in(progress().error()), 404);
  ASSERT_TRUE(world.ask<uploads>("a", upload{100, 1}));
  ASSERT_TRUE(world.ask<uploads>("large", upload{1, 20'000}));
  EXPECT_EQ(*progress(), std::nullopt);
  world.advance(3h);
  EXPECT_EQ(*progress(), "###");
  EXPECT_THAT(troupe::to_text(world.ask<uploads>("large", troupe::workflow_result{}).error()),
              HasSubstr("the progress has 20003 bytes, and the limit is 16384"));
  world.advance(97h);
  EXPECT_EQ(*progress(), std::string(100, '#'));
}

TEST_F(repair_test, one_request_starts_or_joins_a_run_and_gives_it_a_message_or_does_neither) {
  using both = troupe::start_and_send<script, approve>;
  script::function = [](flow& w, int64_t /*n*/) {
    const auto first = w.receive<approve>("first", 0s).get().value().by;
    return first + w.receive<approve>("second", 1h).get().value().by;
  };
  EXPECT_THAT(ask(both{{1}, {std::string(3 << 20, 'x')}}), HasSubstr("http 413: the message has"));
  EXPECT_EQ(result(), "http 404: there is no such run");
  EXPECT_EQ(ask(both{{1}, {"ann"}}), "open");
  EXPECT_EQ(ask(both{{2}, {"eve"}}), "http 409: this key has a run with another input");
  EXPECT_EQ(ask(both{{1}, {"bob"}}), "annbob");
  EXPECT_EQ(ask(both{{1}, {"eve"}}), "http 409: the run has ended");
}

}  // namespace
}  // namespace flows
