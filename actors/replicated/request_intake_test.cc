// How requests get from their senders' threads to a front, in virtual time.
#include "actors/programs/sessions/request_intake.h"

#include "actors/replicated/front_fixture.h"

namespace troupe {
namespace {

using namespace std::chrono_literals;

class request_intake_test : public front_fixture {
 protected:
  void SetUp() override {
    front_fixture::SetUp();
    front_ = front::start(system_, delayed_front([] { return 1ms; }));
  }

  void ask(caf::event_based_actor* self, const caf::actor& whom, const auto& m) {
    self->request(whom, caf::infinite, m)
        .then([this](const outcome& o) { codes_.push_back(o.code); },
              [](const caf::error& e) { ADD_FAILURE() << to_text(e); });
  }
  // The front cannot run while this sender does.
  void as_one_sender(const std::function<void(caf::event_based_actor*)>& send) {
    system_.spawn([send](caf::event_based_actor* self) { send(self); });
    run();
  }
  void write(int count, const std::string& command = "1") {
    as_one_sender([&](auto* self) {
      for (int i = 0; i < count; ++i) ask(self, front_, write_of(command));
    });
  }
  // Afterwards the front holds its next bundle back until four callers have returned.
  void answer_four_callers() {
    write(4);
    ASSERT_TRUE(run_until([this] { return codes_.size() == 4; }));
    write(1);
    ASSERT_EQ(bundles_, 1);
  }

  caf::actor front_;
  std::vector<raft_errc> codes_;
};

TEST_F(request_intake_test, what_waits_for_the_front_is_bounded_in_bytes) {
  size_t answers_before_the_front_ran = 0;
  as_one_sender([&](auto* self) {
    ask(self, front_, write_of(std::string(max_waiting_bytes, '1')));
    ask(self, front_, write_of("1"));
    // Fetches the answers. If size() did that, UBSan would report a cast in CAF 0.17's header.
    self->peek_at_next_mailbox_element();
    answers_before_the_front_ran = self->mailbox().size();
  });
  EXPECT_EQ(answers_before_the_front_ran, 1);
  EXPECT_EQ(std::ranges::count(codes_, raft_errc::busy), 1);
  EXPECT_EQ(std::ranges::count(codes_, raft_errc::too_large), 1);
}

TEST_F(request_intake_test, a_write_gets_its_result_although_every_answer_outlasts_an_attempt) {
  // Each attempt goes to a server of its own, since a server delays one bundle at a time.
  auto options = delayed_front([] { return 150ms; });
  while (options.servers.size() < 20)
    options.servers.push_back(delayed_front([] { return 150ms; }).servers.front());
  options.attempt_timeout = 50ms;
  front_ = front::start(system_, options);
  write(1);
  ASSERT_TRUE(run_until([this] { return !codes_.empty(); }));
  EXPECT_EQ(codes_.front(), raft_errc::none);
}

TEST_F(request_intake_test, a_front_that_exits_refuses_what_it_has_not_taken) {
  answer_four_callers();
  write(1);
  caf::anon_send_exit(front_, caf::exit_reason::user_shutdown);
  run();
  EXPECT_EQ(std::ranges::count(codes_, raft_errc::shutting_down), 2);
}

TEST_F(request_intake_test, a_write_behind_an_exit_message_is_not_proposed) {
  as_one_sender([this](auto* self) {
    ask(self, front_, write_of("1"));
    self->send_exit(front_, caf::exit_reason::user_shutdown);
    self->request(front_, caf::infinite, write_of("1"))
        .then([this](const outcome& o) { codes_.push_back(o.code); }, [](const caf::error&) {});
  });
  EXPECT_EQ(codes_, std::vector{raft_errc::outcome_unknown});
}

TEST_F(request_intake_test, the_last_caller_that_returns_lets_the_bundle_leave_at_once) {
  answer_four_callers();
  write(2);
  EXPECT_EQ(bundles_, 1);
  write(1);
  EXPECT_EQ(bundles_, 2);
}

TEST_F(request_intake_test, a_large_write_does_not_wait_for_other_callers) {
  answer_four_callers();
  write(1, std::string(bundle_pacer::many_bytes, '1'));
  EXPECT_EQ(bundles_, 2);
}

TEST_F(request_intake_test, a_read_does_not_wait_for_a_bundle_of_writes_to_fill) {
  answer_four_callers();
  read question;
  question.queries.add("");
  as_one_sender([&](auto* self) { ask(self, front_, question); });
  EXPECT_EQ(codes_, std::vector(5, raft_errc::none));
}

TEST_F(request_intake_test, a_response_goes_on_to_the_next_stage_of_a_composed_actor) {
  const auto next_stage = system_.spawn([]() -> caf::behavior {
    return {[](const outcome& o) { return outcome{o.id, raft_errc::fenced}; }};
  });
  [this](const auto& second) {
    if constexpr (!requires { second* second; }) {
      GTEST_SKIP() << "CAF 1.x cannot compose actors";
    } else {
      as_one_sender([&](auto* self) { ask(self, second * front_, write_of("1")); });
      ASSERT_TRUE(run_until([this] { return !codes_.empty(); }));
      EXPECT_EQ(codes_, std::vector{raft_errc::fenced});
    }
  }(next_stage);
}

}  // namespace
}  // namespace troupe
