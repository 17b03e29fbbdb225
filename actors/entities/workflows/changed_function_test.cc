// Runs at two replicas whose function changes.
#include "actors/entities/workflows/script_fixture.h"

namespace flows {
namespace {

class changed_function_test : public replicas_test {
 protected:
  changed_function_test() {
    script::function = original;
    write(to<scripts>("a", script{}));
  }
  static std::string original(flow& w, int64_t /*n*/) {
    w.run("pay", pay{5});
    w.sleep("wait", 1s);
    return "done";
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
  EXPECT_THAT(report(), testing::AllOf(HasSubstr(R"("phase":"stopped")"),
                                       HasSubstr(R"("tasks":{"count":1,)")));
  EXPECT_EQ(review().warnings.size(), 1U);
  script::function = original;
  pass(10'000);
  EXPECT_EQ(failures().count, 0U);
  end(ask_leader().due.at(0), 5);
  EXPECT_THAT(report(), HasSubstr(R"("result":"done")"));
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

TEST_F(changed_function_test, a_caller_can_abandon_only_a_stopped_run) {
  EXPECT_THAT(write(to<scripts>("a", cancel_workflow{true})), HasSubstr("http 409"));
  script::function = [](flow& /*w*/, int64_t /*n*/) { return ""; };
  pass(1000);
  pass(1);
  write(to<scripts>("a", cancel_workflow{true}));
  EXPECT_EQ(failures().count, 0U);
  EXPECT_EQ(text_of(query(to<scripts>("a", troupe::workflow_result{}))),
            "http 410: the run was abandoned");
}

TEST_F(changed_function_test, a_run_that_is_cancelled_while_it_is_stopped_begins_no_further_step) {
  const auto charge_later = [](flow& w, int64_t /*n*/) {
    w.call<counter>("first", "c", add{1}).get();
    return std::to_string(w.call<counter>("charge", "charged", add{1}).get());
  };
  start(charge_later, "b");
  script::function = original;
  deliver_calls();
  write(to<scripts>("b", cancel_workflow{}));
  script::function = charge_later;
  pass(1);
  deliver_calls();
  EXPECT_EQ(result("b") + read("charged"), "http 410: the run was cancelled0");
}

TEST_F(changed_function_test, a_run_of_0_7_that_has_caught_its_cancellation_as_an_error_ends) {
  const auto catching = []<class Caught>(std::type_identity<Caught> /*caught*/) {
    return [](flow& w, int64_t /*n*/) -> std::string {
      try {
        return w.receive<approve>("approval", 1h).get().value().by;
      } catch (const Caught&) {
        return std::to_string(w.call<counter>("fee", "c", add{3}).get());
      }
    };
  };
  start(catching(std::type_identity<troupe::workflow_cancelled>()), "b");
  write(to<scripts>("b", cancel_workflow{}));
  script::function = catching(std::type_identity<std::exception>());
  deliver_calls();
  EXPECT_EQ(result("b"), "3");
}

TEST_F(changed_function_test, a_corrected_release_mends_the_request_of_a_failing_undo_step) {
  std::string target;
  start(
      [&](flow& w, int64_t /*n*/) -> std::string {
        w.on_undo().call<counter>("give back", target, add{1});
        throw std::runtime_error("no");
      },
      "b");
  pass(1);
  ASSERT_EQ(failures().count, 1U);
  target = "c";
  pass(1000);
  deliver_calls();
  EXPECT_EQ(result("b"), "http 422: no");
  EXPECT_EQ(read("c"), "1");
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
