// What a node does to the program around it, with real threads.
#include <latch>
#include <optional>

#include "actors/protocol/handle/erased_system.h"
#include "actors/protocol/handle/raft_fixture.h"
#include "actors/runtime/compat/system.h"
#include "caf/event_based_actor.hpp"
#include "caf/scoped_actor.hpp"
#include "storage/on_disk.h"

namespace troupe {
namespace {

using namespace std::chrono_literals;

constexpr size_t host_threads = 4;

node_options default_options() {
  return options_of(node_id(1), std::make_shared<in_process_network>());
}

raft start_leader(caf::actor_system& system, node_options o) {
  o.genesis = members_of({1});
  auto node = start_node(system, std::move(o)).value();
  EXPECT_EQ(got(node.wait(until::leader_known(), patience)), waited::ok);
  return node;
}

struct host_system {
  struct prepared : caf::actor_system_config {
    prepared() {
      prepare(*this);
      set(compat::setting("scheduler.max-threads"), host_threads);
    }
  };

  raft start(node_options o = default_options()) { return start_leader(system, std::move(o)); }

  prepared config;
  caf::actor_system system{config};
};

// Holds every thread of a scheduler for as long as it lives.
class occupation {
 public:
  explicit occupation(caf::actor_system& system) {
    const auto workers = static_cast<std::ptrdiff_t>(host_threads);
    const auto taken = std::make_shared<std::latch>(workers);
    for (auto i = workers; i > 0; --i)
      system.spawn([taken, over = over_] {
        taken->count_down();
        over->wait();
      });
    taken->wait();
  }
  ~occupation() { over_->count_down(); }
  occupation(const occupation&) = delete;
  occupation& operator=(const occupation&) = delete;

 private:
  std::shared_ptr<std::latch> over_ = std::make_shared<std::latch>(1);
};

TEST(host_test, the_system_ends_although_a_callback_holds_the_handle_and_the_handle_outlives_it) {
  std::optional<raft> node;
  {
    host_system host;
    node = host.start();
    node->on_leader_change([copy = *node](leader_id) {}, [](leader_id) {});
    std::promise<uint64_t> token;
    node->spawn_while_leading([&token, copy = *node](caf::event_based_actor* self, uint64_t given) {
      token.set_value(given);
      self->delayed_send(self, 1h, 0);
      return caf::behavior([](int) {});
    });
    EXPECT_GT(got(token.get_future()), 0U);
    ASSERT_TRUE(got(node->write("x")).ok());
  }
  EXPECT_EQ(got(node->write("x")).code, raft_errc::shutting_down);
  EXPECT_EQ(got(node->status()).code, raft_errc::shutting_down);
  EXPECT_EQ(got(node->ensure_linearizable()).code, raft_errc::shutting_down);
  EXPECT_EQ(got(node->with_state_machine([](const machine&) {})), raft_errc::shutting_down);
  EXPECT_TRUE(node->shutdown());
}

TEST(host_test, the_handle_of_a_leader_does_not_use_its_destroyed_system) {
  std::optional<raft> node;
  host_system::prepared config;
  use_and_erase_system(config, [&](caf::actor_system& system) {
    node = start_leader(system, default_options());
    ASSERT_TRUE(got(node->read("", read_mode::lease)).ok());
  });
  constexpr auto ended = raft_errc::shutting_down;
  EXPECT_EQ(got(node->write("x")).code, ended);
  EXPECT_EQ(got(node->read("", read_mode::lease)).code, ended);
  EXPECT_EQ(got(node->ensure_linearizable(patience, read_mode::lease)).code, ended);
  EXPECT_EQ(got(node->order(transfer{})).code, ended);
  EXPECT_EQ(got(node->subscribe(log_index(1)).next()).code, ended);
  EXPECT_EQ(got(node->wait(until::leader_known(), patience)), waited::shutting_down);
  EXPECT_EQ(node->on_leader_change([](leader_id) {}, [](leader_id) {}), ended);
  EXPECT_FALSE(node->get_snapshot().ok());
  EXPECT_TRUE(node->shutdown());
}

TEST(host_test, deadlines_fire_while_the_program_occupies_the_scheduler) {
  host_system host;
  auto node = host.start();
  const occupation busy(host.system);
  const auto began = std::chrono::steady_clock::now();
  auto write = node.write("x", {.deadline = 200ms});
  std::promise<raft_errc> called;
  node.write("y", [&](const answer& a) { called.set_value(a.code); }, {.deadline = 200ms});
  auto status = node.status(200ms);
  auto never = node.wait([](const metrics&) { return false; }, 200ms);
  EXPECT_EQ(got(std::move(write)).code, raft_errc::busy) << "it has not left the handle";
  EXPECT_GE(std::chrono::steady_clock::now() - began, 200ms);
  EXPECT_EQ(got(called.get_future()), raft_errc::busy);
  EXPECT_EQ(got(std::move(status)).code, raft_errc::outcome_unknown);
  EXPECT_EQ(got(std::move(never)), waited::timed_out);
}

TEST(host_test, deadlines_of_futures_fire_while_callbacks_block) {
  std::latch blocked(2), released(1);
  host_system host;
  auto node = host.start();
  const auto block = [&](const auto&) {
    blocked.count_down();
    released.wait();
  };
  node.write("x", block);
  node.when([](const metrics&) { return true; }, patience, block);
  blocked.wait();
  std::promise<raft_errc> called;
  node.write("y", [&](const answer& a) { called.set_value(a.code); }, {.deadline = 50ms});
  auto write = node.write("z", {.deadline = 200ms});
  auto read = node.read("", read_mode::linearizable, 200ms);
  auto never = node.wait([](const metrics&) { return false; }, 200ms);
  for (auto* late : {&write, &read})
    EXPECT_TRUE(late->wait_for(patience) == std::future_status::ready && !late->get().ok());
  EXPECT_TRUE(never.wait_for(patience) == std::future_status::ready &&
              never.get() == waited::timed_out);
  auto code = called.get_future();
  EXPECT_EQ(code.wait_for(0s), std::future_status::timeout) << "callbacks run one at a time";
  released.count_down();
  got(std::move(code));
}

TEST(host_test, a_plain_message_to_a_stopped_node_gets_an_outcome) {
  host_system host;
  auto node = host.start();
  ASSERT_TRUE(node.shutdown());
  const caf::scoped_actor self(host.system);
  self->send(node.server(), propose{request_id(1), commands(1)});
  self->send(node.server(), read{request_id(2), commands(1)});
  for (const uint64_t id : {1, 2})
    self->receive(
        [&](const outcome& o) {
          EXPECT_EQ(o.id, request_id(id));
          EXPECT_EQ(o.code, raft_errc::shutting_down);
        },
        caf::after(patience) >> [] { FAIL() << "no outcome"; });
}

TEST(host_test, errors_print_as_text_with_and_without_troupe) {
  const auto error = make_error(raft_errc::outcome_unknown);
  EXPECT_EQ(to_text(error), "raft: outcome unknown");
  EXPECT_NE(to_string(error).find("outcome unknown"), std::string::npos);
}

// Says that it has applied some entries, and makes a snapshot when it is allowed to.
class stored_machine final : public machine {
 public:
  void apply(log_index, frames_view commands, frames& results) override {
    results.add_all(commands);
  }
  void query(std::string_view, frames& results) override { results.add({}); }
  log_index applied() const override { return held; }
  std::unique_ptr<snapshot_source> begin_snapshot() override {
    if (snapshots++ == 0) began.count_down();
    return std::make_unique<source>(may_finish);
  }

  log_index held;
  std::atomic<int> snapshots = 0;
  std::latch began{1};
  std::atomic<bool> may_finish = false;

 private:
  struct source final : snapshot_source {
    explicit source(const std::atomic<bool>& ends) : may_end(ends) {}
    absl::StatusOr<std::string> next() override { return std::string(may_end ? 0 : 1, 'x'); }
    const std::atomic<bool>& may_end;
  };
};

TEST(host_test, a_machine_that_is_ahead_of_its_log_is_refused_or_stops_its_node) {
  host_system host;
  auto o = options_of(node_id(1), std::make_shared<in_process_network>());
  const auto ahead = std::make_shared<stored_machine>();
  ahead->held = log_index(50);
  auto with_ahead = o;
  with_ahead.machine = ahead;
  EXPECT_TRUE(absl::IsFailedPrecondition(start_node(host.system, with_ahead).status()));
  ASSERT_TRUE(host.start(o).shutdown());
  auto node = start_node(host.system, with_ahead).value();
  got(node.wait([](const metrics& m) { return m.life == node_life::failed; }, patience));
  EXPECT_EQ(node.metrics().failure_text, "it has applied entry 50, which the log lacks");
}

TEST(host_test, snapshot_now_covers_a_write_that_came_during_an_earlier_snapshot) {
  host_system host;
  auto o = options_of(node_id(1), std::make_shared<in_process_network>());
  const auto slow = std::make_shared<stored_machine>();
  o.machine = slow;
  o.snapshots = storage::open_snapshots(testing::TempDir()).value();
  auto node = host.start(std::move(o));
  ASSERT_TRUE(got(node.write("x")).ok());
  auto earlier = node.order(snapshot_now{node.id()});
  slow->began.wait();
  const auto write = got(node.write("y"));
  auto later = node.order(snapshot_now{node.id()});
  // The order reaches the machine before this read does.
  ASSERT_TRUE(got(node.status()).ok() && got(node.read("", read_mode::stale)).ok());
  slow->may_finish = true;
  EXPECT_LT(got(std::move(earlier)).at.index, write.index);
  EXPECT_GE(got(std::move(later)).at.index, write.index);
}

// Without elections, only a handover can make another node lead.
TEST_F(raft_test, shutdown_hands_the_leadership_over) {
  start_cluster(3, members_of({1, 2, 3}));
  for (auto& node : nodes_) ASSERT_EQ(got(node.enable_elections(false)), raft_errc::none);
  auto& follower = a_follower();
  const auto old = the_leader().id();
  ASSERT_TRUE(the_leader().shutdown());
  const auto another_leads = [old](const metrics& m) { return m.leader && m.leader.node != old; };
  EXPECT_EQ(got(follower.wait(another_leads, patience)), waited::ok);
}

}  // namespace
}  // namespace troupe
