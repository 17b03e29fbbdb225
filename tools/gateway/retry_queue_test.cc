// The queue against a real deduplicator, over a link that loses, delays and refuses at random.
#include "tools/gateway/retry_queue.h"

#include <random>
#include <vector>

#include <gtest/gtest.h>

#include "actors/replicated/deduplicator.h"

namespace troupe::tools {
namespace {

using namespace std::chrono_literals;

// The result of a command or query is the number of commands so far.
struct command_list final : machine {
  void apply(log_index /*first*/, frames_view commands, frames& results) override {
    for (const auto c : commands) all.emplace_back(c), query({}, results);
  }
  void query(std::string_view /*question*/, frames& results) override {
    results.add(std::to_string(all.size()));
  }

  std::vector<std::string> all;
};

class trial {
 public:
  trial(uint64_t seed, bool sessions, double failures)
      : rng_(seed), sessions_(sessions), failures_(failures) {}

  void run(size_t calls) {
    for (size_t added = 0; outcomes.size() < calls; now_ += 1ms) {
      if (added < calls && chance(0.5)) add(added++);
      queue_.deliver(now_);
      while (auto next = queue_.take_attempt(now_)) link_.push_back(*std::move(next));
      if (!link_.empty() && chance(0.6)) carry_oldest();
      if (!delayed_.empty() && chance(0.02)) apply(delayed_.back()), delayed_.pop_back();
    }
  }

  std::shared_ptr<command_list> state = std::make_shared<command_list>();
  std::vector<bool> writes;       // of each call
  std::vector<outcome> outcomes;  // in their order

 private:
  bool chance(double p) { return std::bernoulli_distribution(p)(rng_); }

  void add(size_t number) {
    frames one;
    one.add(std::to_string(number));
    writes.push_back(chance(0.6));
    queue_.add(writes.back() ? retry_queue::message(propose{{}, one}) : read{{}, one}, sessions_,
               now_, [this, number](const outcome& o) {
                 EXPECT_EQ(outcomes.size(), number);
                 outcomes.push_back(o);
               });
  }

  outcome apply(const retry_queue::message& m) {
    outcome o;
    if (const auto* write = std::get_if<propose>(&m)) {
      machine_.apply(last_.next(), write->commands, o.results);
      last_ += write->commands.size();
    } else {
      machine_.query({}, o.results);
    }
    o.index = last_;
    return o;
  }

  void carry_oldest() {
    const auto [call, what] = std::move(link_.front());
    link_.pop_front();
    outcome o{{}, raft_errc::outcome_unknown, {}, {}, {}};
    if (!chance(failures_))
      o = apply(what);
    else if (chance(0.5))
      o.code = raft_errc::not_leader;
    else if (chance(0.5))
      apply(what);  // the answer is lost
    else if (sessions_)
      delayed_.push_back(what);
    queue_.on_outcome(call, std::move(o), now_);
  }

  std::mt19937_64 rng_;
  const bool sessions_;
  const double failures_;
  instant now_;
  retry_queue queue_{2s, 7};
  deduplicator machine_{state};
  log_index last_;
  std::deque<retry_queue::attempt> link_;
  std::vector<retry_queue::message> delayed_;
};

// Each write is there at most once, in order, and as its outcome says. Returns the errors.
size_t check(const trial& t) {
  std::vector<size_t> applied;
  for (const auto& c : t.state->all) applied.push_back(std::stoul(c));
  EXPECT_EQ(std::ranges::adjacent_find(applied, std::greater_equal()), applied.end());
  size_t errors = 0, acknowledged = 0;
  for (size_t call = 0; call < t.outcomes.size(); ++call) {
    const auto& o = t.outcomes[call];
    const auto at = std::ranges::find(applied, call);
    if (o.code != raft_errc::none) {
      ++errors;
      EXPECT_TRUE(at == applied.end() || o.code == raft_errc::outcome_unknown) << call;
      continue;
    }
    const auto count = std::stoul(std::string(*o.results.begin()));
    if (t.writes[call]) {
      EXPECT_EQ(count, at - applied.begin() + 1U) << call;
    }
    EXPECT_GE(count, acknowledged) << "call " << call << " misses an earlier write";
    if (t.writes[call]) acknowledged = count;
  }
  return errors;
}

size_t errors_in_trials(bool sessions, double failures) {
  size_t errors = 0;
  for (uint64_t seed = 1; seed <= 200; ++seed) {
    SCOPED_TRACE(testing::Message()
                 << "seed " << seed << "; bazel test //tools/gateway:retry_queue_test");
    trial t(seed, sessions, failures);
    t.run(100);
    errors += check(t);
  }
  return errors;
}

TEST(retry_queue_test, short_failures_cause_no_error_and_each_write_happens_once_in_order) {
  EXPECT_EQ(errors_in_trials(true, 0.1), 0U);
}

TEST(retry_queue_test, after_the_timeout_an_error_says_no_more_than_is_known) {
  EXPECT_GT(errors_in_trials(true, 0.8), 0U);
}

TEST(retry_queue_test, without_sessions_no_write_is_doubled_or_overtaken) {
  EXPECT_GT(errors_in_trials(false, 0.3), 0U);
}

TEST(retry_queue_test, a_full_disk_is_reported_at_once_and_holds_up_no_later_write) {
  retry_queue queue(5s, 7);
  std::vector<raft_errc> codes;
  for (int i = 0; i < 2; ++i)
    queue.add(propose{}, true, {}, [&](const outcome& o) { codes.push_back(o.code); });
  ASSERT_TRUE(queue.take_attempt({}));
  queue.on_outcome(0, {{}, raft_errc::read_only, {}, {}, {}}, {});
  queue.deliver({});
  EXPECT_EQ(codes, std::vector{raft_errc::read_only});
  const auto next = queue.take_attempt({}).value_or(retry_queue::attempt{0, propose{}});
  ASSERT_EQ(next.call, 1U);
  const auto header = header_in(*std::get<propose>(next.what).commands.begin());
  EXPECT_EQ(header.value_or(run_header()).oldest, 2U);
}

}  // namespace
}  // namespace troupe::tools
