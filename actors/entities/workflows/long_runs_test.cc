// What a step costs: one commit, and in a long run no replay.
#include <random>

#include "actors/entities/workflows/script_fixture.h"
#include "actors/protocol/state/wrapper_hooks.h"

namespace flows {
namespace {

class long_runs_test : public replicas_test {
 protected:
  static inline int passes = 0;

  long_runs_test() { passes = 0; }
  // Each task answers 1. Returns their number.
  int end_all_tasks() {
    int count = 0;
    for (pass(1); !ask_leader().due.empty(); pass(1))
      for (const auto& task : ask_leader().due) {
        end(task, 1);
        ++count;
      }
    return count;
  }
  void elect() {
    term_ += 1;
    for (auto* replica : {leader_.get(), follower_.get()})
      hooks_of(*replica).set_leader({term_, troupe::node_id(1)}, false);
  }

  troupe::term term_;
};

std::string in_each_order(flow& w, int64_t count) {
  int64_t sum = 0;
  std::vector<troupe::step<int64_t>> parallel;
  for (int64_t i = 0; i < count; ++i) {
    sum += w.run("in a row", pay{i}).get();
    w.on_undo().run("undo", pay{-i});
  }
  parallel.reserve(10 * count);
  for (int64_t i = 0; i < 10 * count; ++i) parallel.push_back(w.run("in parallel", pay{i}));
  for (const auto answer : w.all_of(parallel)) sum += answer;
  try {
    throw std::runtime_error(std::to_string(sum));
  } catch (...) {
    w.undo();
    throw;
  }
}

TEST_F(long_runs_test, the_function_runs_from_its_top_only_while_its_run_is_short) {
  start([](flow& w, int64_t /*n*/) {
    ++passes;
    return in_each_order(w, 300);
  });
  EXPECT_EQ(end_all_tasks(), 3600);
  EXPECT_EQ(result(), "http 422: 3300");
  EXPECT_LT(passes, 40);
}

TEST_F(long_runs_test, an_outcome_that_is_not_applied_leaves_no_trace_in_the_function) {
  start([](flow& w, int64_t /*n*/) {
    for (int i = 0; i < 100; ++i) w.now("now");
    w.sleep("until it is parked", 1s);
    const auto first = w.receive<approve>("first", 1h).get().value().by;
    return first + w.receive<approve>("second", 1h).get().value().by;
  });
  pass(1000);
  evaluate({to<scripts>("a", approve{"lost"})});
  for (const auto* name : {"ann", "bob"}) write(to<scripts>("a", approve{name}));
  EXPECT_EQ(result(), "annbob");
}

// A new leader drops what the old one has kept, so with an election after each event all is
// replayed.
TEST_F(long_runs_test, a_parked_function_makes_the_same_journal_as_a_replay) {
  constexpr uint64_t seed = 1;
  const auto report_after_run = [&](bool elects) {
    leader_ = troupe::machine_of_entities<counter, scripts>();
    follower_ = troupe::machine_of_entities<counter, scripts>();
    now_ = troupe::log_time(1000);
    next_ = troupe::log_index(1);
    std::mt19937_64 chance(seed);
    start([](flow& w, int64_t /*n*/) {
      ++passes;
      try {
        return in_each_order(w, 40);
      } catch (const troupe::step_failed&) {
        return in_each_order(w, 5);
      }
    });
    for (int events = 0; result() == "open"; ++events) {
      if (elects) elect();
      pass(1000);
      if (events == 400) write(to<scripts>("a", cancel_workflow{}));
      if (const auto due = ask_leader().due; !due.empty())
        end(due[chance() % due.size()],
            events > 100 && chance() % 20 == 0 ? std::nullopt : std::optional(events));
    }
    const auto all = report();
    return std::pair(all.substr(all.find("state"), all.find("timers") - all.find("state")),
                     std::exchange(passes, 0));
  };
  const auto [parked, few] = report_after_run(false);
  const auto [replayed, many] = report_after_run(true);
  EXPECT_EQ(parked, replayed) << "seed " << seed;
  EXPECT_GT(many, 5 * few);
}

TEST_F(long_runs_test, a_pause_between_parallel_steps_is_no_place_for_a_cancellation) {
  start([](flow& w, int64_t /*n*/) {
    std::vector<troupe::step<int64_t>> calls;
    while (calls.size() < 2000) calls.push_back(w.call<counter>("add", "c", add{1}));
    w.all_of(calls);
    w.on_undo().call<counter>("take back", "undone", add{2000});
    w.sleep("rest", 1h);
    return "done";
  });
  write(to<scripts>("a", cancel_workflow{}));
  for (int round = 0; round < 5; ++round) {
    pass(1);
    deliver_calls();
  }
  EXPECT_EQ(result(), "http 410: the run was cancelled");
  EXPECT_EQ(read("c"), read("undone"));
}

TEST_F(long_runs_test, the_tasks_that_begin_after_such_a_pause_are_cancelled_too) {
  start([](flow& w, int64_t /*n*/) {
    std::vector<troupe::step<int64_t>> tasks;
    while (tasks.size() < 3000) tasks.push_back(w.run("pay", pay{1}));
    return std::to_string(w.all_of(tasks).size());
  });
  write(to<scripts>("a", cancel_workflow{}));
  for (int round = 0; round < 100 && result() == "open"; ++round) {
    ASSERT_EQ(ask_leader().due.size(), 0U);
    pass(1);
  }
  EXPECT_EQ(result(), "http 410: the run was cancelled");
}

TEST_F(long_runs_test, the_entry_that_adds_a_task_begins_its_attempt_while_the_offer_has_room) {
  wanted_tasks asked{.wanted = {{payments(), 10}}, .offer = {7, {{payments(), 2}}}};
  ask_leader(asked);
  start([](flow& w, int64_t /*n*/) {
    w.all_of(std::vector{w.run("a", pay{1}), w.run("b", pay{1}), w.run("c", pay{1})});
    return std::to_string(w.run("d", pay{1}).get());
  });
  auto found = ask_leader(asked);
  ASSERT_EQ(std::pair(found.begun.size(), found.due.size()), std::pair(size_t{2}, size_t{1}));
  asked.last_begun = found.begun.back().agenda_id;
  const auto waiting = found.due[0];
  for (const auto& task : found.begun) end(task, 1);
  found = ask_leader(asked);
  ASSERT_EQ(std::pair(found.begun.size(), found.due.size()), std::pair(size_t{1}, size_t{0}));
  EXPECT_EQ(found.begun[0].agenda_id, waiting.agenda_id);

  ask_leader({.offer = {7}});
  end(waiting, 1);
  EXPECT_EQ(ask_leader(asked).due.size(), 1U);
}

TEST_F(long_runs_test, a_waiter_is_woken_only_by_the_end_of_its_run) {
  const auto has_news = [this](troupe::log_index after) {
    const auto poll = troupe::bytes_of({for_shard(shard_request::changed_topics, after.value)});
    return !hooks_of(*follower_).has_no_news(poll, query(poll));
  };
  start([](flow& w, int64_t /*n*/) {
    w.run("first", pay{1}).get();
    return std::to_string(w.run("second", pay{1}).get());
  });
  const auto started = next_ - 1;
  end(ask_leader().due.at(0), 1);
  EXPECT_FALSE(has_news(started));
  end(ask_leader().due.at(0), 1);
  EXPECT_TRUE(has_news(started));
}

}  // namespace
}  // namespace flows
