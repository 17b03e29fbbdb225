// The machine of one shard. Most rules hold for both of its logs: that of outcomes, and that of
// requests, which release 0.5.0 wrote and which must replay for ever.
#include <memory>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "actors/command_format.h"
#include "actors/entities/hosted_shard.h"
#include "actors/entities/program/shard_requests.h"
#include "actors/entities/sample_entities.h"
#include "actors/programs/description/own_request.h"
#include "actors/protocol/state/wrapper_hooks.h"

// Two releases of one entity. The second appends fields to the state, to a struct in it and to a
// timer, and migrates.
namespace samples::releases {

struct grow {
  uint64_t items = 0;

  friend auto inspect(auto& f, grow& m) { return TROUPE_FIELDS(f, m.items); }
};

template <int Release>
struct item {
  int64_t number = 1, appended = 7;

  friend auto inspect(auto& f, item& i) {
    if constexpr (Release == 1) TROUPE_TRANSIENT(f, i.appended);
    if constexpr (Release == 1)
      return TROUPE_FIELDS(f, i.number);
    else
      return TROUPE_FIELDS(f, i.number, i.appended);
  }
};
template <int Release>
struct ring : item<Release> {
  static constexpr const char* log_name = "ring";
};

template <int Release>
struct cart {
  static constexpr const char* log_name = "cart";
  static constexpr troupe::version_range versions{0, Release - 1};
  using messages = troupe::types<grow, get>;
  using timers = troupe::types<ring<Release>>;
  std::vector<item<Release>> items;
  int64_t rung = 0;

  int64_t on(const grow& m, troupe::entity_effects<cart>& fx) {
    fx.after(std::chrono::seconds(1), ring<Release>());
    items.resize(m.items);
    return std::ssize(items);
  }
  void on(const ring<Release>& r) { rung += r.appended; }
  int64_t on(const get& /*m*/) const { return rung; }
  void migrate(uint64_t /*to*/) { rung *= 100; }

  friend auto inspect(auto& f, cart& c) { return TROUPE_FIELDS(f, c.items, c.rung); }
};

struct tag {
  using messages = troupe::types<get>;
  int64_t number = 3;

  int64_t on(const get& /*m*/) const { return number; }
  friend auto inspect(auto& f, tag& t) { return TROUPE_FIELDS(f, t.number); }
};

}  // namespace samples::releases

namespace troupe::entity_detail {
namespace {

using samples::add;
using samples::counter;
using samples::get;
using samples::payer;
using samples::plan;
using samples::releases::cart;
using samples::releases::grow;
using samples::releases::tag;
using keys = std::vector<std::string>;

// NOLINTNEXTLINE(concurrency-mt-unsafe): nothing sets a variable
const int many = std::getenv("TROUPE_FULL_SIZE") != nullptr ? 1'000'000 : 3000;

class request_log_test : public testing::Test {
 protected:
  static constexpr uint64_t retry_ms = entity_write::retry_ms;

  request_log_test() {
    compat::register_types();  // errors need them on CAF 1.x
    pass(1);
  }

  void pass(uint64_t ms) {
    now_ += ms;
    if (has_outcomes_)
      apply("");  // any evaluation fires the due timers
    else
      machine_->set_time(log_time(now_));
  }
  frames apply_all(frames_view commands) {
    frames results;
    machine_->apply(log_index(index_ + 1), commands, results);
    index_ += commands.size();
    return results;
  }
  std::string apply(const std::string& entry) {
    frames commands;
    commands.add(entry);
    while (has_outcomes_) {
      const auto result = hooks_of(*machine_).evaluate_outcomes(
          {log_time(now_)}, {.has_all = true, .cluster = cluster_version::newest}, commands);
      machine_->set_time(log_time(now_));
      frames logged;
      logged.add(result.decision.empty() ? result.due_work : result.decision);
      logged.add_all(result.replacements);
      const auto results = apply_all(logged);
      if (result.decision.empty()) return std::string(*std::next(results.begin()));
    }
    return std::string(*apply_all(commands).begin());
  }
  std::string query(const std::string& entry) {
    frames results;
    machine_->query(entry, results);
    return std::string(*results.begin());
  }
  static std::string text_of(const std::string& result) {
    const auto number = value_in_result<int64_t>(result);
    return number ? std::to_string(*number) : to_text(error_in(result));
  }
  template <class E = counter>
  std::string tell(const std::string& key, auto m) {
    return text_of(apply(entry_for_entity<E>(key, std::move(m))));
  }
  template <class E = counter>
  std::string total_of(const std::string& key) {
    return text_of(query(entry_for_entity<E>(key, get{})));
  }
  entity_keys list(list_entities what = {}) {
    const auto result = query(entry_of(listing_of<counter>{std::move(what)}));
    return value_in_result<entity_keys>(result).value_or(entity_keys{{text_of(result)}});
  }
  call_batches poll() {
    const auto result =
        query(bytes_of({own_request::pending_calls{}, codec::encode(wanted_calls())}));
    return value_in_result<call_batches>(result).value_or(call_batches());
  }
  uint64_t pause_calls(uint64_t ms) {
    const own_entry pause{own_request::pause_calls{ms}, "", cluster_version::lives};
    return value_in_result<uint64_t>(apply(bytes_of(pause))).value_or(0);
  }
  // As another shard's courier sends it.
  void call(uint64_t id, const std::string& key, auto m) {
    using request = request_to<counter, decltype(m)>;
    const types_envelope calls{.source = 1,
                               .messages = {{id, entry_of(request{key, {1, "x"}, m})}}};
    apply(bytes_of({own_request::calls{}, codec::encode(calls), cluster_version::envelopes}));
  }
  absl::Status restart(std::shared_ptr<machine> next = machine_of_entities<counter, payer>()) {
    auto restored = next->restore(*machine_->begin_snapshot());
    if (restored.ok()) machine_ = std::move(next);
    return restored;
  }

  std::shared_ptr<machine> machine_ = machine_of_entities<counter, payer>();
  uint64_t now_ = 0, index_ = 0;
  bool has_outcomes_ = false;
};

class shard_test : public request_log_test, public testing::WithParamInterface<bool> {
 protected:
  shard_test() { has_outcomes_ = GetParam(); }
};
INSTANTIATE_TEST_SUITE_P(both_logs, shard_test, testing::Bool(),
                         [](const auto& has) { return has.param ? "outcomes" : "requests"; });

TEST_P(shard_test, a_handler_that_fails_leaves_no_state_timer_or_call) {
  ASSERT_EQ(tell("a", add{5}), "5");
  const plan all{.add = 1, .delay_ms = 1, .later = {{.add = 1}}, .to = {"b"}, .erases = true};
  auto throws = all, refuses = all, calls_nobody = all;
  throws.throws_below = 100;
  refuses.refuses = true;
  calls_nobody.to.emplace_back();
  EXPECT_NE(tell("a", throws).find("too low"), std::string::npos);
  EXPECT_EQ(tell("a", refuses), to_text(make_error(raft_errc::not_allowed)));
  EXPECT_EQ(tell("a", calls_nobody), "raft: the key of an entity has 1 to 1024 bytes, not 0");
  EXPECT_EQ(total_of("a"), "5");
  EXPECT_FALSE(machine_->due());
  EXPECT_TRUE(poll().of_target.empty());
  EXPECT_EQ(tell("b", add{2}), "2");
}

TEST_P(shard_test, a_key_is_stored_only_if_a_write_changes_it_or_sets_a_timer) {
  for (int i = 0; i < many; ++i) ASSERT_EQ(total_of(std::to_string(i)), "0");
  tell("unchanged", add{0});
  tell("failed", add{-1});
  tell("caller", plan{.to = {"x"}});
  tell("changed", add{1});
  tell("timed", plan{.delay_ms = 1, .later = {{}}});
  EXPECT_EQ(list().keys, (keys{"changed", "timed"}));
}

TEST_P(shard_test, a_timer_that_erases_its_entity_is_its_last_also_after_a_restart) {
  tell("a", plan{.add = 1, .delay_ms = 10, .later = {{.erases = true}, {.add = 10}}});
  tell("a", plan{.delay_ms = 20, .later = {{.add = 100}}});
  tell("ab", plan{.delay_ms = 20, .later = {{.add = 7}}});
  ASSERT_EQ(restart(), absl::OkStatus());
  pass(10);
  ASSERT_EQ(restart(), absl::OkStatus());
  pass(10);
  EXPECT_EQ(list().keys, keys{"ab"});
  EXPECT_EQ(total_of("ab"), "7");
  EXPECT_FALSE(machine_->due());
}

TEST_P(shard_test, an_entity_cancels_only_its_own_timers_and_each_once) {
  const auto id = std::stoull(tell("a", plan{.delay_ms = 10, .later = {{.add = 1}, {.add = 10}}}));
  EXPECT_EQ(tell("b", plan{.cancel = id}), "0");
  tell("a", plan{.cancel = id, .refuses = true});
  EXPECT_EQ(tell("a", plan{.cancel = id}), "1");
  EXPECT_EQ(tell("a", plan{.cancel = id}), "0");
  pass(10);
  EXPECT_EQ(total_of("a"), "1");
  EXPECT_EQ(tell("a", plan{.cancel = id - 1}), "0");
}

TEST_F(request_log_test, timers_that_fall_due_together_fire_once_each_and_let_writes_pass) {
  for (int set = 0; set < many; set += 1000)
    tell("a", plan{.delay_ms = 10, .later = std::vector<plan>(1000, {.add = 1})});
  pass(1000);
  EXPECT_EQ(tell("a", add{0}), "256");
  ASSERT_EQ(restart(), absl::OkStatus());
  while (machine_->due()) pass(0);
  EXPECT_EQ(total_of("a"), std::to_string(many));
}

TEST_P(shard_test, a_timer_that_fails_is_shown_and_repeated_until_it_succeeds_or_is_cancelled) {
  const plan failing{.delay_ms = 1, .later = {{.add = 1, .throws_below = 10}}};
  tell("a\n", failing);
  const auto other = std::stoull(tell("b", failing));
  pass(1);
  ASSERT_EQ(restart(), absl::OkStatus());
  EXPECT_EQ(
      poll().problem,
      "a timer or response of samples::counter with the key 'a\\n' keeps failing, and 1 more");
  pass(retry_ms);
  EXPECT_EQ(tell("a\n", add{10}), "10");
  EXPECT_EQ(tell("b", plan{.cancel = other}), "1");
  pass(retry_ms);
  EXPECT_EQ(total_of("a\n"), "11");
  EXPECT_EQ(poll().problem, "");
  EXPECT_FALSE(machine_->due());
}

TEST_F(request_log_test, a_full_target_refuses_clients_and_delays_timers_but_takes_calls) {
  constexpr size_t share = entity_write::max_waiting_calls / counter::shard_count;
  ASSERT_NE(shard_of("full", 4), shard_of("a", 4));
  tell("a", plan{.delay_ms = 1, .later = {{.add = 1, .to = {"full"}}}, .to = keys(share, "full")});
  EXPECT_EQ(tell("a", plan{.to = {"full"}}),
            "raft: too many calls wait for " + group_of_shard(shard_of("full", 4)));
  EXPECT_EQ(tell("a", plan{.to = {"a"}}), "0");
  pass(1);
  EXPECT_EQ(machine_->due(), log_time(now_ + retry_ms));
  EXPECT_EQ(poll().problem, "");
  call(1, "a", plan{.add = 10, .to = {"full"}});
  EXPECT_EQ(total_of("a"), "10");
}

TEST_F(request_log_test, large_calls_fill_their_target_by_their_size_until_they_are_answered) {
  const auto calls_of = [](size_t count, size_t bytes) {
    return plan{.next = "full",
                .then = std::vector<plan>(count, {.next = std::string(bytes, 'x')})};
  };
  EXPECT_EQ(tell("a", calls_of(1, 128 << 10)), "raft: a call has at most 131072 bytes");
  EXPECT_EQ(tell("a", calls_of(300, 120'000)), "raft: a write makes at most 131072 calls");
  EXPECT_EQ(tell("a", calls_of(70, 120'000)), "0");
  ASSERT_EQ(restart(), absl::OkStatus());
  const auto target = group_of_shard(shard_of("full", 4));
  EXPECT_EQ(tell("a", calls_of(1, 1)), "raft: too many calls wait for " + target);
  apply(bytes_of({own_request::fail_calls{}, target, cluster_version::lives}));
  EXPECT_EQ(tell("a", calls_of(1, 1)), "0");
}

TEST_P(shard_test, a_call_to_a_type_that_the_shard_lacks_fails_its_write) {
  machine_ = machine_of_entities<payer>();
  EXPECT_EQ(tell<payer>("a", plan{.to = {"b"}}),
            "raft: it calls a type that is none of the host's entities");
}

TEST_P(shard_test, keys_and_states_past_their_limits_are_refused) {
  EXPECT_EQ(tell(std::string(1024, 'k'), add{1}), "1");
  EXPECT_EQ(tell(std::string(1025, 'k'), add{1}),
            "raft: the key of an entity has 1 to 1024 bytes, not 1025");
  EXPECT_EQ(tell("a", plan{.padding = entity_limits::state_bytes - 1}), "0");
  EXPECT_EQ(tell("a", plan{.padding = 1}),
            "raft: the state of an entity has at most 131072 bytes, not 131073");
}

TEST_P(shard_test, all_releases_of_a_type_reach_the_limit_of_its_state_at_the_same_write) {
  const auto check = [this]<class Cart>(const Cart& /*release*/) {
    machine_ = machine_of_entities<Cart>();
    EXPECT_EQ(tell<Cart>("a", grow{131071}), "131071");
    EXPECT_EQ(tell<Cart>("a", grow{131072}),
              "raft: the state of an entity has at most 131072 bytes, not 131073");
  };
  check(cart<1>());
  check(cart<2>());
}

TEST_F(request_log_test, a_release_may_append_fields_and_types_and_migrate_but_not_reorder_types) {
  machine_ = machine_of_entities<cart<1>>();
  pass(1);
  tell<cart<1>>("a", grow{2});
  EXPECT_FALSE(restart(machine_of_entities<tag, cart<2>>()).ok());
  ASSERT_EQ(restart(machine_of_entities<cart<2>, tag>()), absl::OkStatus());
  EXPECT_EQ(machine_->supported_versions().newest, machine_version(1));
  pass(1000);
  machine_->migrate(machine_version(1));
  EXPECT_EQ(total_of<cart<2>>("a"), "700");
  EXPECT_EQ(total_of<tag>("a"), "3");
}

TEST_P(shard_test, a_shard_refuses_the_keys_of_others) {
  const auto owner = shard_of("a", 4);
  machine_ = machine_of_shard(shard_description<counter, payer>(), group_of_shard(owner ^ 1));
  const auto refusal =
      "raft: the key belongs to " + group_of_shard(owner) + ", since shard_count is 4";
  EXPECT_EQ(tell("a", add{1}), refusal);
  EXPECT_EQ(total_of("a"), refusal);
}

TEST_F(request_log_test, the_switch_to_outcomes_keeps_entities_timers_and_calls) {
  tell("a", plan{.add = 1, .delay_ms = 10, .later = {{.add = 10}}, .to = {"b"}});
  const auto of_requests = machine_->begin_snapshot();
  has_outcomes_ = true;
  EXPECT_EQ(tell("a", add{100}), "101");
  EXPECT_EQ(hooks_of(*machine_).unreadable_up_to(), log_index(2));
  EXPECT_EQ(poll().of_target.size(), 1U);
  pass(10);
  EXPECT_EQ(total_of("a"), "111");

  // A snapshot of either log replaces a state of the other.
  const auto other = machine_of_entities<counter, payer>();
  ASSERT_EQ(other->restore(*machine_->begin_snapshot()), absl::OkStatus());
  ASSERT_EQ(machine_->restore(*of_requests), absl::OkStatus());
  EXPECT_EQ(total_of("a"), "1");
  ASSERT_EQ(machine_->restore(*other->begin_snapshot()), absl::OkStatus());
  EXPECT_EQ(total_of("a"), "111");
}

TEST_F(request_log_test, a_new_shard_never_has_the_form_of_that_release) {
  const auto has_outcomes = [this] {
    std::string bytes;
    const auto source = machine_->begin_snapshot();
    for (auto piece = source->next().value(); !piece.empty(); piece = source->next().value())
      bytes += piece;
    return bytes.contains("TROUPEO1");
  };
  EXPECT_TRUE(has_outcomes());
  ASSERT_EQ(restart(), absl::OkStatus());
  tell("a", add{1});
  EXPECT_FALSE(has_outcomes()) << "a request shows that the log is an old one";
}

TEST(keys_test, the_shard_of_a_key_never_changes) {
  EXPECT_EQ(shard_of("a", 256), 0xe6U);  // XXH3-64 of "a" is e6c632b61e964e1f
  EXPECT_EQ(shard_of("a", 16), 0xeU);
  EXPECT_EQ(shard_of("a", 1), 0U);
}

TEST_P(shard_test, a_listing_has_the_keys_with_a_prefix_after_a_given_one) {
  for (const auto* key : {"a", "b", "b1", "b2", "b3", "c"}) tell(key, add{1});
  EXPECT_EQ(list({.prefix = "b"}).keys, (keys{"b", "b1", "b2", "b3"}));
  EXPECT_EQ(list({.prefix = "b", .after = "b", .limit = 2}).keys, (keys{"b1", "b2"}));
  EXPECT_TRUE(list({.prefix = "b", .after = "b", .limit = 2}).has_more);
  EXPECT_FALSE(list({.prefix = "b", .after = "b1", .limit = 2}).has_more);
  EXPECT_EQ(list({.limit = 0}).keys, keys{"raft: the limit of a listing is 1 to 1000, not 0"});
}

TEST_F(request_log_test, a_pause_stops_calls_in_both_directions_until_it_ends_or_runs_out) {
  tell("a", plan{.to = {"b"}});
  const auto began_at = pause_calls(100);
  ASSERT_EQ(restart(), absl::OkStatus());
  pass(99);
  call(1, "a", add{1});
  EXPECT_EQ(total_of("a"), "0");
  EXPECT_TRUE(poll().of_target.empty());
  EXPECT_EQ(pause_calls(100), began_at);
  EXPECT_EQ(machine_->due(), log_time(now_ + 100));
  pass(100);
  call(1, "a", add{1});
  EXPECT_EQ(total_of("a"), "1");
  EXPECT_NE(pause_calls(100), began_at);
  pause_calls(0);
  EXPECT_FALSE(poll().of_target.empty());
  pause_calls(100);
  machine_->begin_new_cluster(log_index(index_));
  EXPECT_FALSE(poll().of_target.empty());
}

}  // namespace
}  // namespace troupe::entity_detail
