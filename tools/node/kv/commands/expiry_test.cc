// Keys that expire, and the commands that came with them, on either machine.
#include <vector>

#include <gtest/gtest.h>

#include "tools/node/kv/store/rocksdb/rocksdb_records.h"
#include "tools/node/kv/testing/any_machine.h"

namespace troupe::kv {
namespace {

using args = std::vector<std::string_view>;

class expiry_test : public testing::TestWithParam<machine_kind> {
 protected:
  std::string run(op what, const args& a, uint8_t flags = 0) { return m.run(what, a, flags); }
  std::string put(std::string_view key, std::string_view value, int64_t ms, uint8_t flags = 0) {
    const auto when = encode_number(ms);
    return run(op::put, {key, value, when}, flags);
  }
  std::string expire(std::string_view key, int64_t ms, uint8_t flags = 0) {
    const auto when = encode_number(ms);
    return run(op::expire, {key, when}, flags);
  }
  std::string left(std::string_view key) { return run(op::ttl, {key}); }
  uint64_t due() { return m.get().due().value; }

  any_machine m{GetParam()};
};

TEST_P(expiry_test, clients_may_ask_for_the_time_by_which_keys_expire) {
  EXPECT_EQ(run(op::time, {}), "-ERR malformed command: unknown operation\r\n");
  m.set_time(1'700'000'000'042);
  EXPECT_EQ(run(op::time, {}), "*2\r\n$10\r\n1700000000\r\n$5\r\n42000\r\n");
  m.get().set_clock(log_time(1'700'000'001'000));  // it runs on while nobody writes
  EXPECT_EQ(run(op::time, {}), "*2\r\n$10\r\n1700000001\r\n$1\r\n0\r\n");
}

// Older versions would answer so, and not change their state.
TEST_P(expiry_test, without_a_time_its_commands_are_unknown) {
  EXPECT_EQ(put("k", "v", 10), "-ERR malformed command: unknown operation\r\n");
  EXPECT_EQ(run(op::set_range, {"k", encode_number(0), "v"}),
            "-ERR malformed command: unknown operation\r\n");
  EXPECT_EQ(run(op::dbsize, {}), ":0\r\n");
  m.set_time(1000);
  EXPECT_EQ(put("k", "v", 10), "+OK\r\n");
}

TEST_P(expiry_test, a_page_of_scan_does_not_pass_all_keys_that_have_expired) {
  m.set_time(1000);
  for (int i = 0; i < 1500; ++i) put(std::to_string(i), "v", 10);
  run(op::set, {"stays", "v"});
  m.set_time(2000);
  EXPECT_FALSE(
      run(op::scan, {encode_number(0), encode_number(10)}).starts_with("*2\r\n$1\r\n0\r\n"));
  EXPECT_EQ(run(op::ask, {"randomkey"}), "$5\r\nstays\r\n");
}

TEST_P(expiry_test, a_key_is_there_until_its_time_comes) {
  m.set_time(1000);
  EXPECT_EQ(due(), 0u);
  put("k", "v", 100);
  EXPECT_EQ(due(), 1101u);
  m.set_time(1099);
  EXPECT_EQ(left("k"), ":1\r\n");
  m.set_time(1100);
  EXPECT_EQ(run(op::get, {"k"}), "$1\r\nv\r\n");
  m.set_time(1101);
  EXPECT_EQ(run(op::get, {"k"}), "$-1\r\n");
  EXPECT_EQ(left("k"), ":-2\r\n");
  EXPECT_EQ(run(op::dbsize, {}), ":0\r\n");
  EXPECT_EQ(due(), 0u);
}

TEST_P(expiry_test, a_new_value_lasts_and_a_changed_one_expires_as_before) {
  m.set_time(1000);
  const auto n = encode_number(1);
  const auto expect = [&](const std::string& left_over, op what, const args& a, uint8_t flags = 0) {
    put("k", "1", 100);
    run(what, a, flags);
    EXPECT_EQ(left("k"), left_over) << static_cast<int>(what);
  };
  expect(":100\r\n", op::incr_by, {"k", n});
  expect(":100\r\n", op::append, {"k", "2"});
  expect(":100\r\n", op::set_range, {"k", n, "2"});
  expect(":100\r\n", op::put, {"k", "2", n}, keep);
  expect(":-1\r\n", op::set, {"k", "2"});
  expect(":-1\r\n", op::getset, {"k", "2"});
  expect(":-1\r\n", op::mset, {"k", "2"});
  expect(":-1\r\n", op::cas, {"k", "1", "2"});
  expect(":-1\r\n", op::persist, {"k"});
  expect(":1\r\n", op::get_expire, {"k", n});
  expect(":100\r\n", op::get_expire, {"k", n}, keep);
  expect(":-1\r\n", op::get_expire, {"k", n}, never);
}

// The old one may still be in memory.
TEST_P(expiry_test, what_changes_an_expired_key_begins_a_new_one) {
  m.set_time(1);
  for (int i = 0; i < 2000; ++i) put("k" + std::to_string(i), "9", 1);
  m.set_time(3);
  EXPECT_NE(run(op::dbsize, {}), ":0\r\n");
  for (int i = 0; i < 2000; i += 2) {
    const auto key = "k" + std::to_string(i);
    if (i % 3 == 0) {
      ASSERT_EQ(run(op::incr_by, {key, encode_number(1)}), ":1\r\n");
    } else if (i % 3 == 1) {
      ASSERT_EQ(run(op::append, {key, "ab"}), ":2\r\n");
    } else {
      ASSERT_EQ(run(op::del, {key}), ":0\r\n");
      ASSERT_EQ(run(op::set, {key, "1"}, only_if_absent), "+OK\r\n");
    }
    ASSERT_EQ(left(key), ":-1\r\n");
  }
  for (uint64_t now = 4; now < 7; ++now) m.set_time(now);
  EXPECT_EQ(run(op::dbsize, {}), ":1000\r\n");
  EXPECT_EQ(due(), 0u);
}

TEST_P(expiry_test, a_time_is_changed_only_under_its_conditions) {
  m.set_time(1000);
  run(op::set, {"lasts", "v"});
  put("expires", "v", 100);
  EXPECT_EQ(expire("absent", 50), ":0\r\n");
  EXPECT_EQ(expire("lasts", 50, only_if_expiring), ":0\r\n");
  EXPECT_EQ(expire("lasts", 50, only_if_later), ":0\r\n") << "nothing is later than never";
  EXPECT_EQ(expire("expires", 50, only_if_lasting), ":0\r\n");
  EXPECT_EQ(expire("expires", 50, only_if_later), ":0\r\n");
  EXPECT_EQ(expire("expires", 100, only_if_earlier), ":0\r\n");
  EXPECT_EQ(left("expires"), ":100\r\n");
  EXPECT_EQ(expire("lasts", 50, only_if_earlier), ":1\r\n");
  EXPECT_EQ(expire("expires", 200, only_if_later | only_if_expiring), ":1\r\n");
  EXPECT_EQ(left("lasts"), ":50\r\n");
  EXPECT_EQ(left("expires"), ":200\r\n");
  EXPECT_EQ(expire("expires", 1300, absolute), ":1\r\n");
  EXPECT_EQ(run(op::ttl, {"expires"}, as_a_time), ":1300\r\n");
  EXPECT_EQ(expire("expires", 0), ":1\r\n");
  EXPECT_EQ(run(op::exists, {"expires"}), ":0\r\n");
}

// On RocksDB, the old value is among changes that are not written yet.
TEST_P(expiry_test, a_key_may_get_value_and_time_in_one_batch) {
  m.set_time(1000);
  frames commands;
  std::string bytes;
  const auto when = encode_number(100);
  for (int i = 0; i < 2000; ++i) {
    const auto key = std::to_string(i);
    encode(op::set, 0, args{key, key}, bytes);
    commands.add(bytes);
    encode(op::expire, 0, args{key, when}, bytes);
    commands.add(bytes);
  }
  m.apply(commands);
  m.reopen();
  for (const auto& [key, value] : contents(m.data())) ASSERT_EQ(key, value);
  EXPECT_EQ(m.data().expiring(), 2000u);
}

TEST_P(expiry_test, a_lock_is_given_back_and_prolonged_only_by_its_holder) {
  m.set_time(1000);
  EXPECT_EQ(put("lock", "me", 100, only_if_absent), "+OK\r\n");
  EXPECT_EQ(put("lock", "you", 100, only_if_absent), "$-1\r\n");
  const auto when = encode_number(500);
  EXPECT_EQ(run(op::put, {"lock", "you", when, "you"}), "$-1\r\n");
  EXPECT_EQ(run(op::put, {"lock", "me", when, "me"}), "+OK\r\n");
  EXPECT_EQ(left("lock"), ":500\r\n");
  EXPECT_EQ(run(op::del_if, {"lock", "you"}), ":0\r\n");
  EXPECT_EQ(run(op::del_if, {"lock", "me"}), ":1\r\n");
  EXPECT_EQ(put("lock", "you", 100, only_if_absent), "+OK\r\n");
}

TEST_P(expiry_test, many_keys_that_expire_at_once_go_in_parts_and_are_gone_at_once) {
  constexpr int keys = 5000;
  m.set_time(1000);
  for (int i = 0; i < keys; ++i) put(std::to_string(i), "v", 100);
  put("other", "v", 5000);
  m.set_time(1200);
  EXPECT_EQ(run(op::exists, {"0", "77", "4999"}), ":0\r\n");
  EXPECT_EQ(contents(m.data()).size(), 1u);
  EXPECT_EQ(run(op::dbsize, {}), ":4001\r\n");
  m.reopen();
  uint64_t now = 1200;
  for (int parts = 0; m.data().size() > 1; ++parts) {
    ASSERT_LT(parts, 5);
    ASSERT_LE(due(), now + 10);
    m.set_time(++now);
  }
  m.set_time(now);
  EXPECT_EQ(due(), 6001u);
  EXPECT_EQ(m.data().expiring(), 1u);
}

TEST_P(expiry_test, both_kinds_of_snapshots_know_the_time) {
  m.set_time(1000);
  run(op::set, {"lasts", "v"});
  put("expires", std::string(40'000, 'v'), 100);
  const auto then = picture_of(m);
  const auto source = m.get().begin_snapshot();
  expire("expires", 1);
  m.set_time(1001);
  any_machine other(GetParam());
  ASSERT_TRUE(other.restore(*source).ok());
  EXPECT_TRUE(picture_of(other) == then);
  other.set_time(1101);
  EXPECT_EQ(other.run(op::exists, {"expires", "lasts"}), ":1\r\n");
}

TEST(expiry_form_test, a_state_that_knows_no_time_has_the_form_that_older_versions_read) {
  any_machine m(machine_kind::memory);
  EXPECT_TRUE(read_all(*m.get().begin_snapshot()).starts_with("TROUPEK1"));
  m.set_time(1);
  EXPECT_TRUE(read_all(*m.get().begin_snapshot()).starts_with("TROUPEK2"));
  EXPECT_EQ(encode(state_header{}).size(), 40u);
}

TEST_P(expiry_test, parts_of_values_are_those_of_redis) {
  m.set_time(1);
  run(op::set, {"k", "Hello World"});
  const auto range = [&](int64_t first, int64_t last) {
    const auto from = encode_number(first), to = encode_number(last);
    return run(op::get_range, {"k", from, to});
  };
  EXPECT_EQ(range(0, 4), "$5\r\nHello\r\n");
  EXPECT_EQ(range(-5, -1), "$5\r\nWorld\r\n");
  EXPECT_EQ(range(-100, 100), "$11\r\nHello World\r\n");
  EXPECT_EQ(range(5, 3), "$0\r\n\r\n");
  EXPECT_EQ(range(-1, -5), "$0\r\n\r\n");
  const auto offset = encode_number(13);
  EXPECT_EQ(run(op::set_range, {"k", offset, "!"}), ":14\r\n");
  EXPECT_EQ(run(op::get, {"k"}), "$14\r\n" + std::string("Hello World\0\0!", 14) + "\r\n");
  EXPECT_EQ(run(op::set_range, {"new", offset, ""}), ":0\r\n");
  EXPECT_EQ(run(op::mset_absent, {"a", "1", "k", "2"}), ":0\r\n");
  EXPECT_EQ(run(op::mset_absent, {"a", "1", "b", "2"}), ":1\r\n");
  EXPECT_EQ(run(op::type, {"a"}), "+string\r\n");
  EXPECT_EQ(run(op::type, {"new"}), "+none\r\n");
}

INSTANTIATE_TEST_SUITE_P(both, expiry_test, both_kinds, name_of_kind);

}  // namespace
}  // namespace troupe::kv
