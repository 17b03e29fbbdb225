// Budgets, the quota, garbage, transactions that reach a limit, and watched keys, on either
// machine.
#include <map>
#include <string>

#include <gtest/gtest.h>

#include "tools/node/kv/engine/reply_builder.h"
#include "tools/node/kv/testing/any_machine.h"

namespace troupe::kv {
namespace {

constexpr uint64_t mib = 1 << 20;

class limits : public machine_test {
 protected:
  std::string run(const std::vector<std::string>& words) { return m.command(words); }
  void fill(const std::string& command, const std::string& key, int count, size_t bytes = 0) {
    std::vector<std::string> words{command, key};
    for (int i = 0; i < count; ++i) words.push_back(std::string(bytes, 'x') + std::to_string(i));
    ASSERT_NE(run(words)[0], '-');
  }
  // The guards that a gateway would send.
  std::string watch(const std::vector<std::string_view>& keys) {
    const auto reply = m.run(op::watch, keys);
    auto tokens = std::string_view(reply).substr(reply.find('\n') + 1);
    std::string guards;
    for (const auto key : keys) {
      const std::string_view pair[] = {key, tokens.substr(0, stamp_bytes)};
      append_arguments(pair, guards);
      tokens.remove_prefix(stamp_bytes);
    }
    return guards;
  }
  bool holds(const std::string& guards) {
    return m.transaction({}, guards) == resp::empty_array_reply;
  }
  // Another machine, from a snapshot of this one.
  void copy_to(any_machine& other) {
    bytes_source source(read_all(*m.get().begin_snapshot()), 5000, m.applied());
    ASSERT_TRUE(other.restore(source).ok());
  }
};

// -- budgets --------------------------------------------------------------------------------------

TEST_P(limits, a_command_beyond_its_memory_changes_nothing) {
  m.set_limits({.command_budget = 4 * mib});
  run({"set", "picture:1", std::string(mib, 'x')});
  run({"rpush", "views", "1", "1", "1", "1", "1"});
  run({"set", "shown", "before"});
  const auto before = m.digest();
  EXPECT_EQ(run({"sort", "views", "get", "picture:*", "store", "shown"}), over_budget.reply());
  EXPECT_EQ(m.digest(), before);
  EXPECT_EQ(run({"sort", "views", "get", "picture:*", "limit", "0", "2", "store", "shown"}),
            ":2\r\n");
}

TEST_P(limits, a_read_beyond_its_work_is_refused) {
  fill("sadd", "s", 1000);
  m.set_limits({.command_budget = mib});
  std::vector<std::string> words{"sintercard", "100"};
  words.insert(words.end(), 100, "s");
  EXPECT_EQ(run(words), over_budget.reply());
  EXPECT_EQ(run({"sintercard", "2", "s", "s"}), ":1000\r\n");
}

TEST_P(limits, a_hopeless_count_is_refused_before_anything_is_drawn) {
  fill("sadd", "s", 10);
  m.set_limits({.command_budget = mib});
  EXPECT_EQ(run({"srandmember", "s", "-1000000000"}), reply_too_long.reply());
}

TEST_P(limits, a_pipeline_stops_after_much_work) {
  run({"setrange", "long", "4000000", "x"});
  const auto count = encode_command({"bitcount", "long"}), room = encode_number(mib);
  std::vector<std::string_view> parts{room};
  parts.insert(parts.end(), 1000, count);
  EXPECT_LT(std::stoi(m.run(op::pipeline, parts).substr(1)), 200);
}

// -- transactions ---------------------------------------------------------------------------------

TEST_P(limits, no_limit_applies_a_part_of_a_transaction) {
  fill("rpush", "events", 6000, 1000);
  m.set_limits({.command_budget = 4 * mib});
  const auto before = m.digest();
  EXPECT_EQ(m.transaction({{"incr", "n"}, {"lrange", "events", "0", "-1"}, {"del", "events"}}),
            transaction_too_long.reply());
  EXPECT_EQ(m.transaction({{"incr", "n"}, {"lpop", "events", "6000"}}),
            transaction_too_long.reply());
  EXPECT_EQ(m.transaction({{"incr", "n"}, {"flushall"}, {"setrange", "a", "5000000", "x"}}),
            over_budget.reply());
  EXPECT_EQ(m.digest(), before);
}

TEST_P(limits, the_replies_of_writes_cannot_make_a_transaction_longer_than_any_reply) {
  m.set_limits({.command_budget = node_limits::max_budget});
  run({"set", "f", "1e4900"});
  const auto add = encode_command({"incrbyfloat", "f", "0"});
  std::vector<std::string_view> parts(max_reply_bytes / 4900 + 100, add);
  parts[0] = "";
  EXPECT_EQ(m.run(op::transact, parts).substr(0, 200), transaction_too_long.reply());
}

TEST_P(limits, a_refused_transaction_leaves_the_sessions_of_its_commands_unused) {
  m.set_limits({.command_budget = mib});
  auto once = encode_command({"incr", "n"});
  put_in_session("me", 1, once);
  const auto too_much = encode_command({"setrange", "a", "5000000", "x"});
  EXPECT_EQ(m.run(op::transact, {"", once, too_much}), over_budget.reply());
  EXPECT_EQ(m.apply(once), ":1\r\n");
  EXPECT_EQ(run({"get", "n"}), "$1\r\n1\r\n");
}

TEST_P(limits, a_small_change_of_a_long_value_needs_a_small_budget) {
  run({"setrange", "long", "9999999", "x"});
  m.set_limits({.command_budget = mib});
  EXPECT_EQ(m.transaction({{"append", "long", "yz"},
                           {"setrange", "long", "4095", "ab"},
                           {"expire", "long", "9"},
                           {"getrange", "long", "-3", "-1"}}),
            "*4\r\n:10000002\r\n:10000002\r\n:1\r\n$3\r\nxyz\r\n");
  EXPECT_EQ(run({"getrange", "long", "4095", "4096"}), "$2\r\nab\r\n");
  EXPECT_EQ(run({"ttl", "long"}), ":9\r\n");
}

// -- the quota ------------------------------------------------------------------------------------

TEST_P(limits, over_the_quota_only_growing_writes_are_refused) {
  fill("rpush", "l", 100, 1000);
  run({"set", "a", "1"});
  m.set_limits({.maxmemory = 50'000});
  EXPECT_EQ(run({"set", "b", "1"}), out_of_memory.reply());
  EXPECT_EQ(m.transaction({{"del", "a"}, {"set", "b", "1"}}), transaction_out_of_memory.reply());
  EXPECT_EQ(run({"get", "a"}), "$1\r\n1\r\n");
  EXPECT_EQ(run({"expire", "a", "100"}), ":1\r\n");
  EXPECT_EQ(run({"ltrim", "l", "1", "-1"}), resp::ok_reply);
  auto once = encode_command({"incr", "n"});
  put_in_session("me", 1, once);
  EXPECT_EQ(m.apply(once), out_of_memory.reply());
  EXPECT_EQ(m.transaction({{"del", "l"}}), "*1\r\n:1\r\n");
  EXPECT_EQ(m.apply(once), ":1\r\n");
}

TEST_P(limits, the_strictest_limits_of_the_present_members_hold_also_after_a_restart) {
  const node_id all[] = {node_id(1), node_id(2), node_id(3)};
  m.apply(quotas::entry_for(all[0], {0, eviction::allkeys_random, 2 * mib}, all));
  EXPECT_EQ(m.rest().limits.effective(), (node_limits{0, eviction::none, 2 * mib}));
  m.apply(quotas::entry_for(all[1], {7000, eviction::volatile_ttl, 3 * mib}, all));
  m.apply(quotas::entry_for(all[2], {5000, eviction::none, 4 * mib}, all));
  run({"flushall"});
  m.reopen();
  any_machine other(machine_kind::rocksdb);
  copy_to(other);
  EXPECT_EQ(other.rest().limits.effective(), (node_limits{5000, eviction::none, 2 * mib}));
  m.apply(
      quotas::entry_for(all[0], {0, eviction::allkeys_random, 2 * mib}, std::span(all).first(2)));
  EXPECT_EQ(m.rest().limits.effective(), (node_limits{7000, eviction::volatile_ttl, 2 * mib}));
}

TEST_P(limits, eviction_of_short_keys_keeps_up_with_long_values) {
  m.set_limits({4 * mib, eviction::allkeys_random});
  fill("mset", "first", 60'001);
  for (int i = 0; i < 4; ++i) {
    ASSERT_EQ(run({"set", "long" + std::to_string(i), std::string(2 * mib, 'x')}), resp::ok_reply);
    EXPECT_LT(m.data().used(), 6 * mib + 1000);
  }
}

TEST_P(limits, a_transaction_sees_that_its_watched_key_was_evicted_for_it) {
  m.set_time(1);
  run({"setex", "watched", "100", std::string(5000, 'x')});
  const auto guards = watch({"watched"});
  m.set_limits({4000, eviction::volatile_ttl});
  EXPECT_FALSE(holds(guards));
  EXPECT_EQ(run({"exists", "watched"}), ":0\r\n");
}

TEST_P(limits, getex_without_an_option_removes_a_key_only_in_version_0) {
  for (const uint64_t version : {0, 1}) {
    m.get().set_version(machine_version(version));
    m.set_time(1000 * version + 1);
    run({"set", "k", "v", "px", "100"});
    m.set_time(1000 * version + 101);
    EXPECT_EQ(run({"getex", "k"}), "$1\r\nv\r\n");
    EXPECT_EQ(run({"exists", "k"}), version == 0 ? ":0\r\n" : ":1\r\n");
  }
}

TEST_P(limits, eviction_keeps_the_data_at_the_quota_and_is_the_same_on_every_store) {
  for (const auto policy : {eviction::allkeys_random, eviction::volatile_ttl}) {
    any_machine one(GetParam()), other(machine_kind::memory);
    for (auto* machine : {&one, &other}) {
      machine->set_time(1);
      machine->set_limits({100'000, policy});
      for (int i = 0; i < 1000; ++i)
        ASSERT_EQ(machine->command(
                      {"setex", std::to_string(i), std::to_string(100 + i), std::string(500, 'x')}),
                  resp::ok_reply);
    }
    EXPECT_NEAR(one.data().used(), 100'000, 2000);
    EXPECT_EQ(one.digest(), other.digest());
    if (policy == eviction::volatile_ttl) {
      EXPECT_EQ(one.command({"exists", "800", "900", "999"}), ":2\r\n");
    }
  }
}

TEST_P(limits, memory_usage_is_what_a_key_counts_for) {
  fill("sadd", "s", 5000, 20);
  const auto usage = [&](const std::string& samples) {
    return std::stod(run({"memory", "usage", "s", "samples", samples}).substr(1));
  };
  const auto used = static_cast<double>(m.data().used());
  EXPECT_NEAR(usage("0"), used, 200);
  EXPECT_NEAR(usage("5"), used, used / 5);
  EXPECT_EQ(run({"memory", "usage", "none"}), resp::nil_reply);
}

// -- garbage --------------------------------------------------------------------------------------

TEST_P(limits, replaced_collections_do_not_pile_up_within_one_batch) {
  fill("rpush", "l", 5000, 100);
  const auto one = m.data().used();
  for (int i = 0; i < 20; ++i) run({"copy", "l", "copy", "replace"});
  EXPECT_LT(m.data().used(), 3 * one);
}

TEST_P(limits, expired_keys_do_not_pile_up_under_large_batches) {
  for (int round = 0; round < 100; ++round) {
    frames batch;
    for (int i = 0; i < 2000; ++i)
      batch.add(encode_command({"psetex", std::to_string(round * 2000 + i), "1", "x"}));
    m.set_time(10 + 10 * round);
    m.apply(batch);
  }
  EXPECT_LT(m.data().size(), 70'000u);
}

TEST_P(limits, a_replica_from_a_snapshot_removes_dropped_pages_as_the_others_do) {
  fill("rpush", "l", 5000, 100);
  run({"del", "l"});
  any_machine other(machine_kind::rocksdb);
  copy_to(other);
  m.set_time(2);
  other.set_time(2);
  EXPECT_EQ(m.digest(), other.digest());
}

// -- watched keys ---------------------------------------------------------------------------------

TEST_P(limits, a_watch_notices_writes_that_restore_the_value) {
  auto guards = watch({"lock"});
  run({"set", "lock", "me"});
  run({"del", "lock"});
  EXPECT_FALSE(holds(guards));
  guards = watch({"lock"});
  m.transaction({{"set", "lock", "me"}, {"flushall"}});
  EXPECT_FALSE(holds(guards));
  EXPECT_TRUE(holds(watch({"lock"})));
}

TEST_P(limits, a_watch_notices_expiry_and_flushall_and_no_refused_transaction) {
  m.set_limits({.command_budget = mib});
  run({"psetex", "a", "5", "x"});
  run({"set", "b", "x"});
  const auto a = watch({"a"}), b = watch({"b"}), absent = watch({"c"});
  m.transaction({{"set", "b", "y"}, {"setrange", "long", "5000000", "x"}});
  m.set_time(100);
  EXPECT_FALSE(holds(a));
  EXPECT_TRUE(holds(b));
  run({"flushall"});
  EXPECT_FALSE(holds(b));
  EXPECT_TRUE(holds(absent));
}

TEST_P(limits, watches_last_through_restarts_and_snapshots) {
  const auto a = watch({"a"}), b = watch({"b"});
  m.reopen();
  any_machine other(machine_kind::rocksdb);
  copy_to(other);
  for (auto* machine : {&m, &other}) {
    machine->command({"set", "a", "1"});
    machine->command({"del", "a"});
    EXPECT_EQ(machine->transaction({}, a), resp::nil_array_reply);
    EXPECT_EQ(machine->transaction({}, b), resp::empty_array_reply);
  }
  EXPECT_EQ(m.digest(), other.digest());
}

TEST_P(limits, a_watch_that_was_forgotten_does_not_hold) {
  const auto oldest = watch({"first"});
  std::string newest;
  for (size_t count = 0; count <= watches::max_records;) {
    std::vector<std::string> keys;
    while (keys.size() < 10'000) keys.push_back(std::to_string(count++));
    newest = watch({keys.begin(), keys.end()});
  }
  EXPECT_LE(m.rest().watched.all().size(), watches::max_records);
  watch({"first"});
  EXPECT_FALSE(holds(oldest));
  EXPECT_TRUE(holds(newest));
}

// -- answers that version 1 corrects --------------------------------------------------------------

TEST_P(limits, floats_are_added_as_on_x86_64) {
  const std::vector<std::array<std::string, 3>> sums = {
      {"1000", "0.1", "1000.09999999999999998"},
      {"10.5", "0.1", "10.6"},
      {"0x10", "1e-4000", "16"},
      {"9007199254740993", "0", "9007199254740993"},
      {"1", "-1", "0"}};
  for (const auto& [old, by, sum] : sums) {
    run({"set", "k", old});
    run({"hset", "h", "f", old});
    EXPECT_TRUE(run({"incrbyfloat", "k", by}).ends_with("\n" + sum + "\r\n")) << sum;
    EXPECT_TRUE(run({"hincrbyfloat", "h", "f", by}).ends_with("\n" + sum + "\r\n")) << sum;
  }
  for (const auto* wrong : {"1e5000", "1e-5000", "0b1", "1@2", "nan", " 1"})
    EXPECT_EQ(run({"incrbyfloat", "k", wrong}), "-" + std::string(not_a_float) + "\r\n") << wrong;
  run({"set", "k", "1e4932"});
  EXPECT_EQ(run({"incrbyfloat", "k", "1e4932"}),
            "-ERR increment would produce NaN or Infinity\r\n");
}

TEST_P(limits, a_range_of_members_is_found_whatever_their_scores) {
  run({"zadd", "z", "1", "a", "2", "b", "3", "c", "4", "d"});
  EXPECT_EQ(run({"zrange", "z", "[b", "(d", "bylex"}), "*2\r\n$1\r\nb\r\n$1\r\nc\r\n");
  EXPECT_EQ(run({"zremrangebylex", "z", "(a", "[c"}), ":2\r\n");
}

TEST_P(limits, random_keys_are_equally_likely) {
  for (const auto* key : {"a", "b", "c", "d"}) run({"set", key, "1"});
  std::map<std::string, int> counts;
  for (int i = 0; i < 4000; ++i) ++counts[run({"randomkey"})];
  EXPECT_EQ(counts.size(), 4u);
  for (const auto& [key, count] : counts) EXPECT_NEAR(count, 1000, 150) << key;
}

TEST_P(limits, setrange_at_the_end_writes_only_its_bytes) {
  run({"setrange", "long", "999999", "x"});
  const auto before = m.data().added();
  EXPECT_EQ(run({"setrange", "long", "1000000", "12345678"}), ":1000008\r\n");
  EXPECT_EQ(m.data().added(), before + 8);
}

INSTANTIATE_TEST_SUITE_P(both, limits, both_kinds, name_of_kind);

}  // namespace
}  // namespace troupe::kv
