// Rules of the state_machine actor: queries in virtual time.
#include "actors/protocol/state/state_machine.h"

#include <gtest/gtest.h>

#include "actors/command_format.h"
#include "actors/protocol/handle/raft_fixture.h"
#include "caf/event_based_actor.hpp"
#include "caf/send.hpp"
#include "caf/typed_event_based_actor.hpp"

namespace troupe {
namespace {

using namespace std::chrono_literals;

// Each query takes a second. The answer is its first byte.
class slow final : public machine {
 public:
  slow(std::function<void()> let_pass, std::string& seen)
      : let_pass_(std::move(let_pass)), seen_(seen) {}
  void apply(log_index, frames_view, frames&) override {}
  void query(std::string_view question, frames& results) override {
    let_pass_();
    seen_ += question.front();
    results.add(question.substr(0, 1));
  }

 private:
  std::function<void()> let_pass_;
  std::string& seen_;
};

class state_machine_test : public virtual_raft_test {
 protected:
  state_machine_test() {
    machine_ =
        start(share({}), std::make_shared<slow>([this] { time_.set_time(now() + 1s); }, asked_));
  }
  ~state_machine_test() override { caf::anon_send_exit(machine_, caf::exit_reason::kill); }

  state_machine_actor start(context_ptr node, std::shared_ptr<machine> hosted) {
    return system_.spawn(as_actor<state_machine>,
                         state_machine::options{std::move(node), std::move(hosted), {}});
  }
  // Each byte of `text` becomes a query of its own.
  query query_of(std::string_view text, instant until = instant::max()) {
    query q;
    for (const char& c : text) q.queries.add({&c, 1});
    q.until = until;
    return q;
  }
  // The answer to this query, once its reader has got it.
  std::shared_ptr<std::optional<outcome>> begin(query q) {
    auto heard = std::make_shared<std::optional<outcome>>();
    system_.spawn([&, heard](caf::event_based_actor* self) {
      self->become([this, self](query& mine) {
        mine.to = route::of_current(self, outcome{{}, raft_errc::not_leader, {}, {}, {}});
        self->send(machine_, std::move(mine));
        return caf::delegated<outcome>{};
      });
      self->request(caf::actor_cast<caf::actor>(self), caf::infinite, std::move(q))
          .then([heard, self](const outcome& o) { *heard = o, self->quit(); },
                [](const caf::error& e) { ADD_FAILURE() << to_text(e); });
    });
    run();
    return heard;
  }
  outcome answer_to(query q) {
    const auto heard = begin(std::move(q));
    EXPECT_TRUE(*heard);
    return heard->value_or(outcome{});
  }
  // Fills the space for waiting queries, with some that need the state at `index`. The last of
  // them.
  std::shared_ptr<std::optional<outcome>> fill(log_index index, instant until = instant::max()) {
    const auto ask = [&](byte_count size) {
      query q;
      q.index = index;
      q.queries.add(std::string(size.value, 'a'));
      q.until = until;
      return begin(std::move(q));
    };
    const auto first = ask(MiB(40)), second = ask(MiB(20)), third = ask(MiB(20));
    EXPECT_FALSE(*first);
    EXPECT_FALSE(*second);
    EXPECT_EQ(third->value_or(outcome{}).code, raft_errc::busy);
    return second;
  }

  std::string asked_;
  state_machine_actor machine_;
};

TEST_F(state_machine_test, a_crowd_of_queries_lets_others_through) {
  for (const auto* text : {"a", "b", "c"}) caf::anon_send(machine_, query_of(text));
  caf::anon_send(machine_, visit{[this](const machine&) { asked_ += "-"; }});
  run();
  EXPECT_EQ(asked_, "-abc");
  asked_.clear();
  caf::anon_send(machine_, query_of("a"));
  caf::anon_send(machine_, query_of("b"));
  caf::anon_send(machine_, visit{[this](const machine&) {
                   caf::anon_send(machine_, visit{[this](const machine&) { asked_ += "-"; }});
                 }});
  run();
  EXPECT_EQ(asked_, "a-b");
}

TEST_F(state_machine_test, a_query_whose_time_is_over_is_not_asked) {
  caf::anon_send(machine_, query_of("a"));
  const auto late = answer_to(query_of("b", now() + 500ms));
  EXPECT_EQ(asked_, "a");
  EXPECT_EQ(late.code, raft_errc::busy);
  EXPECT_EQ(answer_to(query_of("c", now() + 500ms)).code, raft_errc::none);
}

TEST_F(state_machine_test, repeats_that_arrive_during_a_slow_query_do_not_run) {
  auto slow_one = query_of("a"), another = query_of("b");
  slow_one.id = request_id(7);
  another.id = request_id(8);
  for (const auto& q : {slow_one, slow_one, slow_one, another}) caf::anon_send(machine_, q);
  run();
  EXPECT_EQ(asked_, "ab");
}

TEST_F(state_machine_test, queries_that_wait_are_bounded_in_bytes_and_make_room_however_they_end) {
  const auto given_up = fill(log_index(1), now() + 1s);
  ASSERT_TRUE(run_until([&] { return given_up->has_value(); }));
  EXPECT_EQ((*given_up)->code, raft_errc::not_leader);
  const auto answered = fill(log_index(1));
  batch_builder first;
  first.add({});
  caf::anon_send(machine_, apply{log_index(1), {first.seal(batch_kind::blank, {}, {})}, {}, false});
  run();
  ASSERT_TRUE(*answered);
  EXPECT_EQ((*answered)->code, raft_errc::none);
  fill(log_index(2));
}

TEST_F(state_machine_test, results_beyond_the_bound_are_left_out) {
  query q = query_of("abcd");
  q.most = byte_count(2 * (sizeof(uint32_t) + 1));
  const auto o = answer_to(std::move(q));
  EXPECT_EQ(o.code, raft_errc::none);
  EXPECT_EQ(o.results.bytes(), query_of("ab").queries.bytes());
  EXPECT_EQ(o.results.size(), 2u);
  EXPECT_EQ(asked_, "abc") << "nothing is asked behind the one that did not fit";
}

class on_failed_disk final : public machine {
 public:
  [[noreturn]] static void fail() { throw machine_storage_failure("its disk is gone"); }
  void apply(log_index, frames_view, frames&) override { fail(); }
  void query(std::string_view, frames&) override { fail(); }
};

class machine_storage_test : public state_machine_test {
 protected:
  machine_storage_test() {
    caf::anon_send_exit(machine_, caf::exit_reason::kill);
    machine_ = start(share({.board = board_}), std::make_shared<on_failed_disk>());
    machine_->attach_functor([exit = exit_](const caf::error& why) { *exit = why; });
  }

  raft_errc answer_to_visit(visit v) {
    auto heard = raft_errc::none;
    system_.spawn([&](caf::event_based_actor* self) {
      self->request(machine_, caf::infinite, std::move(v))
          .then([](const done&) {},
                [&](const caf::error& e) { heard = code_of(e, raft_errc::invalid); });
    });
    run();
    return heard;
  }
  void expect_storage_failed() {
    EXPECT_EQ(code_of(*exit_, raft_errc::none), raft_errc::storage_failed);
    EXPECT_EQ(board_->get().failure, raft_errc::storage_failed);
    EXPECT_EQ(board_->get().failure_text, "its disk is gone");
  }

  std::shared_ptr<observed> board_ = std::make_shared<observed>();
  std::shared_ptr<caf::error> exit_ = std::make_shared<caf::error>();
};

TEST_F(machine_storage_test, a_failure_in_apply_ends_the_node_and_the_entry_is_not_applied) {
  batch_builder first;
  first.add("a");
  const auto sealed = first.seal(batch_kind::commands, {}, {});
  caf::anon_send(machine_, apply{log_index(1), {sealed}, {}, false});
  run();
  expect_storage_failed();
  EXPECT_EQ(board_->get().applied, log_index(0));
}

TEST_F(machine_storage_test, a_failure_in_a_query_ends_the_node_and_the_answer_is_busy) {
  const auto answer = answer_to(query_of("a"));
  EXPECT_EQ(answer.code, raft_errc::busy);
  EXPECT_TRUE(answer.results.empty());
  expect_storage_failed();
}

TEST_F(machine_storage_test, a_failure_in_a_visit_ends_the_node_and_the_answer_is_busy) {
  EXPECT_EQ(answer_to_visit({[](machine&) { on_failed_disk::fail(); }}), raft_errc::busy);
  expect_storage_failed();
}

}  // namespace
}  // namespace troupe
