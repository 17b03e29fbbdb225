// A front of several groups, in virtual time, with callers that move from shard to shard.
#include <random>

#include "actors/programs/sessions/wave_pacer.h"
#include "actors/replicated/front_fixture.h"

namespace troupe {
namespace {

using namespace std::chrono_literals;

class waves_test : public front_fixture {
 protected:
  static constexpr size_t shards = 16, failing = shards;

  void SetUp() override {
    front_fixture::SetUp();
    auto options = delayed_front([] { return 0ms; });
    options.repeats_postponed = true;  // as for entities: one bundle is in flight
    options.group_of = [](const compat::content& m, size_t /*groups*/) -> size_t {
      return m.get_as<propose>(0).id.value;
    };
    for (size_t shard = 0; shard <= failing; ++shard)
      options.groups.emplace_back(server_of(shard), nullptr);
    front_ = front::start(system_, options);
  }

  // It answers after 2 to 3 ms that the bundle is applied.
  std::vector<peer_actor> server_of(size_t shard) {
    const auto serve = [this, shard](caf::event_based_actor* self) -> caf::behavior {
      const auto waiting = std::make_shared<std::pair<caf::response_promise, outcome>>();
      return {[=, this](const propose& m) -> caf::result<outcome> {
                if (shard == failing) return fail_once(self, m, *waiting);
                if (shard >= running_) return outcome{m.id, raft_errc::not_leader};
                ++bundles_;
                *waiting = {self->make_response_promise(), {m.id}};
                waiting->second.results.add(codec::encode(bundle_verdict()));
                for (uint32_t i = 1; i < m.commands.size(); ++i) waiting->second.results.add("");
                self->delayed_send(self, 2ms + static_cast<int>(rng_() % 1000) * 1us, wake{});
                return caf::delegated<outcome>();
              },
              [=](const wake&) { waiting->first.deliver(waiting->second); }};
    };
    return {caf::actor_cast<peer_actor>(system_.spawn(serve))};
  }
  // The first bundle is refused after `fails_after_`, and its retry gets no answer.
  caf::result<outcome> fail_once(caf::event_based_actor* self, const propose& m,
                                 std::pair<caf::response_promise, outcome>& waiting) {
    if (!fails_after_) return caf::delegated<outcome>();
    waiting = {self->make_response_promise(), {m.id, raft_errc::not_leader}};
    self->delayed_send(self, *std::exchange(fails_after_, {}), wake{});
    return caf::delegated<outcome>();
  }
  static propose write_to(size_t shard) {
    auto m = write_of("1");
    m.id = request_id(shard);
    return m;
  }

  void write_on(caf::event_based_actor* self, int left) {
    if (left == 0) return self->quit();
    self->request(front_, caf::infinite, write_to(rng_() % running_))
        .then(
            [=, this, sent = now()](const outcome& o) {
              EXPECT_EQ(o.code, raft_errc::none);
              ++answered_;
              longest_ = std::max(longest_, now() - sent);
              self->delayed_send(self, static_cast<int>(rng_() % 100) * 1us, left - 1);
            },
            [](const caf::error& e) { ADD_FAILURE() << to_text(e); });
  }
  void run_callers(int callers, int writes_each) {
    answered_ = bundles_ = 0;
    longest_ = {};
    for (int i = 0; i < callers; ++i)
      system_.spawn([=, this](caf::event_based_actor* self) -> caf::behavior {
        write_on(self, writes_each);
        return {[=, this](int left) { write_on(self, left); }};
      });
    ASSERT_TRUE(run_until([&] { return answered_ == callers * writes_each; }));
  }

  caf::actor front_;
  std::minstd_rand rng_;     // NOLINT(cert-msc32-c,cert-msc51-cpp): each run is the same
  size_t running_ = shards;  // the other shards have no leader
  std::optional<duration> fails_after_;
  int answered_ = 0;
  duration longest_{};
};

TEST_F(waves_test, many_callers_need_one_bundle_for_each_shard_and_wave) {
  run_callers(64, 50);
  EXPECT_LE(bundles_, 52 * static_cast<int>(shards));
  EXPECT_LE(longest_, 7ms);
}

TEST_F(waves_test, four_shards_get_their_bundles_in_waves_too) {
  running_ = 4;
  run_callers(64, 50);
  EXPECT_LE(bundles_, 52 * 4);
}

TEST_F(waves_test, the_callers_of_one_busy_shard_share_their_bundles) {
  running_ = 1;
  run_callers(64, 50);
  EXPECT_LE(bundles_, 52);
}

TEST_F(waves_test, a_shard_that_retries_during_a_wave_holds_up_no_other) {
  fails_after_ = 2ms;
  caf::anon_send(front_, write_to(failing));
  run_callers(64, 3);
  EXPECT_LE(longest_, 7ms);
}

TEST_F(waves_test, a_burst_for_one_shard_takes_no_room_from_another) {
  auto large = write_of(std::string(max_waiting_bytes, '1'));
  large.id = request_id(1);
  system_.spawn([&](caf::event_based_actor* self) {
    caf::anon_send(front_, large);
    running_ = 1;
    write_on(self, 1);
  });
  EXPECT_TRUE(run_until([&] { return answered_ == 1; }));
}

TEST_F(waves_test, shards_that_are_down_delay_the_others_only_once) {
  running_ = 1;
  const auto end = now() + 3 * timeout;
  for (duration allowed = wave_pacer::longest_wave + 3ms; now() < end; allowed = 3ms) {
    for (size_t i = running_; i < shards; ++i) caf::anon_send(front_, write_to(i));
    run();
    run_callers(1, 10);
    ASSERT_LE(longest_, allowed);
  }
}

}  // namespace
}  // namespace troupe
