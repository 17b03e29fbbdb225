// Writes that the leader's machine replaces (machine::evaluate).
#include <atomic>
#include <future>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

#include "actors/protocol/handle/raft_fixture.h"
#include "caf/scoped_actor.hpp"

namespace troupe {
namespace {

// Counts commands. `stamp` is replaced by what the machine must see when it applies it.
class forecaster final : public machine {
 public:
  void evaluate(moment now, frames_view commands, frames& replacements) override {
    ++calls;
    uint64_t count = count_;
    for (const auto c : commands) {
      if (c == "throw") throw std::runtime_error("cannot evaluate");
      replacements.add(c == "stamp" ? stamp(count, now.time) : std::string(c));
      ++count;
    }
  }
  void set_time(log_time now) override { now_ = now; }
  // Keeps the leader writing entries of its own.
  log_time due() const override { return now_ + 1; }
  void apply(log_index /*first*/, frames_view commands, frames& results) override {
    for (const auto c : commands) results.add(c == stamp(count_++, now_) ? "right" : c);
  }
  void query(std::string_view /*question*/, frames& results) override {
    results.add(std::to_string(count_));
  }

  std::atomic<int> calls = 0;

 private:
  static std::string stamp(uint64_t count, log_time time) {
    return std::to_string(count) + " at " + std::to_string(time.value);
  }

  uint64_t count_ = 0;
  log_time now_;
};

class evaluation_test : public raft_test {
 protected:
  void SetUp() override {
    for (uint64_t id = 1; id <= 3; ++id) {
      auto o = options_of(node_id(id), network_);
      // The cases need one leader throughout, also on a machine that stalls for seconds.
      o.timing = core::timing::with_election_timeout(std::chrono::seconds(2));
      o.machine = machines_.emplace_back(std::make_shared<forecaster>());
      nodes_.push_back(*start_node(system_, std::move(o)));
      network_->add(nodes_.back());
    }
    start_cluster(0, members_of({1, 2, 3}));
  }

  std::vector<std::shared_ptr<forecaster>> machines_;
};

TEST_F(evaluation_test, a_replacement_meets_the_state_and_the_time_that_it_was_made_for) {
  std::vector<std::future<reply>> stamps, plain;
  for (size_t i = 0; i < 600; ++i) {
    stamps.push_back(nodes_[i % 3].write("stamp", {.evaluate = true}));
    plain.push_back(nodes_[(i + 1) % 3].write("plain"));
  }
  for (auto& f : stamps) EXPECT_EQ(got(std::move(f)).result, "right");
  for (auto& f : plain) EXPECT_EQ(got(std::move(f)).result, "plain");
  EXPECT_LT(machines_[0]->calls + machines_[1]->calls + machines_[2]->calls, 600);
}

TEST_F(evaluation_test, a_read_sees_the_writes_that_are_held_before_it) {
  caf::scoped_actor self{system_};
  for (uint64_t i = 1; i <= 100; ++i) {
    propose m{request_id(2 * i), commands(1)};
    m.evaluate = true;
    self->send(the_leader().server(), std::move(m));
    self->request(the_leader().server(), patience, read{request_id(2 * i + 1), commands(1)})
        .receive([&](const outcome& o) { EXPECT_EQ(*o.results.begin(), std::to_string(i)); },
                 [](const caf::error& e) { FAIL() << to_text(e); });
  }
}

TEST_F(evaluation_test, an_exception_fails_the_write_and_not_the_node) {
  EXPECT_EQ(got(a_follower().write("throw", {.evaluate = true})).code, raft_errc::invalid);
  EXPECT_EQ(got(a_follower().write("stamp", {.evaluate = true})).result, "right");
}

}  // namespace
}  // namespace troupe
