// The queue against a real deduplicator, over a link that loses, delays and refuses at random.
#include "actors/programs/sessions/retry_queue.h"

#include <deque>
#include <random>
#include <vector>

#include <gtest/gtest.h>

#include "actors/programs/sessions/deduplicator.h"
#include "actors/programs/sessions/request_queue.h"

namespace troupe {
namespace {

using namespace std::chrono_literals;

// The result of a command or query is the number of commands so far.
struct command_list final : machine {
  void apply(log_index /*first*/, frames_view commands, frames& results) override {
    for (const auto c : commands) {
      all.emplace_back(c);
      query({}, results);
    }
  }
  void query(std::string_view /*question*/, frames& results) override {
    results.add(std::to_string(all.size()));
  }

  std::vector<std::string> all;
};

struct numbered_call : retry_state {
  frames results;
};

class trial {
 public:
  trial(uint64_t seed, bool sessions, double failures)
      : rng_(seed), sessions_(sessions), failures_(failures) {}

  void run(size_t calls) {
    for (size_t added = 0; outcomes.size() < calls; now_ += 1ms) {
      if (added < calls && chance(0.5)) {
        add();
        ++added;
      }
      while (const auto done = queue_.take_finished(now_)) {
        EXPECT_EQ(done->number, outcomes.size() + 1);
        outcomes.push_back({{}, done->code, {}, {}, done->results});
      }
      while (auto* next = queue_.next(now_)) send(*next);
      if (!link_.empty() && chance(0.6)) carry_oldest();
      if (!delayed_.empty() && chance(0.02)) {
        apply(delayed_.back());
        delayed_.pop_back();
      }
    }
  }

  std::shared_ptr<command_list> state = std::make_shared<command_list>();
  std::vector<bool> writes;       // of each call
  std::vector<outcome> outcomes;  // in their order

 private:
  struct attempt {
    uint64_t number = 0;
    frames commands;  // none: it is a read
  };

  bool chance(double p) { return std::bernoulli_distribution(p)(rng_); }

  void add() {
    writes.push_back(chance(0.6));
    const auto write = sessions_ ? retry_kind::bundle : retry_kind::plain_write;
    queue_.add(writes.back() ? write : retry_kind::read, now_ + 2s);
  }

  void send(numbered_call& c) {
    queue_.begin_attempt(c);
    frames commands;
    if (c.kind == retry_kind::bundle) commands.add(queue_.header_for(c, 1));
    if (c.kind != retry_kind::read) commands.add(std::to_string(c.number - 1));
    link_.push_back({c.number, std::move(commands)});
  }

  outcome apply(const frames& commands) {
    outcome o;
    if (!commands.empty()) {
      machine_.apply(last_.next(), commands, o.results);
      last_ += commands.size();
    } else {
      machine_.query({}, o.results);
    }
    o.index = last_;
    return o;
  }

  void carry_oldest() {
    const auto [number, what] = std::move(link_.front());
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
    auto& c = *queue_.find(number);
    c.results = frames(queue_.on_outcome(c, o, now_));
  }

  std::mt19937_64 rng_;
  const bool sessions_;
  const double failures_;
  instant now_;
  retry_queue<numbered_call> queue_{
      {.session = 7, .longest_pause = 50ms, .tries_oldest_alone = true}};
  deduplicator machine_{state};
  log_index last_;
  std::deque<attempt> link_;
  std::vector<frames> delayed_;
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
                 << "seed " << seed << "; bazel test //actors/programs/sessions:sessions_test");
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

void fail_attempt(retry_queue<>& queue, raft_errc code, instant now) {
  auto* next = queue.next(now);
  ASSERT_NE(next, nullptr);
  queue.begin_attempt(*next);
  queue.on_outcome(*next, {{}, code, {}, {}, {}}, now);
}

// `none`: the oldest request is not finished.
raft_errc reported(retry_queue<>& queue, instant now) {
  return queue.take_finished(now).value_or(retry_state()).code;
}

constexpr instant start;

TEST(retry_queue_test, a_full_disk_is_reported_at_once_to_every_client) {
  for (const auto kind : {retry_kind::read, retry_kind::bundle, retry_kind::idempotent_write,
                          retry_kind::plain_write, retry_kind::once}) {
    for (const bool is_gateway : {false, true}) {
      retry_queue<> queue({7, 50ms, !is_gateway, is_gateway});
      queue.add(kind, start + 5s);
      fail_attempt(queue, raft_errc::read_only, start);
      EXPECT_EQ(reported(queue, start), raft_errc::read_only);
    }
  }
}

TEST(retry_queue_test, a_full_disk_holds_up_no_later_write) {
  retry_queue<> queue({.session = 7, .longest_pause = 50ms, .tries_oldest_alone = true});
  for (int i = 0; i < 2; ++i) queue.add(retry_kind::bundle, start + 5s);
  fail_attempt(queue, raft_errc::read_only, start);
  EXPECT_EQ(reported(queue, start), raft_errc::read_only);
  auto* next = queue.next(start);
  ASSERT_NE(next, nullptr);
  EXPECT_EQ(next->number, 2U);
  EXPECT_EQ(header_in(queue.header_for(*next, 0)).value_or(bundle_header()).oldest, 2U);
}

TEST(retry_queue_test, no_refusal_is_reported_for_a_write_that_may_have_been_applied) {
  for (const auto kind : {retry_kind::bundle, retry_kind::idempotent_write}) {
    retry_queue<> queue({.session = 7, .longest_pause = 50ms});
    queue.add(kind, start + 5s);
    fail_attempt(queue, raft_errc::outcome_unknown, start);
    fail_attempt(queue, raft_errc::read_only, start + 1s);
    EXPECT_EQ(reported(queue, start + 1s), raft_errc::none);
    EXPECT_EQ(reported(queue, start + 5s), raft_errc::outcome_unknown);
  }
}

TEST(retry_queue_test, a_bundle_that_replaces_one_that_was_given_up_closes_a_new_session_to_it) {
  session_table sessions;
  sessions.set_evicted_up_to(10);
  reply_queue replies;
  wave_share waves(nullptr, 1, /*has_threads=*/false, nullptr);
  request_queue queue({5s, 7}, replies, waves, 0);
  auto& writes = queue.bundles(request_queue::writes);
  const auto header = [&](request_queue::bundle& r) {
    return header_in(writes.header_for(r, 0)).value_or(bundle_header());
  };
  for (int i = 0; i < 2; ++i) writes.add(retry_kind::bundle, start + 5s);
  ASSERT_EQ(header(writes.newest()).since, 0U);
  // As after `expired`, the first bundle has a later index than the second. That attempt hangs.
  writes.note_index(log_index(20));
  writes.begin_attempt(writes.oldest());
  const auto delayed = header(writes.oldest());
  queue.respond(start + 5s);
  ASSERT_EQ(writes.size(), 1U);
  EXPECT_TRUE(sessions.admit(header(writes.oldest()), log_index(21)).is_new);
  EXPECT_FALSE(sessions.admit(delayed, log_index(22)).is_new);
}

TEST(retry_queue_test, the_pause_doubles_up_to_its_bound) {
  retry_queue<> queue({.longest_pause = 5ms});
  queue.add(retry_kind::read, start + 5s);
  auto now = start;
  for (const auto expected : {2ms, 4ms, 5ms}) {
    fail_attempt(queue, raft_errc::not_leader, now);
    EXPECT_EQ(queue.next(now), nullptr);
    now += expected;
    EXPECT_EQ(queue.paused_until(), now);
  }
}

// An attempt of the oldest bundle is answered with this verdict, and with no results.
void answer_attempt(retry_queue<>& queue, bundle_status status, instant now) {
  auto* next = queue.next(now);
  ASSERT_NE(next, nullptr);
  queue.begin_attempt(*next);
  queue.header_for(*next, 0);
  outcome o{.index = log_index(30)};
  o.results.add(codec::encode(bundle_verdict{status}));
  queue.on_outcome(*next, o, now);
}

TEST(retry_queue_test, an_expired_session_is_opened_anew_only_for_a_bundle_that_was_never_applied) {
  retry_queue<> fresh({.session = 7, .longest_pause = 50ms}),
      uncertain({.session = 7, .longest_pause = 50ms});
  fresh.add(retry_kind::bundle, start + 5s);
  answer_attempt(fresh, bundle_status::expired, start);
  EXPECT_FALSE(fresh.oldest().is_finished());
  EXPECT_EQ(fresh.oldest().since, log_index(30));

  uncertain.add(retry_kind::bundle, start + 5s);
  fail_attempt(uncertain, raft_errc::outcome_unknown, start);
  answer_attempt(uncertain, bundle_status::expired, start + 1s);
  EXPECT_EQ(reported(uncertain, start + 1s), raft_errc::outcome_unknown);
}

TEST(retry_queue_test, a_bundle_that_came_before_its_predecessor_is_sent_again) {
  retry_queue<> queue({.session = 7, .longest_pause = 50ms});
  queue.add(retry_kind::bundle, start + 5s);
  answer_attempt(queue, bundle_status::out_of_order, start);
  EXPECT_NE(queue.next(start + 1s), nullptr);
}

TEST(retry_queue_test, a_plain_write_that_a_leader_has_dropped_is_not_repeated) {
  retry_queue<> queue({.longest_pause = 50ms, .tries_oldest_alone = true});
  queue.add(retry_kind::plain_write, start + 5s);
  fail_attempt(queue, raft_errc::dropped, start);
  EXPECT_EQ(reported(queue, start), raft_errc::dropped);
}

TEST(retry_rules_test, a_read_at_which_two_machines_have_failed_goes_to_no_third) {
  retry_state read{.code = raft_errc::machine_failed};
  frames_view none;
  EXPECT_FALSE(settle_attempt(read, none, {}));
  EXPECT_TRUE(settle_attempt(read, none, {}));
}

}  // namespace
}  // namespace troupe
