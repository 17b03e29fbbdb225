// What the gateway asks of the node for its clients, which are real sockets. The test is the node.
#include "tools/node/gateway/gateway.h"

#include <sys/socket.h>

#include <future>
#include <mutex>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <hiredis/hiredis.h>

#include "absl/strings/str_cat.h"
#include "actors/remote.h"
#include "caf/actor_system.hpp"
#include "caf/actor_system_config.hpp"
#include "caf/event_based_actor.hpp"
#include "caf/io/middleman.hpp"

namespace troupe::tools {
namespace {

// What a node was asked: "w3" for a proposal of three commands, "r2" for a read of two.
class log_of_questions {
 public:
  void add(char what, const frames& asked) {
    const std::lock_guard lock(mutex_);
    absl::StrAppend(&all_, all_.empty() ? "" : " ", std::string(1, what), asked.size());
  }
  std::string take() {
    const std::lock_guard lock(mutex_);
    return std::exchange(all_, {});
  }

 private:
  std::mutex mutex_;
  std::string all_;
};

std::string bulk(const std::string& text) {
  return absl::StrCat("$", text.size(), "\r\n", text, "\r\n");
}

// Answers a proposal with OK for each command, and with one answer less if a command has the word
// "lost". Answers a read with "value", or with 2 MiB if the key is "large".
caf::behavior node(caf::event_based_actor*, log_of_questions* asked) {
  return {
      [=](const propose& m) {
        asked->add('w', m.commands);
        outcome o{m.id};
        for (const std::string_view command : m.commands)
          if (!command.contains("lost")) o.results.add("+OK\r\n");
        return o;
      },
      [=](const read& m) {
        asked->add('r', m.queries);
        outcome o{m.id};
        for (const std::string_view query : m.queries) {
          const auto answer =
              bulk(query.find("large") != query.npos ? std::string(2 << 20, 'x') : "value");
          if (o.results.bytes().size() + answer.size() + 4 > m.most.value) break;
          o.results.add(answer);
        }
        return o;
      },
  };
}

class redis {
 public:
  explicit redis(uint16_t port)
      : connection_(::redisConnectWithTimeout("127.0.0.1", port, {20, 0}), &::redisFree) {
    ::redisSetTimeout(connection_.get(), {20, 0});
  }
  void send(const std::string& line) {
    ::redisAppendCommand(connection_.get(), line.c_str());
    int done = 0;
    while (done == 0 && ::redisBufferWrite(connection_.get(), &done) == REDIS_OK) continue;
  }
  void close_sending() { ::shutdown(connection_->fd, SHUT_WR); }
  std::string read() {
    void* got = nullptr;
    if (::redisGetReply(connection_.get(), &got) != REDIS_OK) return connection_->errstr;
    const std::unique_ptr<void, void (*)(void*)> reply(got, &::freeReplyObject);
    const auto* r = static_cast<redisReply*>(got);
    return {r->str, r->len};
  }

 private:
  std::unique_ptr<redisContext, void (*)(redisContext*)> connection_;
};

class gateway_test : public testing::Test {
 protected:
  gateway_test() {
    auto door = system_.middleman().backend().new_tcp_doorman(0, "127.0.0.1", true);
    port_ = (*door)->port();
    caf::actor_config config{&system_.middleman().backend()};
    gateway_ = system_.spawn_class<gateway, caf::no_spawn_options>(
        config, gateway_options{}, caf::actor_cast<server_actor>(node_), node_id(1),
        std::vector{*door});
  }
  ~gateway_test() override { caf::anon_send_exit(node_, caf::exit_reason::user_shutdown); }

  std::vector<std::unique_ptr<redis>> connect(int count) {
    std::vector<std::unique_ptr<redis>> all;
    for (int i = 0; i < count; ++i) {
      all.push_back(std::make_unique<redis>(port_));
      // The gateway knows the client when it answers.
      all.back()->send("PING");
      EXPECT_EQ(all.back()->read(), "PONG");
    }
    return all;
  }

  // CAF's loop finds all that `act` sends in one round.
  void in_one_round(const std::function<void()>& act) {
    const auto stopped = std::make_shared<std::promise<void>>();
    const auto go_on = std::make_shared<std::promise<void>>();
    system_.middleman().backend().post([=] {
      stopped->set_value();
      go_on->get_future().wait();
    });
    stopped->get_future().wait();
    act();
    go_on->set_value();
  }

  struct config : caf::actor_system_config {
    config() { prepare_remote(*this, core::timing()); }
  };
  config config_;
  caf::actor_system system_{config_};
  log_of_questions asked_;
  caf::actor node_ = system_.spawn(node, &asked_);
  uint16_t port_ = 0;
  caf::actor gateway_;
};

TEST_F(gateway_test, clients_that_each_await_their_answer_share_a_message) {
  const auto clients = connect(20);
  in_one_round([&] {
    for (size_t i = 0; i < clients.size(); ++i) clients[i]->send(i < 15 ? "SET k v" : "GET k");
  });
  for (size_t i = 0; i < clients.size(); ++i)
    EXPECT_EQ(clients[i]->read(), i < 15 ? "OK" : "value");
  EXPECT_EQ(asked_.take(), "w15 r5");
}

TEST_F(gateway_test, a_large_answer_keeps_no_other_client_from_its_own) {
  const auto clients = connect(5);
  in_one_round([&] {
    for (size_t i = 0; i < clients.size(); ++i) clients[i]->send(i == 1 ? "GET large" : "GET k");
  });
  for (size_t i = 0; i < clients.size(); ++i)
    EXPECT_EQ(clients[i]->read().size(), i == 1 ? 2 << 20 : 5) << i;
  // The large one is asked for alone, with more and more room.
  EXPECT_EQ(asked_.take(), "r5 r1 r3 r1");
}

TEST_F(gateway_test, answers_that_do_not_fit_the_questions_are_nobodys) {
  const auto clients = connect(2);
  in_one_round([&] {
    clients[0]->send("SET k lost");
    clients[1]->send("SET k v");
  });
  for (const auto& c : clients) EXPECT_THAT(c->read(), testing::StartsWith("UNKNOWN "));
}

TEST_F(gateway_test, what_a_client_sent_before_it_hung_up_is_done) {
  auto clients = connect(2);
  in_one_round([&] {
    clients[0]->send("SET k v");
    clients.erase(clients.begin());
  });
  clients[0]->send("GET k");
  EXPECT_EQ(clients[0]->read(), "value");
  EXPECT_EQ(asked_.take(), "w1 r1");
}

TEST_F(gateway_test, a_client_that_closes_its_sending_side_gets_its_answers) {
  const auto clients = connect(20);
  for (const auto& c : clients) {
    c->send("SET k v");
    c->send("GET large");
    c->close_sending();
  }
  for (const auto& c : clients) {
    EXPECT_EQ(c->read(), "OK");
    EXPECT_EQ(c->read().size(), 2 << 20);
    EXPECT_EQ(c->read(), "Server closed the connection");
  }
}

TEST_F(gateway_test, a_client_that_sends_much_at_once_is_read_to_the_end) {
  const auto clients = connect(1);
  const std::string value(3 << 20, 'x');
  clients[0]->send("SET k " + value);
  for (int i = 0; i < 1000; ++i) clients[0]->send("GET k");
  EXPECT_EQ(clients[0]->read(), "OK");
  for (int i = 0; i < 1000; ++i) ASSERT_EQ(clients[0]->read(), "value") << i;
}

}  // namespace
}  // namespace troupe::tools
