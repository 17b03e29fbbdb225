// Fronts that share their rounds, in virtual time, with callers that move from shard to shard.
#include <random>

#include "actors/replicated/front_fixture.h"
#include "actors/replicated/sessions/round_pacer.h"

namespace troupe {
namespace {

using namespace std::chrono_literals;

class shared_rounds_test : public front_fixture {
 protected:
  static constexpr size_t shards = 16;

  // One node stands for all shards. Each answers after 2 to 3 ms.
  void SetUp() override {
    front_fixture::SetUp();
    for (size_t shard = 0; shard < shards; ++shard) {
      auto options = delayed_front([this, shard]() -> std::optional<duration> {
        if (shard >= running_) return std::nullopt;
        return 2ms + static_cast<int>(rng_() % 1000) * 1us;
      });
      options.repeats_postponed = true;  // as for entities: one bundle is in flight
      fronts_.push_back(front::start(system_, options));
    }
    front::share_rounds(fronts_);
  }

  void write_on(caf::event_based_actor* self, int left) {
    if (left == 0) return self->quit();
    self->request(fronts_[rng_() % running_], caf::infinite, write_of("1"))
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

  std::vector<caf::actor> fronts_;
  std::minstd_rand rng_;     // NOLINT(cert-msc32-c,cert-msc51-cpp): each run is the same
  size_t running_ = shards;  // the other shards have no leader
  int answered_ = 0;
  duration longest_{};
};

TEST_F(shared_rounds_test, many_callers_need_one_bundle_for_each_shard_and_round) {
  run_callers(64, 50);
  EXPECT_LE(bundles_, 52 * static_cast<int>(shards));
  EXPECT_LE(longest_, 7ms);
}

TEST_F(shared_rounds_test, the_callers_of_one_busy_shard_share_their_bundles) {
  running_ = 1;
  run_callers(64, 50);
  EXPECT_LE(bundles_, 52);
}

TEST_F(shared_rounds_test, shards_that_are_down_delay_the_others_only_once) {
  running_ = 1;
  const auto end = now() + 3 * timeout;
  for (duration allowed = round_pacer::longest_round + 3ms; now() < end; allowed = 3ms) {
    for (size_t i = running_; i < shards; ++i) caf::anon_send(fronts_[i], write_of("1"));
    run();
    run_callers(1, 10);
    ASSERT_LE(longest_, allowed);
  }
}

}  // namespace
}  // namespace troupe
