#include "tools/node/kv/engine/databases.h"

#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "tools/node/kv/testing/any_machine.h"

namespace troupe::kv {
namespace {

class databases_test : public machine_test {
 protected:
  std::string in_db(uint8_t db, const std::vector<std::string>& words, any_machine* of = nullptr) {
    auto bytes = encode_command(words);
    const bool writes = is_write(static_cast<op>(bytes[0]));
    put_in_database(db, bytes);
    any_machine& target = of != nullptr ? *of : m;
    return writes ? target.apply(bytes) : target.query(bytes);
  }
  void fill(uint8_t db, int keys) {
    for (int i = 0; i < keys; ++i) in_db(db, {"set", std::to_string(i), std::to_string(db)});
  }
};
INSTANTIATE_TEST_SUITE_P(both, databases_test, both_kinds, name_of_kind);

TEST_P(databases_test, each_has_its_own_keys) {
  fill(0, 3);
  fill(15, 1);
  EXPECT_EQ(in_db(15, {"keys", "*"}), "*1\r\n$1\r\n0\r\n");
  EXPECT_EQ(in_db(15, {"randomkey"}), "$1\r\n0\r\n");
  EXPECT_EQ(in_db(15, {"get", "0"}), "$2\r\n15\r\n");
  EXPECT_EQ(in_db(0, {"dbsize"}), ":3\r\n");
  EXPECT_EQ(in_db(1, {"dbsize"}), ":0\r\n");
}

TEST_P(databases_test, no_key_of_one_names_a_key_of_another) {
  fill(1, 1);
  std::string buffer;
  const std::string stored(as_stored(key_space(1), "0", buffer));
  EXPECT_EQ(in_db(0, {"set", stored, "x", "nx"}), "+OK\r\n");
  EXPECT_EQ(in_db(1, {"get", "0"}), "$1\r\n1\r\n");
  EXPECT_EQ(in_db(0, {"keys", "*"}), "*1\r\n$13\r\n" + stored + "\r\n");
  EXPECT_EQ(in_db(0, {"dbsize"}), ":1\r\n");
}

TEST_P(databases_test, flushdb_hides_the_keys_at_once_and_removes_them_later) {
  fill(0, 6000);
  fill(1, 10);
  m.set_limits({.command_budget = node_limits::min_budget});
  EXPECT_EQ(in_db(0, {"flushdb"}), "+OK\r\n");
  fill(0, 1);
  EXPECT_EQ(in_db(0, {"dbsize"}), ":1\r\n");
  EXPECT_EQ(in_db(0, {"get", "5"}), "$-1\r\n");
  for (uint64_t time = 2; m.get().due(); ++time) {
    ASSERT_LT(time, 10U);
    m.set_time(time);
  }
  EXPECT_EQ(m.data().size(), 12U);  // with the directory
  EXPECT_EQ(in_db(1, {"dbsize"}), ":10\r\n");
}

TEST_P(databases_test, they_survive_a_restart_and_a_snapshot) {
  fill(0, 2);
  fill(1, 3);
  fill(2, 4);
  in_db(2, {"pexpire", "0", "1000"});
  in_db(1, {"flushdb"});
  in_db(0, {"swapdb", "0", "2"});
  const auto node = encode_number(7), count = encode_number(2);
  m.run(op::subscribers, {node, "cnews", count}, complete);
  const auto sizes = m.run(op::keyspace, {});
  EXPECT_TRUE(sizes.starts_with("*32\r\n:4\r\n:1\r\n:0\r\n:0\r\n:2\r\n:0\r\n")) << sizes;
  m.reopen();
  any_machine other(machine_kind::rocksdb);
  ASSERT_TRUE(other.restore(*m.get().begin_snapshot()).ok());
  EXPECT_EQ(other.digest(), m.digest());
  for (auto* each : {&m, &other}) {
    EXPECT_EQ(each->run(op::keyspace, {}), sizes);
    EXPECT_EQ(in_db(0, {"get", "3"}, each), "$1\r\n2\r\n");
    EXPECT_EQ(in_db(0, {"pubsub", "numsub", "news"}, each), "*2\r\n$4\r\nnews\r\n:2\r\n");
  }
}

TEST_P(databases_test, the_removal_of_flushed_keys_changes_no_watch) {
  fill(0, 1);
  fill(1, 1);
  m.run(op::watch, {"0"});
  in_db(0, {"flushdb"});
  const auto before = m.rest().watched.all();
  m.set_time(2);
  EXPECT_EQ(m.data().size(), 2U);
  EXPECT_EQ(m.rest().watched.all(), before);
}

TEST_P(databases_test, flushed_keys_make_room_before_others_are_refused) {
  fill(0, 100);
  fill(1, 1);
  m.set_limits({.maxmemory = m.data().used() - 1});
  in_db(0, {"flushdb"});
  EXPECT_EQ(in_db(1, {"set", "k", "v"}), "+OK\r\n");
}

TEST_P(databases_test, eviction_spares_the_directory) {
  fill(0, 1);
  in_db(0, {"swapdb", "0", "1"});
  m.set_limits({.maxmemory = 1, .policy = eviction::allkeys_random});
  in_db(0, {"set", "k", "v"});
  EXPECT_NE(databases(m.data()).space(0), key_space(0));
}

TEST_P(databases_test, the_op_that_may_mean_flushdb_is_refused_once_there_are_others) {
  fill(1, 1);
  EXPECT_TRUE(m.run(op::flush_all, {}).starts_with("-BUSY"));
  EXPECT_EQ(in_db(0, {"flushall"}), "+OK\r\n");
  EXPECT_EQ(m.data().size(), 0U);
}

TEST_P(databases_test, version_0_has_only_one) {
  m.set_version({});
  EXPECT_EQ(error_in(in_db(1, {"set", "k", "v"})), errc::needs_version);
  EXPECT_EQ(in_db(0, {"copy", "a", "b", "db", "1"}), "-ERR DB index is out of range\r\n");
  m.run(op::set, {"k", "v"});
  EXPECT_EQ(in_db(1, {"get", "k"}), resp::nil_reply) << "a query has the newest rules";
}

}  // namespace
}  // namespace troupe::kv
