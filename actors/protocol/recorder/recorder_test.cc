#include "actors/protocol/recorder/recorder.h"

#include <array>
#include <csignal>
#include <filesystem>
#include <iostream>

#include <gtest/gtest.h>

#include "actors/node.h"
#include "actors/protocol/recorder/activity_monitor.h"
#include "actors/protocol/recorder/result_hasher.h"
#include "caf/actor_system.hpp"
#include "storage/on_disk.h"

namespace troupe {
namespace {

using namespace std::chrono_literals;
using state = core::suspect::state;

struct echo final : machine {
  void apply(log_index /*first*/, frames_view commands, frames& results) override {
    results.add_all(commands);
  }
  void query(std::string_view /*question*/, frames& /*results*/) override {}
};

TEST(result_hasher_test,
     a_checksum_does_not_depend_on_the_division_of_its_batch_and_never_changes) {
  echo m;
  result_hasher hasher(m);
  frames commands, results;
  for (size_t i = 0; i < 300; ++i) commands.add(std::string(i, 'x'));
  for (const uint32_t slice : {1, 7, 300}) {
    for (frames_view rest = commands; !rest.empty();)
      hasher.apply({}, take_front(rest, slice), results);
    EXPECT_EQ(hasher.take(), 12017150264459221702U) << slice;
  }
  EXPECT_EQ(hasher.take(), 0);
}

class recorder_test : public testing::Test {
 protected:
  void pass(duration time) {
    for (; time > 0s; time -= activity_watch::interval) watch_.sample();
  }
  recorder open() const { return recorder(**storage::open_snapshots(dir_)); }
  void run_watched(void (*handler)()) {
    catch_crashes();
    caf::actor_system_config config;
    prepare(config);
    caf::actor_system system(config);
    activity_watch watch(activity_, {.hang_timeout = 1h, .tell = [](const handler_news& m) {
                                       if (m.request.is == state::harmful) std::cerr << "reported;";
                                     }});
    watch.start(system);
    const machine_activity::scope working(activity_, machine_work::read, {});
    const machine_activity::request running("question");
    handler();
  }

  const std::string dir_ =
      testing::TempDir() + testing::UnitTest::GetInstance()->current_test_info()->name();
  machine_activity activity_{open(), nullptr, [] { return instant(); }};
  std::vector<handler_news> news_;
  activity_watch watch_{activity_, {.hang_timeout = 10s, .tell = [this](const handler_news& m) {
                                      news_.push_back(m);
                                    }}};
};

TEST_F(recorder_test, a_request_is_reported_as_slow_then_as_hung_and_then_as_returned) {
  const machine_activity::scope working(activity_, machine_work::read, log_index(7));
  {
    const machine_activity::request running("question");
    machine_activity::on_handler(1);
    machine_activity::on_key("a\nb");
    pass(9s);
    ASSERT_EQ(news_.size(), 9);
    EXPECT_EQ(news_.back().request.is, state::slow);
    pass(2s);
    EXPECT_EQ(news_.back().request.is, state::harmful);
    EXPECT_TRUE(news_.back().hang.ends_with("a read after entry 7 (type 00000001, key 'a\\nb')"));
  }
  pass(50ms);
  EXPECT_EQ(news_.back().request.is, state::returned);
  EXPECT_EQ(watch_.take_apply_time(), 0s);
}

TEST_F(recorder_test, a_long_entry_counts_as_time_of_a_replay_and_is_known_to_the_next_start) {
  const machine_activity::scope working(activity_, machine_work::entries, log_index(7));
  pass(20s);
  EXPECT_EQ(watch_.take_apply_time(), 20s);
  EXPECT_TRUE(news_.empty());
  EXPECT_EQ(machine_activity(open(), nullptr, nullptr).take_interrupted({}).entries.text(),
            "entry 7");
}

TEST_F(recorder_test, each_handler_of_an_entry_counts_as_progress) {
  const machine_activity::scope working(activity_, machine_work::before_entry, log_index(7));
  machine_activity::on_handler(1);
  const auto first_timer = activity_.step();
  machine_activity::on_handler(1);
  EXPECT_NE(activity_.step(), first_timer);
}

TEST_F(recorder_test, a_restart_forgets_no_harmful_request) {
  const auto refuses = [](machine_activity& a) {
    const machine_activity::scope working(a, machine_work::read, {});
    const machine_activity::request running("question");
    if (!running.is_refused())
      a.hear({node_id(2), a.running_request().fingerprint, {}, state::harmful});
    return running.is_refused();
  };
  EXPECT_FALSE(refuses(activity_));
  machine_activity restarted(open(), nullptr, [] { return instant(); });
  restarted.take_interrupted({});
  EXPECT_TRUE(refuses(restarted));
}

TEST_F(recorder_test, a_restart_recalls_a_hold_until_its_node_is_back) {
  const auto holds_after_restart = [this] {
    return machine_activity(open(), nullptr, [] { return instant(); }).take_interrupted({}).holds;
  };
  core::suspect crash{node_id(2), 7, {}, state::harmful, false, 0xfffffff1, true};
  activity_.hear(crash);
  open().access().harmful.until -= 1h;
  holds_after_restart();
  const auto recalled = holds_after_restart();
  ASSERT_EQ(recalled.size(), 1);
  EXPECT_TRUE(recalled[0].type == crash.type && recalled[0].at == crash.at);
  crash.is = state::returned;
  activity_.hear(crash);
  EXPECT_TRUE(holds_after_restart().empty());
}

TEST_F(recorder_test, a_kill_is_no_evidence_against_work_that_has_succeeded_in_that_process) {
  const machine_activity::scope working(activity_, machine_work::read, {});
  const auto is_suspected_after_kill = [this] {
    const machine_activity::request running("question");
    return machine_activity(open(), nullptr, nullptr).take_interrupted({}).request.has_value();
  };
  EXPECT_TRUE(is_suspected_after_kill());
  const machine_activity::scope again(activity_, machine_work::read, {});
  EXPECT_FALSE(is_suspected_after_kill());
}

TEST_F(recorder_test, a_success_refutes_a_kill_that_is_reported_before_or_after_it) {
  std::vector<core::suspect> refutations;
  activity_.connect(nullptr, [&](core::suspect s) { refutations.push_back(s); });
  const machine_activity::scope working(activity_, machine_work::read, {});
  core::suspect kill{.at = node_id(2), .is = state::interrupted};
  {
    const machine_activity::request running("question");
    kill.fingerprint = activity_.running_request().fingerprint;
    activity_.hear(kill);
    EXPECT_TRUE(refutations.empty());
  }
  activity_.hear(kill);
  ASSERT_EQ(refutations.size(), 2);
  EXPECT_TRUE(refutations[1].has_succeeded && refutations[1].fingerprint == kill.fingerprint);
}

TEST(handler_holds_test, one_crash_or_two_hangs_hold_a_handler_until_the_turn_of_this_node) {
  handler_holds holds;
  const instant start;
  holds.add({7, node_id(2)}, /*is_crash=*/false, {}, start);
  EXPECT_FALSE(holds.victim_of(7, start));
  holds.add({7, node_id(3)}, /*is_crash=*/false, {}, start);
  EXPECT_TRUE(holds.victim_of(7, start));
  holds.add({8, node_id(2)}, /*is_crash=*/true, {node_id(1)}, start);
  const auto first_resumes = start + handler_holds::lifetime;
  EXPECT_FALSE(holds.victim_of(7, first_resumes));
  EXPECT_EQ(holds.victim_of(8, first_resumes), node_id(2));
  EXPECT_FALSE(holds.victim_of(8, first_resumes + handler_holds::resume_interval));
  EXPECT_FALSE(holds.renew({8, node_id(2)}, start));
}

// The tests of signals run in a process of their own, since the handler is installed once.
TEST_F(recorder_test, a_file_that_fails_under_its_mapping_ends_no_process) {
  std::filesystem::resize_file(dir_ + "/snapshots/recorder", 0);
  EXPECT_EXIT(run_watched([] { std::_Exit(0); }), testing::ExitedWithCode(0), "");
}

// The frames are large, since ThreadSanitizer itself crashes on a stack with very many of them.
size_t recurse(size_t depth) {
  const std::array<volatile size_t, 256> kept{depth};
  return kept[0] == SIZE_MAX ? 0 : recurse(depth + 1) + kept[0];
}

TEST_F(recorder_test, a_stack_overflow_is_reported_before_the_signal_ends_the_process) {
  const auto overflow = [this] {
    static_cast<void>(std::signal(SIGSEGV, SIG_DFL));
    run_watched([] { recurse(0); });
  };
  EXPECT_EXIT(overflow(), testing::KilledBySignal(SIGSEGV), "reported;");
}

TEST_F(recorder_test, the_crash_reporter_of_the_program_runs_after_the_report) {
  const auto crash = [this] {
    for (const int number : {SIGABRT, SIGSEGV}) static_cast<void>(std::signal(number, std::_Exit));
    run_watched([] { static_cast<void>(std::raise(SIGSEGV)); });
  };
  EXPECT_EXIT(crash(), testing::ExitedWithCode(SIGSEGV), "reported;");
}

TEST_F(recorder_test, a_fault_that_the_program_handles_is_no_crash) {
  const auto go_on = [this] {
    static_cast<void>(std::signal(SIGSEGV, [](int) {}));
    run_watched([] { std::_Exit(std::raise(SIGSEGV)); });
  };
  EXPECT_EXIT(go_on(), testing::ExitedWithCode(0), "^$");
}

}  // namespace
}  // namespace troupe
