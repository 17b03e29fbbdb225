// Clients of any node that wait for elements get them in the order of the log.
#include <gtest/gtest.h>

#include "tools/node/kv/machine.h"
#include "tools/node/kv/testing/any_machine.h"
#include "tools/node/resp/writer.h"

namespace troupe::kv {
namespace {

constexpr auto wrong = "-WRONGTYPE Operation against a key holding the wrong kind of value\r\n";

std::string popped(const std::string& key, const std::string& element) {
  std::string reply;
  resp::append_array(reply, 2);
  resp::append_bulk(reply, key);
  resp::append_bulk(reply, element);
  return reply;
}

class lines_test : public machine_test {
 protected:
  using words = std::vector<std::string_view>;

  // Clients of two nodes; `dead` is alone at a third one.
  static constexpr uint64_t first = client_number(node_id(1), 1),
                            second = client_number(node_id(2), 1),
                            third = client_number(node_id(1), 2),
                            dead = client_number(node_id(3), 1),
                            dead_too = client_number(node_id(3), 2);

  std::string begin(uint64_t client, const words& command) { return ask_as(client, command, 0); }
  std::string again(uint64_t client, const words& command) {
    return ask_as(client, command, asked_before);
  }
  std::string ask_as(uint64_t client, const words& command, uint8_t flags) {
    std::string bytes;
    encode(op::call, 0, command, bytes);
    put_in_line(client, bytes);
    bytes[1] = static_cast<char>(flags);
    return m.apply(bytes);
  }
  void leave(uint64_t client) { m.run(op::leave, {encode_number(static_cast<int64_t>(client))}); }
  // Tells the machine the time whenever it wants to know, as leaders do.
  void pass(uint64_t ms) {
    for (const auto end = now_ + ms; now_ < end;) {
      const auto due = m.get().due().value;
      m.set_time(now_ = due > now_ && due < end ? due : end);
    }
  }
  bool waits(uint64_t client) const { return m.waiting().all().contains(client); }
  bool invited(uint64_t client) const { return m.waiting().all().at(client).invited > 0; }

  uint64_t now_ = 1;
  const words pop{"blpop", "q", "0"};
};

TEST_P(lines_test, who_came_first_is_invited_and_takes_first) {
  EXPECT_EQ(begin(first, pop), resp::nil_array_reply);
  EXPECT_EQ(begin(second, pop), resp::nil_array_reply);
  say({"rpush", "q", "a"});
  EXPECT_TRUE(invited(first));
  EXPECT_FALSE(invited(second));
  EXPECT_EQ(again(second, pop), resp::nil_array_reply);
  EXPECT_EQ(begin(third, pop), resp::nil_array_reply) << "a newcomer";
  EXPECT_EQ(again(first, pop), popped("q", "a"));
  EXPECT_FALSE(waits(first));
  say({"rpush", "q", "b"});
  EXPECT_TRUE(invited(second));
  EXPECT_FALSE(invited(third));
}

TEST_P(lines_test, many_elements_go_out_at_once) {
  for (const auto client : {first, second, third}) begin(client, pop);
  say({"rpush", "q", "a", "b"});
  EXPECT_TRUE(invited(first) && invited(second));
  EXPECT_FALSE(invited(third));
  EXPECT_EQ(again(second, pop), popped("q", "a"));
  EXPECT_EQ(again(third, pop), resp::nil_array_reply);
  EXPECT_EQ(again(first, pop), popped("q", "b"));
}

TEST_P(lines_test, nobody_takes_what_those_before_need) {
  begin(first, pop);
  begin(second, {"blmpop", "0", "1", "q", "left", "count", "5"});
  say({"rpush", "q", "a", "b", "c"});
  EXPECT_EQ(again(second, {"blmpop", "0", "1", "q", "left", "count", "5"}),
            "*2\r\n$1\r\nq\r\n*2\r\n$1\r\na\r\n$1\r\nb\r\n");
  EXPECT_EQ(again(first, pop), popped("q", "c"));
}

TEST_P(lines_test, a_dead_node_delays_the_others_once) {
  begin(dead, pop);
  begin(dead_too, pop);
  begin(first, pop);
  say({"rpush", "q", "a"});
  pass(300);
  EXPECT_EQ(again(first, pop), resp::nil_array_reply);
  pass(400);
  EXPECT_FALSE(waits(dead) || waits(dead_too));
  EXPECT_TRUE(invited(first));
  EXPECT_EQ(again(first, pop), popped("q", "a"));
  EXPECT_EQ(m.get().due(), log_time());
}

// The log stands still while there is no leader, and nobody can ask.
TEST_P(lines_test, a_leap_of_the_time_sends_nobody_away) {
  begin(first, pop);
  begin(second, pop);
  say({"rpush", "q", "a"});
  m.set_time(now_ += 10'000);
  EXPECT_EQ(again(second, pop), resp::nil_array_reply);
  EXPECT_EQ(again(first, pop), popped("q", "a"));
}

TEST_P(lines_test, who_waits_for_long_is_invited_now_and_then) {
  begin(first, pop);
  begin(dead, pop);
  pass(600'100);
  EXPECT_TRUE(invited(first) && invited(dead));
  again(first, pop);
  pass(10'000);
  EXPECT_TRUE(waits(first));
  EXPECT_FALSE(waits(dead));
}

TEST_P(lines_test, who_leaves_makes_room) {
  begin(first, pop);
  begin(second, pop);
  say({"rpush", "q", "a"});
  leave(first);
  EXPECT_TRUE(invited(second));
  leave(second);
  EXPECT_EQ(begin(third, pop), popped("q", "a"));
  EXPECT_TRUE(m.waiting().empty());
}

TEST_P(lines_test, a_client_stands_in_the_line_of_each_key) {
  const words either{"blpop", "q", "r", "q", "0"};
  begin(first, either);
  begin(second, {"brpop", "r", "0"});
  begin(third, pop);
  say({"rpush", "r", "a"});
  EXPECT_EQ(again(second, {"brpop", "r", "0"}), resp::nil_array_reply);
  EXPECT_EQ(again(first, either), popped("r", "a"));
  say({"rpush", "q", "b"});
  EXPECT_TRUE(invited(third));
}

TEST_P(lines_test, a_client_that_begins_anew_stands_at_the_end) {
  begin(first, pop);
  begin(second, pop);
  begin(first, pop);
  say({"rpush", "q", "a"});
  EXPECT_EQ(again(first, pop), resp::nil_array_reply);
  EXPECT_EQ(again(second, pop), popped("q", "a"));
}

TEST_P(lines_test, who_waits_does_not_mind_other_types) {
  begin(first, {"blpop", "q", "r", "0"});
  begin(second, {"bzpopmin", "q", "0"});
  say({"zadd", "q", "1", "a"});
  EXPECT_FALSE(invited(first));
  EXPECT_EQ(begin(third, pop), wrong);
  EXPECT_EQ(again(first, {"blpop", "q", "r", "0"}), resp::nil_array_reply);
  EXPECT_EQ(again(second, {"bzpopmin", "q", "0"}), "&3\r\n$1\r\nq\r\n$1\r\na\r\n,1\r\n");
  say({"rpush", "r", "b"});
  m.run(op::set, {"q", "a string"});
  EXPECT_EQ(again(first, {"blpop", "q", "r", "0"}), popped("r", "b"));
}

TEST_P(lines_test, a_target_of_another_type_is_an_error) {
  const words move{"blmove", "q", "to", "left", "left", "0"};
  m.run(op::set, {"to", "a string"});
  EXPECT_EQ(begin(first, move), resp::nil_reply);
  say({"rpush", "q", "a"});
  EXPECT_EQ(again(first, move), wrong);
  EXPECT_FALSE(waits(first));
}

TEST_P(lines_test, elements_come_in_any_way) {
  begin(first, pop);
  say({"rpush", "other", "a"});
  say({"rename", "other", "q"});
  EXPECT_TRUE(invited(first));
  say({"lpop", "q"});
  again(first, pop);
  EXPECT_FALSE(invited(first));
  say({"rpush", "other", "b"});
  say({"lmove", "other", "q", "left", "left"});
  EXPECT_EQ(again(first, pop), popped("q", "b"));
}

TEST_P(lines_test, who_waits_stays_when_all_keys_go) {
  begin(first, pop);
  begin(second, pop);
  m.run(op::flush_all, {});
  say({"rpush", "q", "a"});
  EXPECT_EQ(again(second, pop), resp::nil_array_reply);
  EXPECT_EQ(again(first, pop), popped("q", "a"));
}

TEST_P(lines_test, a_long_element_waits_for_its_client) {
  const std::string element(max_old_value_bytes + 1, 'x');
  begin(first, pop);
  begin(second, pop);
  say({"rpush", "q", element});
  EXPECT_EQ(again(first, pop), too_long_to_return.reply());
  EXPECT_TRUE(invited(first));
  EXPECT_EQ(ask_as(first, pop, asked_before | long_reply), popped("q", element));
}

TEST_P(lines_test, too_many_are_refused) {
  const std::string key(max_key_bytes, 'k');
  const words long_pop{"blpop", key, "0"};
  uint64_t client = 1;
  while (begin(client, long_pop) == resp::nil_array_reply) ++client;
  EXPECT_LE(client * key.size(), lines::most_bytes + key.size());
  EXPECT_TRUE(begin(client, long_pop).starts_with("-BUSY "));
  leave(1);
  EXPECT_EQ(begin(client, long_pop), resp::nil_array_reply);
}

TEST_P(lines_test, places_are_kept_over_snapshots_and_restarts) {
  begin(first, pop);
  begin(dead, pop);
  begin(second, pop);
  say({"rpush", "q", "a", "b"});
  leave(first);
  const auto then = picture_of(m);
  m.reopen();
  EXPECT_TRUE(picture_of(m) == then);
  any_machine other(GetParam());
  const auto source = m.get().begin_snapshot();
  begin(third, pop);
  ASSERT_TRUE(other.get().restore(*source).ok());
  EXPECT_TRUE(picture_of(other) == then);
}

class group_lines : public lines_test {
 protected:
  group_lines() { say({"xgroup", "create", "s", "g", "0", "mkstream"}); }
  void add() { say({"xadd", "s", "*", "f", "v"}); }
  static bool delivers(const std::string& reply) { return reply.starts_with('@'); }

  const words read{"xreadgroup", "group", "g", "c", "block", "0", "streams", "s", ">"};
};

TEST_P(group_lines, serve_readers_in_turn_and_invite_one_for_each_entry) {
  for (const auto client : {first, second, third}) begin(client, read);
  for (const auto client : {first, second, third, first}) {
    add();
    for (const auto other : {first, second, third}) {
      EXPECT_EQ(invited(other), other == client);
      if (other == client) continue;
      EXPECT_EQ(again(other, read), resp::nil_array_reply);
    }
    EXPECT_TRUE(delivers(again(client, read)));
    EXPECT_EQ(begin(client, read), resp::nil_array_reply);
  }
}

TEST_P(group_lines, leave_an_entry_for_each_reader_in_front) {
  for (const auto client : {first, second}) begin(client, read);
  add();
  add();
  add();
  EXPECT_TRUE(delivers(again(second, read)));
  EXPECT_TRUE(ask({"xpending", "s", "g"}).starts_with("*4\r\n:2\r\n"));
  EXPECT_TRUE(delivers(again(first, read)));
}

TEST_P(group_lines, are_apart_from_other_groups_and_from_plain_readers) {
  const words other{"xreadgroup", "group", "", "c", "block", "0", "streams", "s", ">"};
  const words plain{"xread", "block", "0", "streams", "s", "0"};
  say({"xgroup", "create", "s", "", "0"});
  begin(first, read);
  begin(second, other);
  begin(third, plain);
  say({"xack", "s", "g", "1"});
  EXPECT_FALSE(invited(first) || invited(second) || invited(third));
  m.reopen();
  add();
  EXPECT_TRUE(invited(first) && invited(second) && invited(third));
  EXPECT_TRUE(delivers(again(second, other)));
}

TEST_P(group_lines, pass_an_entry_on_when_its_reader_is_gone) {
  begin(dead, read);
  begin(first, read);
  add();
  pass(700);
  EXPECT_TRUE(invited(first));
  EXPECT_TRUE(delivers(again(first, read)));
}

TEST_P(group_lines, end_with_an_error_however_the_group_goes) {
  const std::vector<std::string> changes[] = {
      {"set", "s", "v"},    {"sunionstore", "s", "none"},    {"pexpire", "s", "50"},
      {"rename", "s", "t"}, {"xgroup", "destroy", "s", "g"}, {"pexpire", "s", "0"},
      {"swapdb", "0", "9"}, {"bitop", "not", "s", "none"},   {"flushall"}};
  for (const auto& change : changes) {
    m.command({"flushall"});
    say({"xgroup", "create", "s", "g", "0", "mkstream"});
    begin(first, read);
    begin(second, read);
    m.command(change);
    pass(100);
    for (const auto client : {first, second}) {
      EXPECT_TRUE(invited(client)) << change[0];
      EXPECT_TRUE(again(client, read).starts_with(change[0] == "set" ? "-WRONGTYPE" : "-NOGROUP"));
    }
  }
}

TEST_P(group_lines, end_when_the_stream_is_evicted) {
  begin(first, read);
  m.set_limits({.maxmemory = 1, .policy = eviction::allkeys_random});
  say({"set", "other", "v"});
  EXPECT_TRUE(invited(first));
}

TEST_P(group_lines, do_not_exist_in_version_1_whose_readers_are_served_later_too) {
  m.set_version(version_1);
  begin(first, read);
  begin(second, read);
  add();
  EXPECT_TRUE(invited(first) && invited(second));
  EXPECT_TRUE(delivers(again(second, read)));
  EXPECT_EQ(again(first, read), resp::nil_array_reply);
  m.set_version(version_2);
  add();
  EXPECT_TRUE(invited(first));
  EXPECT_TRUE(delivers(again(first, read)));
}

INSTANTIATE_TEST_SUITE_P(both, group_lines, both_kinds, name_of_kind);

class stream_readers_test : public testing::Test {
 protected:
  stream_readers_test() {
    machine_.set_time(log_time(1));
    machine_.set_version(kv_versions.newest);
  }

  static services with_feed() {
    services with;
    with.feed = std::make_shared<message_feed>();
    return with;
  }
  // Returns whether the client waits.
  bool begin_xread(uint64_t client, std::string_view key) {
    const std::vector<std::string_view> command{"xread", "block", "0", "streams", key, "0"};
    std::string bytes;
    encode(op::call, 0, command, bytes);
    put_in_line(client, bytes);
    frames entries, results;
    entries.add(bytes);
    machine_.apply(log_index(++applied_), entries, results);
    return (*results.begin()).starts_with(resp::nil_array_reply);
  }

  kv::machine machine_{nullptr, std::make_shared<memory_gauge>(), with_feed()};
  uint64_t applied_ = 0;
};

TEST_F(stream_readers_test, keep_nothing_of_a_client_that_gets_no_place) {
  const std::string key(max_key_bytes, 'k');
  uint64_t waiting = 0;
  while (begin_xread(waiting + 1, key)) ++waiting;
  EXPECT_GT(waiting, 0u);
  EXPECT_EQ(machine_.readers().size(), waiting);
}

TEST_F(stream_readers_test, keep_nothing_of_a_client_that_loses_its_place) {
  ASSERT_TRUE(begin_xread(1, "s"));
  EXPECT_EQ(machine_.readers().size(), 1u);
  for (uint64_t hour = 1; hour < 10; ++hour) machine_.set_time(log_time(hour * 3'600'000));
  ASSERT_TRUE(machine_.rest().waiting.empty());
  EXPECT_EQ(machine_.readers().size(), 0u);
}

TEST(client_number, tells_clients_of_all_nodes_apart) {
  const auto of = [](uint64_t node) { return client_number(node_id(node), 5); };
  for (int bit = 1; bit < 39; ++bit) EXPECT_NE(of(1), of(1 + (uint64_t{1} << bit))) << bit;
  EXPECT_EQ(socket_of(of(~uint64_t{0})), 5u);
}

INSTANTIATE_TEST_SUITE_P(both, lines_test, both_kinds, name_of_kind);

}  // namespace
}  // namespace troupe::kv
