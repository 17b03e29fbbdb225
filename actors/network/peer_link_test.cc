#include "actors/network/peer_link.h"

#include <arpa/inet.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <future>

#include "actors/network/network_fixture.h"
#include "actors/protocol/server/peer_table.h"

namespace troupe {
namespace {

// A port that never answers: the kernel accepts connections, or refuses them.
class mute_port {
 public:
  explicit mute_port(bool listens) : socket_(::socket(AF_INET, SOCK_STREAM, 0)) {
    sockaddr_in at{};
    at.sin_family = AF_INET;
    at.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof at;
    auto* address = reinterpret_cast<sockaddr*>(&at);
    ok_ = ::bind(socket_.get(), address, size) == 0 &&
          ::getsockname(socket_.get(), address, &size) == 0 &&
          (!listens || ::listen(socket_.get(), 64) == 0);
    port_ = ntohs(at.sin_port);
  }
  bool ok() const { return ok_; }
  uint16_t port() const { return port_; }

 private:
  socket_holder socket_;
  bool ok_ = false;
  uint16_t port_ = 0;
};

class peer_link_test : public testing::Test {
 protected:
  ~peer_link_test() override { caf::anon_send_exit(follower_, caf::exit_reason::user_shutdown); }

  peer_actor link_to(uint16_t port, duration client_deadline = std::chrono::seconds(2),
                     const server_actor& owner = {}) {
    peer_link::options o;
    o.owner = owner ? owner : follower_;
    o.peer = node_id(2);
    o.address = "127.0.0.1:" + std::to_string(port);
    o.timing = quick;
    o.client_deadline = client_deadline;
    o.backoff_max = std::chrono::milliseconds(100);
    o.seed = 1;
    return peer_actor{here_.system().spawn(as_actor<peer_link>, std::move(o))};
  }

  outcome write(const peer_actor& to, const std::string& command = "x") {
    propose m{request_id(++requests_), {}};
    m.commands.add(command);
    return std::get<outcome>(here_.ask<outcome>(to, m));
  }

  // Writes until one write succeeds.
  bool connects(const peer_actor& to) {
    const auto end = clock::now() + patience;
    while (clock::now() < end)
      if (write(to).code == raft_errc::none) return true;
    return false;
  }

  process here_;
  // It says that the peer leads. Otherwise a link gives up an answer that is a little late.
  const server_actor follower_ = here_.system().spawn(echo, node_id(2));
  uint64_t requests_ = 0;
};

TEST_F(peer_link_test, a_link_that_throws_takes_its_server_with_it) {
  const auto reason = std::make_shared<std::promise<std::string>>();
  follower_->attach_functor([reason](const caf::error& e) { reason->set_value(to_text(e)); });
  peer_link::options o{follower_, node_id(2), "anywhere", quick};
  // The greeting fails, since an echo is no connection.
  o.connect = [this, attempts = 0](bool urgent) mutable {
    if (urgent && ++attempts > 1) throw std::runtime_error("no luck");
    return caf::actor_cast<caf::actor>(here_.system().spawn(echo, node_id(2)));
  };
  const auto link = here_.system().spawn(as_actor<peer_link>, std::move(o));
  EXPECT_NE(reason->get_future().get().find("peer_link threw: no luck"), std::string::npos);
}

TEST_F(peer_link_test, a_request_is_passed_on_and_its_reply_back) {
  process there;
  const auto link = link_to(there.publish());
  ASSERT_TRUE(connects(link));
  const auto o = write(link, "command");
  EXPECT_EQ(o.id, request_id(requests_));
  EXPECT_EQ(*o.results.begin(), "command");
  EXPECT_EQ(std::get<log_hash>(here_.ask<log_hash>(link, hash_log{log_index(3)})).hash, 3u);
  core::append_request append;
  append.round = 9;
  EXPECT_EQ(std::get<core::append_reply>(here_.ask<core::append_reply>(link, append)).round, 9u);
}

// The interface of an older version, as nodes have it during a rolling update.
using older_actor = caf::typed_actor<replies_to<core::vote_request>::with<core::vote_reply>,
                                     replies_to<propose>::with<outcome>>;

TEST_F(peer_link_test, an_older_node_is_sent_nothing_that_it_does_not_know) {
  if (!compat::broker_speaks_basp_3) GTEST_SKIP() << "it needs the broker of CAF 0.17";
  process there;
  const fetch_request missing{99, {log_index(1), {{{term(1), node_id(2)}, log_index(5)}}}};
  const auto link = link_to(there.publish_as_older<older_actor>());
  ASSERT_TRUE(connects(link));
  const auto refused = here_.ask<fetch_reply>(link, missing);
  ASSERT_TRUE(std::holds_alternative<raft_errc>(refused));
  EXPECT_EQ(std::get<raft_errc>(refused), raft_errc::unreachable);
  const auto unknown = here_.ask<core::snapshot_reply>(link, core::snapshot_request{});
  EXPECT_TRUE(std::holds_alternative<raft_errc>(unknown));
  EXPECT_EQ(write(link).code, raft_errc::none);

  process new_one;
  const auto newer = link_to(new_one.publish());
  ASSERT_TRUE(connects(newer));
  EXPECT_TRUE(std::holds_alternative<fetch_reply>(here_.ask<fetch_reply>(newer, missing)));
  EXPECT_TRUE(std::holds_alternative<core::snapshot_reply>(
      here_.ask<core::snapshot_reply>(newer, core::snapshot_request{})));
}

TEST_F(peer_link_test, who_says_how_long_it_waits_is_answered_so_long) {
  process there;
  const auto link = link_to(there.publish(), /*client_deadline=*/duration(1));
  ASSERT_TRUE(connects(link));
  EXPECT_EQ(std::get<outcome>(here_.ask<outcome>(link, read{request_id(5), {}})).code,
            raft_errc::none);
}

TEST_F(peer_link_test, the_notice_of_a_commit_is_passed_back_to_the_proposer) {
  process there;
  const auto link = link_to(there.publish());
  ASSERT_TRUE(connects(link));
  std::promise<committed> heard;
  auto future = heard.get_future();
  propose m{request_id(++requests_), {}};
  m.commands.add("x");
  m.notify_commit = true;
  here_.system().spawn([&, m](caf::event_based_actor* self) -> caf::behavior {
    self->request(link, patience, m).then([](const outcome&) {}, [](const caf::error&) {});
    return {[&heard, self](const committed& c) {
      heard.set_value(c);
      self->quit();
    }};
  });
  ASSERT_EQ(future.wait_for(patience), std::future_status::ready);
  const auto c = future.get();
  EXPECT_EQ(c.id, m.id);
  EXPECT_EQ(c.at.index, log_index(1));
}

TEST_F(peer_link_test, peers_that_say_nothing_or_refuse_hold_up_no_other) {
  const mute_port silent(true), refusing(false);
  ASSERT_TRUE(silent.ok() && refusing.ok());
  std::vector<peer_actor> dead;
  for (int i = 0; i < 4; ++i) {
    dead.push_back(link_to(silent.port()));
    dead.push_back(link_to(refusing.port()));
  }
  process there;
  const auto link = link_to(there.publish());
  ASSERT_TRUE(connects(link));
  // This takes longer than a handshake's deadline, and several times the back-off.
  const auto end = clock::now() + 3 * quick.rpc_timeout();
  int answered = 0;
  for (; clock::now() < end; ++answered) ASSERT_EQ(write(link).code, raft_errc::none);
  EXPECT_GT(answered, 10);
  for (const auto& d : dead) EXPECT_EQ(write(d).code, raft_errc::not_leader);
}

TEST_F(peer_link_test, clients_of_a_peer_that_leads_no_more_are_answered_soon) {
  process there;
  const auto link = link_to(there.publish(), std::chrono::seconds(2), here_.server());
  ASSERT_TRUE(connects(link));
  const auto before = clock::now();
  EXPECT_EQ(write(link, unanswered).code, raft_errc::outcome_unknown);
  read question{request_id(5), {}};
  question.queries.add(unanswered);
  EXPECT_EQ(std::get<outcome>(here_.ask<outcome>(link, question)).code, raft_errc::not_leader);
  EXPECT_LT(clock::now() - before, question.patience / 2);
}

TEST_F(peer_link_test, a_poll_waits_whoever_leads) {
  process there;
  const auto link = link_to(there.publish(), std::chrono::seconds(2), here_.server());
  ASSERT_TRUE(connects(link));
  const auto before = clock::now();
  read poll{request_id(5), {}};
  poll.queries.add(unanswered);
  poll.min_applied = log_index(1);
  poll.patience = 10 * quick.election_timeout_max;
  EXPECT_EQ(std::get<outcome>(here_.ask<outcome>(link, poll)).code, raft_errc::not_leader);
  EXPECT_GE(clock::now() - before, poll.patience);
}

TEST_F(peer_link_test, a_peer_that_still_leads_may_take_its_time) {
  process there;
  const auto link = link_to(there.publish());
  ASSERT_TRUE(connects(link));
  const auto before = clock::now();
  propose m{request_id(++requests_), {}};
  m.commands.add(unanswered);
  m.patience = 10 * quick.election_timeout_max;
  EXPECT_EQ(std::get<outcome>(here_.ask<outcome>(link, m)).code, raft_errc::outcome_unknown);
  EXPECT_GE(clock::now() - before, m.patience);
}

TEST_F(peer_link_test, a_request_while_not_connected_is_answered_at_once) {
  const mute_port silent(true), refusing(false);
  ASSERT_TRUE(silent.ok() && refusing.ok());
  const auto before = clock::now();
  for (auto port : {silent.port(), refusing.port()}) {
    const auto link = link_to(port);
    EXPECT_EQ(write(link).code, raft_errc::not_leader);
    const auto r = std::get<outcome>(here_.ask<outcome>(link, read{request_id(5), {}}));
    EXPECT_EQ(r.code, raft_errc::not_leader);
    EXPECT_EQ(r.id, request_id(5));
    EXPECT_EQ(std::get<raft_errc>(here_.ask<core::append_reply>(link, core::append_request{})),
              raft_errc::unreachable);
    EXPECT_EQ(std::get<raft_errc>(here_.ask<core::vote_reply>(link, core::vote_request{})),
              raft_errc::unreachable);
    EXPECT_EQ(std::get<raft_errc>(here_.ask<status>(link, status_request{})),
              raft_errc::unreachable);
  }
  EXPECT_LT(clock::now() - before, std::chrono::seconds(2));
}

TEST_F(peer_link_test, requests_work_again_when_the_peer_comes_back) {
  auto there = std::make_unique<process>();
  const uint16_t port = there->publish();
  const auto link = link_to(port);
  ASSERT_TRUE(connects(link));
  for (int i = 0; i < 3; ++i) {
    there = nullptr;
    // No request hangs: each is refused, or unknown if it was sent.
    for (int n = 0; n < 20; ++n) EXPECT_NE(write(link).code, raft_errc::none);
    there = std::make_unique<process>();
    ASSERT_EQ(there->publish(port), port);
    ASSERT_TRUE(connects(link));
  }
}

// Tells when an actor has ended. Without a handle to it, the watcher itself would end.
struct watcher {
  watcher(caf::actor_system& system, const peer_actor& whom)
      : actor(system.spawn([this, whom](caf::event_based_actor* self) {
          self->set_down_handler([this, self](caf::down_msg&) { ended.set_value(), self->quit(); });
          self->monitor(whom);
          self->become([](const tick&) {});
        })) {}

  std::promise<void> ended;
  caf::actor actor;
};

TEST_F(peer_link_test, a_link_ends_with_its_owner) {
  const mute_port refusing(false);
  watcher w(here_.system(), link_to(refusing.port()));
  caf::anon_send_exit(follower_, caf::exit_reason::user_shutdown);
  ASSERT_EQ(w.ended.get_future().wait_for(patience), std::future_status::ready);
}

TEST_F(peer_link_test, a_link_to_a_removed_member_finishes_and_ends) {
  process there;
  const mute_port refusing(false);
  const auto deadline = std::chrono::milliseconds(500);
  const auto alive = link_to(there.publish(), deadline), dead = link_to(refusing.port(), deadline);
  ASSERT_TRUE(connects(alive));
  watcher first(here_.system(), alive), second(here_.system(), dead);
  peer_table members(
      node_id(1), [&](node_id id, const std::string&) { return id == node_id(2) ? alive : dead; });
  const std::map<node_id, std::string> all{{node_id(1), "a"}, {node_id(2), "b"}, {node_id(3), "c"}};
  members.update(core::membership::of_majority(all));
  members.update(core::membership::of_majority({{node_id(1), "a"}}));
  EXPECT_EQ(write(alive).code, raft_errc::none);
  for (watcher* w : {&first, &second})
    ASSERT_EQ(w->ended.get_future().wait_for(patience), std::future_status::ready);
}

TEST(dialer_test, says_that_there_are_no_descriptors_left) {
  rlimit before{};
  ASSERT_EQ(::getrlimit(RLIMIT_NOFILE, &before), 0);
  const rlimit none{0, before.rlim_max};
  ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &none), 0);
  const auto socket = dial({"127.0.0.1", 1}, std::chrono::seconds(1));
  ::setrlimit(RLIMIT_NOFILE, &before);
  EXPECT_EQ(socket.status().message(), "Too many open files");
}

}  // namespace
}  // namespace troupe
