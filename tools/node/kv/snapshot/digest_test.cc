#include <set>

#include <gtest/gtest.h>

#include "tools/node/kv/testing/any_machine.h"
#include "tools/node/kv/testing/random_commands.h"

namespace troupe::kv {
namespace {

// `meanwhile` is called between two steps.
uint64_t digest_value(
    any_machine& of, const std::function<void()>& meanwhile = [] {}) {
  const auto source = of.get().begin_digest();
  for (;; meanwhile())
    if (const auto digest = source->next()) return digest->value;
}

TEST(digest_test, it_is_equal_in_memory_and_on_rocksdb_through_restarts_and_snapshots) {
  const char* given = std::getenv("TROUPE_SEED");
  const uint64_t first = given != nullptr ? std::stoull(given) : 1;
  for (uint64_t seed = first; seed <= (given != nullptr ? first : 6); ++seed) {
    SCOPED_TRACE("TROUPE_SEED=" + std::to_string(seed));
    random_commands random(seed, 20 + seed % 3 * 200, 40'000);
    any_machine one(machine_kind::memory), other(machine_kind::rocksdb);
    std::set<uint64_t> seen;
    for (uint64_t round = 1; round <= 30; ++round) {
      frames commands;
      for (int n = 0; n < 60; ++n) commands.add(random.write());
      for (auto* m : {&one, &other}) {
        m->set_time(25 * round);
        m->apply(commands);
      }
      if (round % 7 == 0) other.reopen();
      if (round % 11 == 0) {
        bytes_source from(read_all(*one.get().begin_snapshot()), 5000, one.applied());
        ASSERT_TRUE((round == 11 ? one : other).restore(from).ok());
      }
      ASSERT_EQ(digest_value(one), digest_value(other)) << "round " << round;
      ASSERT_TRUE(seen.insert(digest_value(one)).second);
    }
  }
}

TEST(digest_test, it_is_equal_while_many_keys_and_pages_wait_for_their_removal) {
  any_machine one(machine_kind::memory), other(machine_kind::rocksdb);
  const auto in_10_ms = encode_number(10);
  for (auto* m : {&one, &other}) {
    m->set_time(1);
    for (int i = 0; i < 3500; ++i) {
      const auto key = std::to_string(i);
      m->run(op::call, {"rpush", key, std::string(i % 5 == 0 ? 3000 : 1, 'x'), "y"});
      ASSERT_EQ(m->run(op::expire, {key, in_10_ms}), ":1\r\n");
    }
  }
  for (uint64_t now = 20; now < 25; ++now) {
    for (auto* m : {&one, &other}) m->set_time(now);
    EXPECT_EQ(one.data().size() > 0, now < 23);
    EXPECT_EQ(digest_value(one), digest_value(other)) << now;
  }
}

TEST(digest_test, no_number_of_digests_that_were_given_up_hides_a_key) {
  any_machine one(machine_kind::memory), twin(machine_kind::memory);
  for (int round = 0; round < 9000; ++round) {
    one.get().begin_digest();
    for (auto* m : {&one, &twin}) m->run(op::set, {std::to_string(round), "v"});
  }
  EXPECT_EQ(digest_value(one), digest_value(twin));
}

using digest_of_machine_test = machine_test;

TEST_P(digest_of_machine_test, it_is_of_the_state_at_its_beginning_and_takes_short_steps) {
  for (int i = 0; i < 5000; ++i) m.run(op::set, {std::to_string(i), std::string(200, 'x')});
  const auto before = digest_value(m);
  int steps = 0;
  const auto write = [&] {
    for (int i = ++steps; i < 5000; i += 50) m.run(op::append, {std::to_string(i), "y"});
  };
  EXPECT_EQ(digest_value(m, write), before);
  EXPECT_GT(steps, 5);
  EXPECT_NE(digest_value(m), before);
}

TEST_P(digest_of_machine_test, one_byte_of_a_long_value_or_of_a_large_collection_changes_it) {
  any_machine twin(GetParam()), changed_value(GetParam()), changed_element(GetParam());
  std::map<any_machine*, uint64_t> digests;
  for (auto* each : {&twin, &changed_value, &changed_element}) {
    each->set_time(1);
    each->run(op::set, {"long", std::string(50'000, 'x') + (each == &changed_value ? "a" : "b")});
    for (int i = 0; i < 500; ++i)
      each->run(op::call,
                {"rpush", "list", each == &changed_element && i == 250 ? "12345a" : "12345b"});
    digests[each] = digest_value(*each);
  }
  EXPECT_NE(digests[&changed_value], digests[&twin]);
  EXPECT_NE(digests[&changed_element], digests[&twin]);
}

TEST_P(digest_of_machine_test, flushall_meanwhile_gives_the_right_digest_or_none) {
  for (int i = 0; i < 5000; ++i) m.run(op::set, {std::to_string(i), std::string(200, 'x')});
  const auto before = digest_value(m);
  const auto flush = [&] { m.run(op::flush_all, {}); };
  if (GetParam() == machine_kind::memory)
    EXPECT_EQ(digest_value(m, flush), before);
  else
    EXPECT_THROW(digest_value(m, flush), std::runtime_error);
}

INSTANTIATE_TEST_SUITE_P(both, digest_of_machine_test, both_kinds, name_of_kind);

}  // namespace
}  // namespace troupe::kv
