#include "tools/node/gateway/connection/subscriptions.h"

#include <deque>
#include <string>
#include <utility>

#include <gtest/gtest.h>

#include "tools/node/gateway/connection/fixture.h"

namespace troupe::redis {
namespace {

class subscribers : public testing::Test, protected served_connection {
 protected:
  subscribers() { listener_.who().shared = shared_; }

  // Its entries wait for commit().
  void send(const std::string& lines) {
    listener_.on_bytes(lines);
    for (auto some = listener_.take_actions(); !some.empty(); some = listener_.take_actions())
      for (const action& a : some) all_.change(listener_, a);
  }
  void commit(bool fails = false) {
    for (; !proposed_.empty(); proposed_.pop_front()) {
      const auto [entry, done] = proposed_.front();
      if (fails)
        done({});
      else
        done(*apply(replies(1, entry)).begin());
    }
  }
  void deliver() { all_.deliver(services_.feed->take()); }
  std::string heard() {
    deliver();
    return output();
  }
  std::string output() {
    listener_.on_sent();
    return listener_.take_output();
  }
  void subscribe(const std::string& lines) {
    send(lines);
    commit();
    heard();
  }
  static std::string message(char n) {
    return std::string("*3\r\n$7\r\nmessage\r\n$1\r\nc\r\n$1\r\n") + n + "\r\n";
  }

  const std::string subscribed_ = "*3\r\n$9\r\nsubscribe\r\n$1\r\nc\r\n:1\r\n";
  const std::string unsubscribed_ = "*3\r\n$11\r\nunsubscribe\r\n$1\r\nc\r\n:0\r\n";
  current_users users_{*users::parse("user default on nopass &c &d* +@all")};
  const std::shared_ptr<commons> shared_ = std::make_shared<commons>(commons{services_});
  lone_connection listener_{2, {}, &users_};
  std::deque<std::pair<std::string, std::function<void(std::string_view)>>> proposed_;
  subscriptions all_{node_id(1), shared_, [this](std::string entry, auto done) {
                       proposed_.emplace_back(std::move(entry), std::move(done));
                     }};
  const kv::message_feed::news at_start_ = services_.feed->take();
};

TEST_F(subscribers, get_what_follows_their_entry_in_the_log_and_after_their_reply) {
  send("SUBSCRIBE c\n");
  EXPECT_EQ(say("PUBLISH c 1\n"), ":0\r\n");
  const auto reply = apply(replies(1, proposed_[0].first));
  EXPECT_EQ(say("PUBLISH c 2\n"), ":1\r\n");
  EXPECT_EQ(heard(), "");
  proposed_[0].second(*reply.begin());
  EXPECT_EQ(heard(), subscribed_ + message('2'));
}

TEST_F(subscribers, wait_for_no_reply_before_their_next_subscription_begins) {
  std::string lines;
  for (int i = 0; i < 100; ++i) lines += "SUBSCRIBE d" + std::to_string(i) + "\n";
  send(lines + "UNSUBSCRIBE\nSUBSCRIBE c\n");
  EXPECT_EQ(listener_.who().topics.size(), 1U);
  EXPECT_EQ(heard(), "");
  commit();
  EXPECT_EQ(say("PUBLISH c 1\nPUBLISH d7 1\n"), ":1\r\n:0\r\n");
  EXPECT_TRUE(heard().ends_with(subscribed_ + message('1')));
}

TEST_F(subscribers, leave_after_each_message_that_counted_them_although_their_node_is_behind) {
  subscribe("SUBSCRIBE c\n");
  send("UNSUBSCRIBE c\n");
  EXPECT_EQ(say("PUBLISH c 1\n"), ":1\r\n");
  commit();
  EXPECT_EQ(say("PUBLISH c 2\n"), ":0\r\n");
  EXPECT_EQ(output(), "");
  EXPECT_EQ(heard(), message('1') + unsubscribed_);
  EXPECT_FALSE(services_.feed->has_subscribers);
}

TEST_F(subscribers, get_nothing_of_the_time_between_two_subscriptions) {
  subscribe("SUBSCRIBE c\n");
  say("PUBLISH c 1\n");
  send("UNSUBSCRIBE c\n");
  commit();
  say("PUBLISH c 2\n");
  send("SUBSCRIBE c\n");
  commit();
  say("PUBLISH c 3\n");
  EXPECT_EQ(heard(), message('1') + unsubscribed_ + subscribed_ + message('3'));
}

TEST_F(subscribers, leave_also_without_a_leader) {
  subscribe("SUBSCRIBE c\n");
  send("UNSUBSCRIBE c\n");
  say("PUBLISH c 1\n");
  deliver();
  commit(/*fails=*/true);
  EXPECT_EQ(heard(), message('1') + unsubscribed_);
}

TEST_F(subscribers, are_disconnected_if_their_last_messages_do_not_come) {
  subscribe("SUBSCRIBE c\n");
  send("UNSUBSCRIBE c\n");
  commit();
  for (int i = 0; i < 11; ++i) all_.on_tick();
  EXPECT_TRUE(listener_.is_cut());
}

TEST_F(subscribers, hear_an_announcement_that_came_while_they_waited_for_the_new_leader) {
  send("SUBSCRIBE c\n");
  all_.announce("c", "1");
  commit();
  EXPECT_EQ(heard(), subscribed_ + message('1'));
}

TEST_F(subscribers, of_all_channels_get_no_announcement_on_the_client_port) {
  users_.set(*users::parse("user default on nopass &* +@all"));
  subscribe("PSUBSCRIBE *\n");
  all_.announce("+sdown", "1");
  EXPECT_EQ(heard(), "");
  subscribe("PSUBSCRIBE [-+]sdown\n");
  all_.announce("+sdown", "1");
  EXPECT_EQ(heard(), "*4\r\n$8\r\npmessage\r\n$9\r\n[-+]sdown\r\n$6\r\n+sdown\r\n$1\r\n1\r\n");
}

TEST_F(subscribers, are_refused_if_no_entry_says_where_they_begin) {
  send("SUBSCRIBE c\n");
  say("PUBLISH c 1\n");
  deliver();
  commit(/*fails=*/true);
  EXPECT_TRUE(heard().starts_with("-NOLEADER"));
  EXPECT_EQ(say("PUBLISH c 2\n"), ":0\r\n");
  EXPECT_EQ(heard(), "");
}

TEST_F(subscribers, of_a_silent_node_are_forgotten_but_not_by_one_leap_of_the_time) {
  subscribe("SUBSCRIBE c\n");
  now_ += 3'600'000;
  EXPECT_EQ(say("PUBLISH c 1\n"), ":1\r\n");
  for (int i = 0; i < 2; ++i) {
    now_ += kv::channels::lease_ms;
    say("SET k v\n");
  }
  EXPECT_EQ(say("PUBLISH c 2\n"), ":0\r\n");
  all_.on_tick();
  all_.on_tick();
  commit();
  EXPECT_EQ(say("PUBLISH c 3\n"), ":1\r\n");
  EXPECT_EQ(heard(), message('1') + message('2') + message('3'));
}

TEST_F(subscribers, get_nothing_of_a_script_that_is_aborted_and_once_what_others_publish) {
  subscribe("SUBSCRIBE c\n");
  say("EVAL \"redis.call('publish', 'c', 1) return ('x'):rep(1e9)\" 0\n");
  say("EVAL \"redis.call('publish', 'c', 2)\" 0\n");
  EXPECT_EQ(heard(), message('2'));
}

TEST_F(subscribers, are_disconnected_if_they_may_have_missed_a_message) {
  subscribe("SUBSCRIBE c\n");
  services_.feed->add_gap();
  heard();
  EXPECT_TRUE(listener_.is_cut());
}

TEST_F(subscribers, are_disconnected_if_they_read_nothing) {
  subscribe("SUBSCRIBE c\n");
  const auto publish =
      "*3\r\n$7\r\npublish\r\n$1\r\nc\r\n$1000000\r\n" + std::string(1'000'000, 'x') + "\r\n";
  for (int i = 0; i < 40; ++i) {
    say(publish);
    deliver();
  }
  EXPECT_TRUE(listener_.is_cut());
  EXPECT_LT(listener_.bytes_held(), 35'000'000U);
}

TEST_F(subscribers, need_the_right_to_their_channels_as_long_as_they_listen) {
  for (const auto* line :
       {"SUBSCRIBE e\n", "PSUBSCRIBE *\n", "PSUBSCRIBE dd*\n", "PUBLISH e 1\n"}) {
    send(line);
    EXPECT_TRUE(heard().starts_with("-NOPERM")) << line;
  }
  subscribe("PSUBSCRIBE d*\n");
  users_.set(*users::parse("user default on nopass &d* +@all"));
  listener_.on_tick();
  EXPECT_FALSE(listener_.is_cut());
  users_.set(*users::parse("user default on nopass &c +@all"));
  listener_.on_tick();
  EXPECT_TRUE(listener_.is_cut());
}

TEST_F(subscribers, are_no_longer_counted_after_reset_or_their_end) {
  subscribe("SUBSCRIBE c\n");
  send("RESET\n");
  commit();
  EXPECT_EQ(heard(), "+RESET\r\n");
  EXPECT_EQ(say("PUBLISH c 1\n"), ":0\r\n");
  subscribe("SUBSCRIBE c\n");
  all_.drop(listener_);
  commit();
  EXPECT_EQ(say("PUBLISH c 1\n"), ":0\r\n");
}

}  // namespace
}  // namespace troupe::redis
