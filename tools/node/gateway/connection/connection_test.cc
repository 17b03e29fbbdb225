#include "tools/node/gateway/connection/connection.h"

#include <deque>
#include <random>

#include <gtest/gtest.h>

#include "tools/node/gateway/connection/fixture.h"
#include "tools/node/kv/machine.h"

namespace troupe::redis {
namespace {

using kind = action::kind;

TEST(connection, consecutive_writes_are_one_proposal) {
  lone_connection s(1);
  s.on_bytes("SET a 1\r\nSET b 2\r\nDEL c\r\n");
  const auto actions = s.take_actions();
  ASSERT_EQ(shapes(actions), "P3");
  EXPECT_TRUE(s.on_results(actions[0].id, replies(3, "+OK\r\n")));
  EXPECT_EQ(s.take_output(), "+OK\r\n+OK\r\n+OK\r\n");
  EXPECT_EQ(s.bytes_held(), 0u);
}

TEST(connection, writes_are_issued_behind_outstanding_writes) {
  lone_connection s(1);
  s.on_bytes("SET a 1\r\n");
  EXPECT_EQ(shapes(s.take_actions()), "P1");
  s.on_bytes("SET a 2\r\nSET a 3\r\n");
  EXPECT_EQ(shapes(s.take_actions()), "P2");
}

TEST(connection, reads_follow_writes_at_once_but_writes_wait_for_reads) {
  lone_connection s(1);
  s.on_bytes("SET a 1\r\nGET a\r\nGET b\r\n");
  const auto first = s.take_actions();
  ASSERT_EQ(shapes(first), "P1 R2");
  s.on_bytes("SET a 2\r\nGET a\r\n");
  s.on_results(first[0].id, replies(1, "+OK\r\n"));
  EXPECT_EQ(shapes(s.take_actions()), "");
  s.on_results(first[1].id, replies(2, ":1\r\n"));
  EXPECT_EQ(shapes(s.take_actions()), "P1 R1");
}

TEST(connection, commands_behind_a_long_local_answer_are_read_when_it_was_taken) {
  for (const bool ends : {false, true}) {
    lone_connection s(1);
    const std::string text(3 << 20, 'x');
    s.on_bytes("*2\r\n$4\r\nECHO\r\n$3145728\r\n" + text + "\r\nINCR n\r\nPING\r\n");
    if (ends) s.close();
    EXPECT_TRUE(s.has_unread());
    EXPECT_FALSE(s.finished());
    EXPECT_EQ(s.take_output().size(), text.size() + 12);
    const auto actions = s.take_actions();
    ASSERT_EQ(shapes(actions), "P1");
    s.on_results(actions[0].id, replies(1, ":1\r\n"));
    EXPECT_EQ(s.take_output(), ":1\r\n+PONG\r\n");
    EXPECT_EQ(s.finished(), ends);
  }
}

TEST(connection, what_waits_is_joined_by_what_comes) {
  lone_connection s(1);
  s.on_bytes("GET a\r\n");
  const auto first = s.take_actions();
  s.on_bytes("SET a 1\r\n");
  EXPECT_EQ(shapes(s.take_actions()), "");
  s.on_bytes("SET a 2\r\n");
  s.on_results(first[0].id, replies(1, "$-1\r\n"));
  EXPECT_EQ(shapes(s.take_actions()), "P2");
}

TEST(connection, reads_that_are_not_linearizable_wait_for_the_connections_writes) {
  lone_connection s(1);
  s.on_bytes("SET a 1\r\nREAD stale GET a\r\nREAD lease GET a\r\n");
  const auto first = s.take_actions();
  ASSERT_EQ(shapes(first), "P1");
  s.on_results(first[0].id, replies(1, "+OK\r\n"));
  const auto second = s.take_actions();
  ASSERT_EQ(shapes(second), "R1 R1");
  EXPECT_EQ(second[0].mode, read_mode::stale);
  EXPECT_EQ(second[1].mode, read_mode::lease);
}

TEST(connection, consecutive_reads_of_one_mode_are_one_read) {
  lone_connection s(1);
  s.on_bytes(
      "READ lease GET a\r\nREAD lease GET b\r\nREAD follower GET a\r\nGET a\r\n"
      "READ linearizable GET b\r\nREAD stale GET c\r\n");
  const auto actions = s.take_actions();
  ASSERT_EQ(shapes(actions), "R2 R1 R2 R1");
  EXPECT_EQ(actions[0].mode, read_mode::lease);
  EXPECT_EQ(actions[1].mode, read_mode::follower);
  EXPECT_EQ(actions[2].mode, read_mode::linearizable);
  EXPECT_EQ(actions[3].mode, read_mode::stale);
  // Answered backwards, the replies keep the order of the requests.
  for (size_t i = actions.size(); i-- > 0;)
    s.on_results(actions[i].id, replies(actions[i].commands.size(), std::to_string(i)));
  EXPECT_EQ(s.take_output(), "001223");
}

TEST(connection, a_question_to_the_node_stands_alone) {
  lone_connection s(1);
  s.on_bytes("SET a 1\r\nLOGHASH 5\r\nSTATUS\r\nGET a\r\n");
  auto actions = s.take_actions();
  ASSERT_EQ(shapes(actions), "P1");
  s.on_results(actions[0].id, replies(1, "+OK\r\n"));
  actions = s.take_actions();
  ASSERT_EQ(shapes(actions), "A0");
  EXPECT_EQ(actions[0].admin, admin_request::log_hash);
  EXPECT_EQ(actions[0].argument, 5u);
  s.on_results(actions[0].id, replies(1, "$-1\r\n"));
  actions = s.take_actions();
  ASSERT_EQ(shapes(actions), "A0");
  s.on_failure(actions[0].id, failure::no_leader);
  EXPECT_EQ(shapes(s.take_actions()), "R1");
}

TEST(connection, replies_keep_the_order_of_requests) {
  lone_connection s(1);
  s.on_bytes("SET a 1\r\nPING\r\nGET a\r\nECHO x\r\n");
  const auto actions = s.take_actions();
  ASSERT_EQ(shapes(actions), "P1 R1");
  s.on_results(actions[1].id, replies(1, "$1\r\n1\r\n"));
  EXPECT_EQ(s.take_output(), "");
  s.on_results(actions[0].id, replies(1, "+OK\r\n"));
  EXPECT_EQ(s.take_output(), "+OK\r\n+PONG\r\n$1\r\n1\r\n$1\r\nx\r\n");
  s.on_bytes("PING\r\n");
  EXPECT_EQ(s.take_output(), "+PONG\r\n");
}

TEST(connection, each_command_of_a_failed_run_gets_its_error) {
  const auto fail = [](std::string_view bytes, failure why, std::string_view detail = {}) {
    lone_connection s(1);
    s.on_bytes(bytes);
    EXPECT_TRUE(s.on_failure(s.take_actions()[0].id, why, detail));
    return s.take_output();
  };
  const std::string busy =
      "-BUSY too many pending requests, or the state is not loaded yet; nothing happened, try "
      "again\r\n";
  EXPECT_EQ(fail("SET a 1\r\nSET a 2\r\n", failure::busy), busy + busy);
  EXPECT_EQ(fail("SET a 1\r\n", failure::no_leader, "go\r\naway"), "-NOLEADER go  away\r\n");
  EXPECT_EQ(fail("SET a 1\r\n", failure::unknown, "lost"), "-UNKNOWN lost\r\n");
  EXPECT_EQ(fail("GET a\r\n", failure::unknown, "lost"), "-NOLEADER lost\r\n");
  EXPECT_EQ(fail("SET a 1\r\n", failure::read_only, "full"), "-READONLY full\r\n");
  EXPECT_EQ(fail("SET a 1\r\n", failure::malformed, "too large"), "-ERR too large\r\n");
}

TEST(connection, late_and_foreign_outcomes_are_ignored) {
  lone_connection s(1);
  s.on_bytes("SET a 1\r\nPING\r\n");
  EXPECT_FALSE(s.on_results(1, replies(1, "+OK\r\n")));
  const ticket id = s.take_actions()[0].id;
  EXPECT_FALSE(s.on_failure(id + 1, failure::busy));
  EXPECT_FALSE(s.on_failure(id + 9, failure::busy));
  EXPECT_TRUE(s.on_results(id, replies(1, "+OK\r\n")));
  EXPECT_FALSE(s.on_results(id, replies(1, "+OK\r\n")));
  EXPECT_EQ(s.take_output(), "+OK\r\n+PONG\r\n");
}

TEST(connection, a_wrong_number_of_results_is_an_unknown_outcome) {
  lone_connection s(1);
  s.on_bytes("SET a 1\r\nSET b 1\r\n");
  EXPECT_TRUE(s.on_results(s.take_actions()[0].id, replies(1, "+OK\r\n")));
  EXPECT_EQ(s.take_output().substr(0, 9), "-UNKNOWN ");
}

TEST(connection, quit_closes_behind_all_replies) {
  lone_connection s(1);
  s.on_bytes("SET a 1\r\nQUIT\r\nSET b 1\r\n");
  EXPECT_FALSE(s.wants_input());
  EXPECT_FALSE(s.finished());
  const auto actions = s.take_actions();
  ASSERT_EQ(shapes(actions), "P1");
  s.on_results(actions[0].id, replies(1, "+OK\r\n"));
  EXPECT_TRUE(s.finished());
  EXPECT_EQ(s.take_output(), "+OK\r\n+OK\r\n");
  s.on_bytes("PING\r\n");
  EXPECT_EQ(s.take_output(), "");
}

TEST(connection, a_protocol_error_is_told_once_behind_all_replies) {
  lone_connection s(1);
  s.on_bytes("GET a\r\n*1000000000\r\njunk");
  s.on_bytes("more junk");
  s.on_results(s.take_actions()[0].id, replies(1, "$-1\r\n"));
  EXPECT_TRUE(s.finished());
  EXPECT_EQ(s.take_output(), "$-1\r\n-ERR Protocol error: invalid multibulk length\r\n");
}

TEST(connection, too_many_runs_stop_the_input) {
  lone_connection s(1, {.max_runs = 3});
  std::vector<ticket> ids;
  for (int i = 0; i < 3; ++i) {
    EXPECT_TRUE(s.wants_input());
    s.on_bytes("SET a 1\r\n");
    for (const action& a : s.take_actions()) ids.push_back(a.id);
  }
  EXPECT_FALSE(s.wants_input());
  s.on_bytes("SET a 1\r\n");
  EXPECT_EQ(shapes(s.take_actions()), "");
  s.on_results(ids[0], replies(1, "+OK\r\n"));
  EXPECT_EQ(shapes(s.take_actions()), "P1");
}

TEST(connection, too_many_bytes_stop_the_input) {
  lone_connection s(1, {.max_bytes = 1000});
  s.on_bytes("SET a " + std::string(1000, 'x') + "\r\n");
  EXPECT_FALSE(s.wants_input());
  const std::string large = "$1000\r\n" + std::string(1000, 'x') + "\r\n";
  s.on_results(s.take_actions()[0].id, replies(1, large));
  EXPECT_FALSE(s.wants_input());
  s.on_bytes("GET a\r\n");
  EXPECT_EQ(shapes(s.take_actions()), "");
  EXPECT_EQ(s.take_output(), large);
  EXPECT_EQ(shapes(s.take_actions()), "R1");
  EXPECT_TRUE(s.wants_input());
}

TEST(connection, a_client_that_sends_before_it_reads_is_read_on_up_to_a_limit) {
  budget shared(SIZE_MAX);
  shared.max_unread = 100'000;
  const std::string echo = "ECHO " + std::string(994, 'x') + "\r\n";
  const auto replies_to = [&](int commands) {
    connection c({}, {}, shared, [] {});
    for (; commands > 0 && c.reads_ahead(); --commands) c.on_bytes(echo), c.take_actions();
    c.end_deadlock();
    std::string all;
    while (c.has_output() || c.has_unread()) all += c.take_output(), c.take_actions();
    return all;
  };
  EXPECT_EQ(std::ranges::count(replies_to(1100), '$'), 1100);
  EXPECT_TRUE(replies_to(2000).ends_with("were not run\r\n"));
  EXPECT_EQ(shared.unread, 0u);
}

TEST(connection, on_a_full_disk_deletions_are_proposed_apart_from_other_writes) {
  budget shared(SIZE_MAX);
  const bool disk_full = true;
  connection c({.disk_full = &disk_full}, {}, shared, [] {});
  c.on_bytes(
      "SET a 1\r\nDEL a\r\nHDEL h f\r\nMULTI\r\nDEL b\r\nEXEC\r\nMULTI\r\nDEL b\r\nINCR "
      "n\r\nEXEC\r\n");
  std::string frees;
  for (const action& a : c.take_actions()) frees += shape(a) + (a.frees ? "- " : "+ ");
  EXPECT_EQ(frees, "P1+ P2- P1- P1+ ");
  for (const auto* without_deletion :
       {"WATCH k\r\n", "LOGINDEX\r\n", "MULTI\r\nSTRLEN k\r\nEXEC\r\n"}) {
    lone_connection other(1);
    other.on_bytes(without_deletion);
    EXPECT_FALSE(other.take_actions().at(0).frees) << without_deletion;
  }
}

TEST(connection, long_runs_are_split) {
  lone_connection s(1, {.max_run_commands = 2, .max_run_bytes = 100});
  s.on_bytes("SET a 1\r\nSET a 1\r\nSET a 1\r\n");
  EXPECT_EQ(shapes(s.take_actions()), "P2 P1");
  s.on_bytes("SET a " + std::string(90, 'x') + "\r\nSET a " + std::string(90, 'x') + "\r\n");
  EXPECT_EQ(shapes(s.take_actions()), "P1 P1");
}

// A leader that answers in any order that is allowed: writes apply in order, a linearizable read
// may be answered at any time after all writes that were issued before it, and any other read at
// any time.
struct fake_node {
  kv::machine machine;
  std::deque<action> writes;
  struct pending_read {
    action asked;
    uint64_t after;  // writes to be applied before
  };
  std::vector<pending_read> reads;
  uint64_t issued = 0;
  uint64_t applied = 0;

  void take(connection& s) {
    for (action& a : s.take_actions()) {
      if (a.what == kind::propose) {
        writes.push_back(std::move(a));
        ++issued;
      } else {
        const uint64_t after = a.mode == read_mode::linearizable ? issued : 0;
        reads.push_back({std::move(a), after});
      }
    }
  }

  void step(connection& s, std::mt19937_64& random) {
    frames results;
    const size_t pick = reads.empty() ? 0 : random() % reads.size();
    if (!reads.empty() && reads[pick].after <= applied && random() % 2 == 0) {
      const action a = std::move(reads[pick].asked);
      reads.erase(reads.begin() + static_cast<std::ptrdiff_t>(pick));
      // At random, some replies do not fit.
      const size_t least = a.most < 1 << 20 ? 0 : 1;
      const size_t count = least + random() % (a.commands.size() + 1 - least);
      for (const std::string_view q : a.commands.view().first(static_cast<uint32_t>(count)))
        machine.query(q, results);
      s.on_results(a.id, results);
    } else if (!writes.empty()) {
      const action a = std::move(writes.front());
      writes.pop_front();
      ++applied;
      machine.apply(log_index(applied), a.commands, results);
      s.on_results(a.id, results);
    }
  }
  bool idle() const { return writes.empty() && reads.empty(); }
};

std::string random_commands(std::mt19937_64& random) {
  std::string script;
  for (int i = 0; i < 60; ++i) {
    const std::string key(1, static_cast<char>('a' + random() % 3));
    switch (random() % 8) {
      case 0:
        script += "SET " + key + " " + std::to_string(random() % 9) + "\r\n";
        break;
      case 1:
        script += "*2\r\n$4\r\nINCR\r\n$1\r\n" + key + "\r\n";
        break;
      case 2:
        script += "*2\r\n$3\r\nGET\r\n$1\r\n" + key + "\r\n";
        break;
      case 3:
        script += "MGET a b c\r\n";
        break;
      case 4:
        script += std::string(random() % 2 == 0 ? "READ stale GET " : "READ follower GET ") + key;
        script += "\r\n";
        break;
      case 5:
        script += "SESSION " + key + " " + std::to_string(1 + random() % 3) + " INCR n\r\n";
        break;
      case 6:
        script += "PING\r\n";
        break;
      default:
        script += "APPEND " + key + " 1\r\n";
        break;
    }
  }
  return script;
}

TEST(connection, any_order_of_outcomes_looks_as_if_commands_ran_one_by_one) {
  for (uint64_t seed = 1; seed <= 500; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    std::mt19937_64 random(seed);
    const std::string script = random_commands(random);
    std::string expected;
    {
      lone_connection one(1);
      fake_node node;
      for (const char c : script) {
        one.on_bytes({&c, 1});
        for (node.take(one); !node.idle(); node.take(one)) node.step(one, random);
      }
      expected = one.take_output();
    }
    lone_connection s(1, {.max_runs = 1 + random() % 5, .max_run_commands = 3});
    fake_node node;
    node.machine.set_time(log_time(1));
    std::string got;
    std::string_view rest = script;
    while (!rest.empty() || !node.idle()) {
      if (s.wants_input() && random() % 2 == 0) {
        const size_t size = std::min<size_t>(1 + random() % 80, rest.size());
        s.on_bytes(rest.substr(0, size));
        rest.remove_prefix(size);
      }
      got += s.take_output();
      node.take(s);
      node.step(s, random);
      node.take(s);
    }
    got += s.take_output();
    ASSERT_EQ(got, expected);
    ASSERT_EQ(s.bytes_held(), 0u);
  }
}

TEST(connection, junk_never_breaks_it) {
  const uint64_t seed = 99;
  std::mt19937_64 random(seed);
  static constexpr std::string_view words[] = {
      "SET",  "a",    "GET",    " ",     "\r\n",   "*1\r\n", "$3\r\n", "READ", "CAS", "\"",
      "\xff", "SCAN", "*3\r\n", "HELLO", "CLIENT", "CONFIG", "stale",  "0",    "\n",  "MSET"};
  for (int round = 0; round < 100'000; ++round) {
    lone_connection s(1);
    fake_node node;
    std::string junk;
    for (uint64_t n = random() % 16; n != 0; --n) junk += words[random() % std::size(words)];
    s.on_bytes(junk);
    for (node.take(s); !node.idle(); node.take(s)) node.step(s, random);
    ASSERT_LT(s.take_output().size(), 10'000u) << "seed " << seed << " round " << round;
    ASSERT_EQ(s.runs_outstanding(), 0u);
  }
}

}  // namespace
}  // namespace troupe::redis
