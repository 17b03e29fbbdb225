// What a restore holds of a replicated actor. testing/api/shop_test has real hosts and ctl.
#include <array>
#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "actors/programs/description/own_request.h"
#include "actors/programs/effects/held_page.h"
#include "actors/protocol/state/wrapper_hooks.h"
#include "actors/replicated.h"

namespace holding {

// So many times: a timer, an output and a call.
struct arm {
  int64_t count = 1;
  friend auto inspect(auto& f, arm& m) { return TROUPE_FIELDS(f, m.count); }
};
struct bell {};
struct rung {};

struct tower {
  using messages = troupe::types<arm, rung>;
  using timers = troupe::types<bell>;
  using outputs = troupe::types<bell>;
  using responses = troupe::types<troupe::response<rung, int64_t>>;
  int64_t rings = 0;

  static void on(const arm& m, troupe::effects<tower>& fx) {
    for (int64_t i = 0; i < m.count; ++i) {
      fx.after(std::chrono::seconds(1), bell{});
      fx.send(bell{});
      fx.call("other", rung{});
    }
  }
  void on(const bell& /*m*/) { ++rings; }
  int64_t on(const rung& /*m*/) const { return rings; }
  static void on(const troupe::response<rung, int64_t>& /*r*/) {}
  friend auto inspect(auto& f, tower& t) { return TROUPE_FIELDS(f, t.rings); }
};

struct plain {
  using messages = troupe::types<rung>;
  static int64_t on(const rung& /*m*/) { return 0; }
};

}  // namespace holding

namespace troupe {
namespace {

class actor_hold_test : public testing::Test {
 protected:
  actor_hold_test() {
    pass(1);
    write(entry_of(holding::arm{}));
  }

  void pass(uint64_t ms, bool follows_outage = false) {
    hooks_of(*machine_).set_leader({term(1), node_id(1)}, follows_outage);
    machine_->set_time(now_ += ms);
  }
  void begin_new_cluster() { machine_->begin_new_cluster(at_); }
  void restore() {
    begin_new_cluster();
    pass(5000, /*follows_outage=*/true);
  }
  void restart() {
    auto next = machine_of<holding::tower>();
    ASSERT_EQ(next->restore(*machine_->begin_snapshot()), absl::OkStatus());
    machine_ = std::move(next);
  }
  std::string write(const std::string& command) {
    frames commands, results;
    commands.add(command);
    machine_->apply(at_ += 1, commands, results);
    return std::string(*results.begin());
  }
  uint64_t order(own_request::any request) {
    return value_in_result<uint64_t>(write(bytes_of({request}))).value();
  }
  template <class Result>
  Result ask(const std::string& question) {
    frames results;
    machine_->query(question, results);
    return value_in_result<Result>(*results.begin()).value();
  }
  held_page held(uint64_t after_id = 0) {
    return ask<held_page>(bytes_of({own_request::held_work{after_id}}));
  }
  // The timers that have fired, and the outputs and calls that the couriers would get.
  std::vector<size_t> work() {
    auto calls = ask<call_batches>(bytes_of({own_request::pending_calls{}}));
    return {static_cast<size_t>(ask<int64_t>(entry_of(holding::rung{}))),
            ask<output_batch>(bytes_of({own_request::outputs{}})).outputs.size(),
            calls.of_target["other"].calls.size()};
  }

  using counts = std::vector<size_t>;
  std::shared_ptr<machine> machine_ = machine_of<holding::tower>();
  log_time now_{1000};
  log_index at_;
};

TEST_F(actor_hold_test, timers_outputs_and_calls_wait_through_restarts_until_the_release) {
  restore();
  write(entry_of(holding::arm{}));
  restart();
  pass(5000);
  EXPECT_EQ(work(), (counts{0, 0, 0}));
  EXPECT_FALSE(machine_->due());
  EXPECT_TRUE(hooks_of(*machine_).awaits_release());

  EXPECT_EQ(order(own_request::set_held{0}), 1U);
  EXPECT_EQ(order(own_request::set_held{0}), 0U);
  restart();
  pass(1, /*follows_outage=*/true);
  EXPECT_FALSE(hooks_of(*machine_).awaits_release());
  EXPECT_EQ(work(), (counts{2, 2, 2}));
}

TEST_F(actor_hold_test, a_snapshot_before_the_first_leader_keeps_the_hold) {
  begin_new_cluster();
  restart();
  EXPECT_EQ(work(), (counts{0, 0, 0}));
  pass(5000, /*follows_outage=*/true);
  EXPECT_EQ(work(), (counts{0, 0, 0}));
}

TEST_F(actor_hold_test, the_batch_with_which_a_recovery_repeats_the_time_releases_nothing) {
  begin_new_cluster();
  pass(0);
  pass(5000, /*follows_outage=*/true);
  EXPECT_EQ(work(), (counts{0, 0, 0}));
}

TEST_F(actor_hold_test, a_cluster_that_an_older_release_has_begun_replays_without_a_hold) {
  begin_new_cluster();
  pass(5000);
  EXPECT_EQ(work(), (counts{1, 1, 1}));
  pass(1, /*follows_outage=*/true);
  EXPECT_FALSE(held().is_held);
}

TEST_F(actor_hold_test, the_pages_list_each_item_once_in_the_order_of_the_ids) {
  constexpr size_t rounds = held_page::max_items;
  EXPECT_TRUE(held().items.empty());
  write(entry_of(holding::arm{rounds - 1}));
  restore();
  uint64_t last_id = 0;
  for (auto page = held(); !page.items.empty(); page = held(last_id)) {
    EXPECT_EQ(page.items.size(), held_page::max_items);
    for (const auto& item : page.items) {
      using enum held_item::kind;
      ASSERT_EQ(item.what, (std::array{timer, output, call}.at(last_id % 3)));
      ASSERT_EQ(item.id, ++last_id);
    }
  }
  EXPECT_EQ(last_id, 3 * rounds);
}

TEST_F(actor_hold_test, only_a_held_timer_or_output_can_be_cancelled) {
  EXPECT_EQ(order(own_request::cancel_held{1}), 0U);
  restore();
  for (const uint64_t found : {1, 0})
    for (const uint64_t id : {1, 2}) EXPECT_EQ(order(own_request::cancel_held{id}), found);
  EXPECT_EQ(order(own_request::cancel_held{3}), 0U);
  order(own_request::set_held{0});
  pass(1);
  EXPECT_EQ(work(), (counts{0, 0, 1}));
}

TEST_F(actor_hold_test, a_program_that_has_nothing_to_hold_asks_for_no_release) {
  machine_ = machine_of<holding::plain>();
  restore();
  EXPECT_FALSE(hooks_of(*machine_).awaits_release());
}

}  // namespace
}  // namespace troupe
