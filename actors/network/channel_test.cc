#include "actors/network/channel.h"

#include <poll.h>
#include <sys/socket.h>

#include "absl/strings/str_cat.h"
#include "actors/network/network_fixture.h"

namespace troupe {
namespace {

class channel_test : public testing::Test {
 protected:
  // What the other side says. The channel is closed at the end of the test.
  greeting connect(uint16_t port, network_identity self = {}, node_id to = {}) {
    auto socket = dial({"127.0.0.1", port}, patience);
    EXPECT_TRUE(socket.ok()) << socket.status();
    if (!socket.ok()) return {};
    self.server = here_.server();
    caf::anon_send_exit(channel_, caf::exit_reason::user_shutdown);
    channel_ = open_channel(here_.system(), (*socket)->take(),
                            std::make_shared<network_identity>(std::move(self)), to,
                            absl::StrCat("127.0.0.1:", port));
    caf::scoped_actor asker{here_.system()};
    greeting answer;
    asker->request(channel_, patience, caf::connect_atom_v)
        .receive([&](greeting& g) { answer = std::move(g); },
                 [&](const caf::error&) { answer.why = "no answer"; });
    return answer;
  }
  ~channel_test() override { caf::anon_send_exit(channel_, caf::exit_reason::user_shutdown); }

  bool answers(const peer_actor& server) {
    const auto reply = here_.ask<log_hash>(server, hash_log{log_index(7)});
    return std::holds_alternative<log_hash>(reply) && std::get<log_hash>(reply).hash == 7;
  }

  process here_;
  caf::actor channel_;
};

TEST_F(channel_test, only_the_published_server_can_be_addressed_and_not_ended) {
  process there;
  const auto g = connect(there.publish());
  ASSERT_TRUE(g.server) << g.why;
  const auto server = caf::actor_cast<peer_actor>(g.server);
  caf::anon_send_exit(server, caf::exit_reason::kill);
  EXPECT_TRUE(answers(server));
}

TEST_F(channel_test, who_has_asked_nothing_gets_no_reply) {
  process there;
  const auto g = connect(there.publish());
  ASSERT_TRUE(g.server) << g.why;
  // An actor ends when it gets an error that it does not expect.
  const auto error = caf::make_message(make_error(raft_errc::deposed));
  compat::enqueue(g.server, nullptr, caf::make_message_id(), error, nullptr);
  compat::enqueue(g.server, nullptr, caf::make_message_id(1).response_id(), error, nullptr);
  EXPECT_TRUE(answers(caf::actor_cast<peer_actor>(g.server)));
}

TEST_F(channel_test, a_request_that_this_version_does_not_know_is_refused_at_once) {
  process there;
  const auto socket = dial({"127.0.0.1", there.publish()}, patience).value();
  const auto id = caf::make_message_id(1);
  basp::buffer out;
  basp::write_handshake(out, basp::side::client, {basp::random_node_name()});
  basp::write_frame(out, {basp::frame_type::direct_message, id.integer_value(), 7, 1},
                    std::string_view("\0\0\0\x10@<>+troupe.newer", 20));
  ASSERT_EQ(::send(socket->get(), out.data(), out.size(), 0), std::ssize(out));
  frame_reader reader(MiB(1));
  for (bool whole = false; !whole || reader.header().type != basp::frame_type::direct_message;) {
    pollfd p{socket->get(), POLLIN, 0};
    char byte = 0;
    ASSERT_TRUE(::poll(&p, 1, 20'000) == 1 && ::recv(p.fd, &byte, 1, 0) == 1);
    std::string_view got(&byte, 1);
    whole = reader.read(got).value();
  }
  EXPECT_EQ(reader.header().data, id.response_id().integer_value());
  const auto reply = basp::read_content(reader.payload());
  ASSERT_TRUE(reply && reply->message.match_elements<caf::error>());
  EXPECT_EQ(code_of(reply->message.get_as<caf::error>(0), raft_errc::none), raft_errc::invalid);
}

TEST_F(channel_test, a_channel_that_has_exited_refuses_requests_and_is_destroyed) {
  process there;
  auto held = std::make_shared<std::promise<void>>();
  const auto destroyed = held->get_future();
  network_identity self;
  self.address_of = [held = std::move(held)](node_id) { return std::string(); };
  ASSERT_TRUE(connect(there.publish(), std::move(self)).server);
  {
    const caf::scoped_actor asker{here_.system()};
    asker->monitor(channel_);
    caf::anon_send_exit(channel_, caf::exit_reason::user_shutdown);
    asker->receive([](const caf::down_msg&) {});
    asker->request(channel_, patience, caf::connect_atom_v)
        .receive([](const greeting&) { FAIL() << "it has exited"; },
                 [](const caf::error& e) { EXPECT_EQ(e, caf::sec::request_receiver_down); });
  }
  channel_ = nullptr;
  EXPECT_EQ(destroyed.wait_for(patience), std::future_status::ready);
}

TEST_F(channel_test, who_holds_a_connection_without_a_word_is_disconnected) {
  process there;
  const auto port = there.publish(0, {.max_clients = 0});
  std::vector<std::unique_ptr<socket_holder>> silent;
  for (size_t i = 0; i < 2 * admission::max_tools; ++i) {
    auto socket = dial({"127.0.0.1", port}, patience);
    ASSERT_TRUE(socket.ok()) << socket.status();
    silent.push_back(std::move(*socket));
  }
  const auto g = connect(port);
  ASSERT_TRUE(g.server) << g.why;
  EXPECT_TRUE(answers(caf::actor_cast<peer_actor>(g.server)));
  char byte;
  for (const auto& s : silent) {
    pollfd p{s->get(), POLLIN, 0};
    ASSERT_EQ(::poll(&p, 1, 20'000), 1);
    EXPECT_LE(::recv(s->get(), &byte, 1, 0), 0);
  }
}

}  // namespace
}  // namespace troupe
