// No limit keeps a run from its end, and each error names the value, its size and the limit.
#include "actors/entities/workflows/run_limits.h"
#include "actors/entities/workflows/script_fixture.h"

namespace flows {
namespace {

using limits = troupe::entity_detail::run_limits;
using limits_test = workflows_test;

// The length of a text of about 2 MiB takes three bytes.
constexpr size_t longest_text = limits::value_bytes - 3;

TEST_F(limits_test, an_input_a_result_a_message_and_an_answer_each_have_their_own_bound) {
  script::function = [](flow& w, int64_t n) {
    if (n == 1) return std::string(longest_text, 'r');
    const auto message = w.receive<approve>("message", 1h).get().value().by;
    const auto answer = w.run("fetch", fetch{longest_text}).get();
    const auto child =
        w.start("child", "child", script{1, std::string(longest_text - 1, 'i')}).get();
    return message.size() == answer.size() ? child : "";
  };
  ask(script{0, std::string(longest_text - 1, 'i')});
  ask(approve{std::string(longest_text, 'm')});
  run_fetches();
  EXPECT_TRUE(result() == std::string(longest_text, 'r')) << result().substr(0, 200);
  EXPECT_THAT(ask(script{0, std::string(longest_text - 1, 'j')}), HasSubstr("http 409"));
}

TEST_F(limits_test, each_error_names_the_value_its_size_and_the_limit) {
  const std::string too_long(longest_text + 1, 'x');
  start([&](flow& w, int64_t n) -> std::string {
    if (n == 1) return w.run("fetch", fetch{longest_text + 1}).get();
    if (n == 2) return w.start("child", "child", script{0, too_long}).get();
    if (n == 3) w.restart({0, too_long});
    w.sleep(std::string(200'000, 'n'), 1h);
    return "";
  });
  const std::string end = " bytes, and the limit is 2097152";
  EXPECT_EQ(ask(approve{too_long}), "http 413: the message has 2097153" + end);
  EXPECT_EQ(ask(script{0, too_long}, "b"), "http 413: the input has 2097154" + end);
  ask(script{1}, "c");
  run_fetches();
  EXPECT_THAT(result("c"), HasSubstr("it was handled, but its answer has 2097153" + end));
  EXPECT_THAT(ask(script{2}, "d"), HasSubstr("its input has 2097154" + end));
  EXPECT_EQ(ask(script{3}, "e"), "http 422: the input of the restart has 2097154" + end);
  EXPECT_EQ(after(1h), "");
}

TEST_F(limits_test, a_result_that_is_too_large_undoes_all_steps) {
  const auto function = [](flow& w, int64_t /*n*/) {
    for (int i = 0; i < 2; ++i) {
      w.call<counter>("add", "c", add{1}).get();
      w.on_undo().call<counter>("take back", "undone", add{1});
    }
    return std::string(longest_text + 1, 'r');
  };
  EXPECT_EQ(start(function), "http 422: the result has 2097153 bytes, and the limit is 2097152");
  EXPECT_EQ(total("undone"), 2);
}

TEST_F(limits_test, unread_messages_keep_their_order_and_leave_room_for_another_type) {
  start([](flow& w, int64_t /*n*/) {
    auto text = w.receive<approve>("approval", 1h).get().value().by;
    while (const auto next = w.receive<progress>("progress", 0s).get()) text += next->text.front();
    return text;
  });
  std::string sent;
  for (char c = 'a'; ask(progress{std::string(c % 2 == 0 ? 2'000'000 : 1, c)}) == "open"; ++c)
    sent += c;
  EXPECT_EQ(sent.size(), 17U);
  EXPECT_THAT(ask(progress{std::string(1 << 20, 'x')}), HasSubstr("http 429"));
  ask(approve{std::string(2000, '!')});
  EXPECT_EQ(after(1s), std::string(2000, '!') + sent);
}

TEST_F(limits_test, a_run_that_is_full_keeps_each_answer_and_is_undone_past_any_catch) {
  start([](flow& w, int64_t /*n*/) -> std::string {
    for (;;) {
      try {
        w.run("fetch", fetch{2'000'000}).get();
        w.on_undo().call<counter>("give back", "c", add{1});
      } catch (const std::exception&) {  // NOLINT(bugprone-empty-catch): it tries again
      }
    }
  });
  int64_t fetches = 0;
  while (run_fetches() != 0) ++fetches;
  EXPECT_THAT(result(),
              testing::ContainsRegex("answers have [0-9]+ bytes, and the limit is 67108864"));
  EXPECT_EQ(std::pair(fetches, total("c")), std::pair(int64_t{34}, int64_t{34}));
}

TEST_F(limits_test, an_endless_loop_of_steps_fails_its_run) {
  start([](flow& w, int64_t /*n*/) -> std::string {
    for (;;) w.now("now");
  });
  EXPECT_EQ(after(1s), "http 422: the run would have 250001 steps, and the limit is 250000");
}

TEST_F(limits_test, steps_that_are_larger_than_one_write_begin_in_several) {
  start([](flow& w, int64_t n) -> std::string {
    if (n == 1) return "";
    for (int i = 0; i < 25; ++i) w.start("part", "child", script{1, std::string(2'000'000, 'i')});
    return "done";
  });
  EXPECT_EQ(after(1s), "done");
}

TEST_F(limits_test, so_many_steps_may_join_one_child_that_their_answers_exceed_a_write) {
  start([](flow& w, int64_t n) {
    if (n == 1) w.sleep("work", 1s);
    if (n == 1) return std::string(2'000'000, 'r');
    std::vector<troupe::step<std::string>> twins;
    while (twins.size() < 30) twins.push_back(w.start("twin", "child", script{1}));
    return w.all_of(twins).back();
  });
  EXPECT_THAT(after(2s), HasSubstr("the answers that came at once have"));
}

TEST_F(limits_test, a_run_tells_each_of_many_waiters_before_it_is_erased) {
  start(
      [](flow& w, int64_t n) {
        if (n == 0) return std::to_string(w.start("shared", "a", script{1}).get().size());
        w.sleep("work", 1h);
        return std::string(200'000, 'r');
      },
      1);
  const auto key = [](int i) { return std::string(100, 'k') + std::to_string(i); };
  for (int i = 0; i < 300; ++i) ask(script{0}, key(i));
  EXPECT_THAT(ask(cancel_workflow{}, key(299)), HasSubstr("410"));
  after(2h);
  for (int i = 0; i < 299; ++i) ASSERT_EQ(result(key(i)), "200000") << i;
}

class full_memory_test : public replicas_test {
 protected:
  full_memory_test() {
    leader_ = machine_on<counter, scripts>(std::make_shared<troupe::entity_detail::fake_disk>(),
                                           troupe::KiB(64));
  }
};

TEST_F(full_memory_test, new_work_is_refused_and_each_accepted_run_can_end) {
  const auto function = [](flow& w, int64_t /*n*/) {
    w.sleep("nap", 1s);
    w.call<counter>("count", "c", add{1}).get();
    return w.receive<approve>("approval", 1h).get().value().by;
  };
  int accepted = 0;
  while (start(function, std::to_string(accepted)) == "open") ASSERT_LT(++accepted, 1000);
  pass(1000);
  deliver_calls();
  write(to<scripts>("0", cancel_workflow{}));
  EXPECT_THAT(result("0"), HasSubstr("410"));
  for (int i = 1; i < accepted; ++i) {
    write(to<scripts>(std::to_string(i), approve{"yes"}));
    EXPECT_EQ(result(std::to_string(i)), "yes");
  }
}

}  // namespace
}  // namespace flows
